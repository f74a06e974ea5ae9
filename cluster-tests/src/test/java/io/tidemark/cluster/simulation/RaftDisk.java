package io.tidemark.cluster.simulation;

import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The persistent Raft state of one member: term, vote and log. Synced data survives a power cut. So do synced entries
 * that were overwritten since, until the overwrite is synced too.
 */
final class RaftDisk {
    /**
     * A log entry. Compared by identity when a member looks up its own proposal.
     *
     * @param proposedInTerm the term in which its proposer led when the entry was built
     * @param commands empty for a term's first entry, a read's entry and a membership change
     * @param members the group's members from this entry on; null if the entry doesn't change them
     */
    record LogEntry(
            long term,
            long proposedInTerm,
            long timeNanos,
            List<Bytes> commands,
            @Nullable List<Peer> members) {}

    /** The members as of {@code baseIndex}; empty for a member that joins a running group. */
    List<Peer> baseMembers;

    long term;

    @Nullable
    PeerId votedFor;

    private long syncedTerm;
    private @Nullable PeerId syncedVote;
    /** The index of the last entry that was compacted away. */
    long baseIndex;

    long baseTerm;
    final List<LogEntry> entries = new ArrayList<>();
    long syncedIndex;

    /** The last synced index that the disk has reported. A truncation that hasn't reached the disk doesn't lower it. */
    long reportedIndex;

    /** Synced entries that are truncated in the log but not yet on the disk. */
    private List<LogEntry> overwritten = List.of();

    private long overwrittenFrom;

    RaftDisk(List<Peer> members) {
        baseMembers = members;
    }

    /** The members as of the last entry, whether it is committed or not. */
    List<Peer> members() {
        return membersAt(lastIndex());
    }

    /** The members as of an index that the log still holds. */
    List<Peer> membersAt(long index) {
        for (int i = (int) (index - baseIndex) - 1; i >= 0; i--) {
            List<Peer> changed = entries.get(i).members();
            if (changed != null) {
                return changed;
            }
        }
        return baseMembers;
    }

    long lastIndex() {
        return baseIndex + entries.size();
    }

    long lastTerm() {
        return termAt(lastIndex());
    }

    boolean holds(long index) {
        return index > baseIndex && index <= lastIndex();
    }

    LogEntry at(long index) {
        return entries.get((int) (index - baseIndex - 1));
    }

    /** The term of the base or of an entry after it. */
    long termAt(long index) {
        return index == baseIndex ? baseTerm : at(index).term();
    }

    void truncateFrom(long index) {
        if (index <= syncedIndex) {
            List<LogEntry> old =
                    new ArrayList<>(entries.subList((int) (index - baseIndex - 1), (int) (syncedIndex - baseIndex)));
            old.addAll(overwritten);
            overwritten = old;
            overwrittenFrom = index;
        }
        entries.subList((int) (index - baseIndex - 1), entries.size()).clear();
        syncedIndex = Math.min(syncedIndex, lastIndex());
    }

    /** Makes everything written so far durable. */
    void sync() {
        overwritten = List.of();
        syncedIndex = lastIndex();
        reportedIndex = syncedIndex;
        syncBallot();
    }

    void syncBallot() {
        syncedTerm = term;
        syncedVote = votedFor;
    }

    boolean isBallotSynced() {
        return syncedTerm == term && Objects.equals(syncedVote, votedFor);
    }

    /** Drops the entries up to the index, which a snapshot covers. */
    void compact(long index) {
        if (index > baseIndex) {
            long compactedTerm = termAt(index);
            baseMembers = membersAt(index);
            entries.subList(0, (int) (index - baseIndex)).clear();
            baseIndex = index;
            baseTerm = compactedTerm;
            if (overwrittenFrom <= index) {
                overwritten = List.of();
            }
        }
    }

    /** Restarts the log after an installed snapshot. */
    void reset(long index, long indexTerm, List<Peer> members) {
        entries.clear();
        baseMembers = members;
        baseIndex = index;
        baseTerm = indexTerm;
        sync();
    }

    /** A power cut, which {@code lucky} of the unsynced entries survive. */
    void crash(int lucky) {
        long kept = Math.min(lastIndex(), syncedIndex + lucky);
        entries.subList((int) (kept - baseIndex), entries.size()).clear();
        if (lucky == 0 && !overwritten.isEmpty()) {
            entries.subList((int) (overwrittenFrom - baseIndex - 1), entries.size())
                    .clear();
            entries.addAll(overwritten);
        }
        term = syncedTerm;
        votedFor = syncedVote;
        sync();
    }

    int unsynced() {
        return (int) (lastIndex() - syncedIndex);
    }
}
