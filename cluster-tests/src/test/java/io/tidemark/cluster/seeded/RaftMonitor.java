package io.tidemark.cluster.seeded;

import io.tidemark.raft.GroupId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/** Checks Raft's safety properties on samples of each member's role and log, and on the frames between members. */
final class RaftMonitor {
    /**
     * An entry that a member has reported as committed.
     *
     * @param witnessTerm that member's term; the entry was committed in this term or an earlier one
     */
    private record Committed(long index, long term, String witness, long witnessTerm) {
        @Override
        public String toString() {
            return "entry %d of term %d, which %s called committed in term %d"
                    .formatted(index, term, witness, witnessTerm);
        }
    }

    private static final class History {
        final Map<Long, String> leaders = new HashMap<>();
        final TreeMap<Long, Committed> committed = new TreeMap<>();
    }

    /** What is known of a member since its log was opened. */
    private static final class Member {
        long comparedIndex = -1;

        /** The last committed entry that it was seen to hold, in a term in which no leader may replace that entry. */
        @Nullable
        Committed held;
    }

    private final Verdict verdict;
    private final Map<GroupId, History> groups = new HashMap<>();
    private final Map<Division, Member> members = new WeakHashMap<>();
    private final AtomicLong configurationsSeen = new AtomicLong();

    RaftMonitor(Verdict verdict) {
        this.verdict = verdict;
    }

    synchronized void sample(SeededNode node) {
        node.divisions().forEach((group, division) -> {
            RaftLog log = division.getRaftLog();
            try {
                if (log.isOpened()) {
                    sample(groups.computeIfAbsent(group, id -> new History()), division);
                }
            } catch (IllegalStateException e) {
                if (log.isOpened()) { // A closed log refuses to be read.
                    throw e;
                }
            }
        });
    }

    private void sample(History history, Division division) {
        Member member = members.computeIfAbsent(division, opened -> new Member());
        compareCommitted(history, division, member);
        Committed held = member.held;
        if (held != null && lacks(division, held)) {
            verdict.violated(Invariant.COMMITTED_ENTRIES_STAY, describe(division, held) + " has lost " + held);
        }
        long term = division.getInfo().getCurrentTerm();
        boolean leads = leads(history, division, term);
        Committed last = history.committed.isEmpty()
                ? null
                : history.committed.lastEntry().getValue();
        if (last == null || last.equals(held) || term < last.witnessTerm()) {
            return;
        }
        if (!lacks(division, last)) {
            member.held = last;
        } else if (leads) {
            verdict.violated(
                    Invariant.LEADER_HAS_COMMITTED_ENTRIES,
                    describe(division, last) + " leads term " + term + " without " + last);
        }
    }

    private void compareCommitted(History history, Division division, Member member) {
        RaftLog log = division.getRaftLog();
        long commitIndex = log.getLastCommittedIndex();
        long term = division.getInfo().getCurrentTerm();
        // Entries that an installed snapshot covers may be stale, and are never read.
        for (long index = Math.max(member.comparedIndex, log.getSnapshotIndex()) + 1; index <= commitIndex; index++) {
            TermIndex entry = log.getTermIndex(index);
            if (entry != null) {
                Committed own = new Committed(index, entry.getTerm(), name(division), Math.max(term, entry.getTerm()));
                Committed known = history.committed.putIfAbsent(index, own);
                if (known != null && known.term() != own.term()) {
                    verdict.violated(Invariant.COMMITTED_ENTRIES_STAY, own + ", differs from " + known);
                }
            }
        }
        member.comparedIndex = Math.max(member.comparedIndex, commitIndex);
    }

    /** False for an entry that was purged, or that an installed snapshot covers. */
    private static boolean lacks(Division division, Committed entry) {
        RaftLog log = division.getRaftLog();
        TermIndex own = log.getTermIndex(entry.index());
        boolean differs = own == null ? entry.index() > log.getLastCommittedIndex() : own.getTerm() != entry.term();
        return differs
                && entry.index() > log.getSnapshotIndex()
                && log.isOpened()
                && !division.getInfo().getLifeCycleState().isClosingOrClosed();
    }

    private boolean leads(History history, Division division, long term) {
        DivisionInfo info = division.getInfo();
        if (!info.isLeader()) {
            return false;
        }
        String name = name(division);
        if (name.equals(history.leaders.get(term))) {
            return true;
        }
        synchronized (division) { // Ratis changes the term and the role one after the other, under this monitor.
            if (!info.isLeader() || info.getCurrentTerm() != term) {
                return false;
            }
        }
        String other = history.leaders.putIfAbsent(term, name);
        if (other != null) {
            verdict.violated(Invariant.ONE_LEADER_PER_TERM, name + " and " + other + " lead term " + term);
        }
        return true;
    }

    /** Any thread. */
    void observe(Frame request) {
        for (RaftConfigurationProto configuration : request.configurations()) {
            configurationsSeen.incrementAndGet();
            Set<String> before = ids(configuration.getOldPeersList());
            Set<String> after = ids(configuration.getPeersList());
            Set<String> changed = new HashSet<>(before);
            changed.addAll(after);
            changed.removeIf(voter -> before.contains(voter) && after.contains(voter));
            if (!before.isEmpty() && changed.size() > 1) {
                verdict.violated(Invariant.ONE_VOTER_CHANGES_AT_A_TIME, "an entry changes " + before + " to " + after);
            }
        }
    }

    /** Forgets what the lost nodes have shown. The survivors' committed entries are sampled again. */
    synchronized void forget() {
        groups.clear();
        members.clear();
    }

    /** Whether any samples and frames were observed; without them, the checks would pass vacuously. */
    synchronized boolean hasSeenRaft() {
        return configurationsSeen.get() > 0
                && groups.values().stream().anyMatch(group -> !group.leaders.isEmpty() && !group.committed.isEmpty());
    }

    private static Set<String> ids(List<RaftPeerProto> peers) {
        return peers.stream().map(peer -> peer.getId().toStringUtf8()).collect(Collectors.toSet());
    }

    private static String name(Division division) {
        return division.getMemberId().toString();
    }

    private static String describe(Division division, Committed entry) {
        RaftLog log = division.getRaftLog();
        return "%s (last entry %s, at that index %s, %s)"
                .formatted(
                        name(division),
                        log.getLastEntryTermIndex(),
                        log.getTermIndex(entry.index()),
                        division.getRaftConf());
    }
}
