package io.tidemark.raft.ratis.apply;

import io.tidemark.raft.AppliedEntry;
import io.tidemark.raft.Command;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.Position;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.audit.ReplicaAudit;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.raft.ratis.log.LastErasure;
import io.tidemark.raft.ratis.log.StoredMembers;
import io.tidemark.raft.ratis.proto.EntryHeader;
import io.tidemark.raft.ratis.transport.Member;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.WriteBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Between Ratis and the group's state machine: one batch per entry, with the applied position in it. Applies on Ratis'
 * updater thread and is done when it returns, so whatever Ratis says about the entry afterwards holds for its effects.
 *
 * <p>The lock orders what the listener is told: applies, the switch to an installed range, leadership. Ratis' own locks
 * are never taken before it.
 */
public final class GroupStateMachine<C extends Command, R, E> extends BaseStateMachine implements Member.Machine {
    /** Told what Ratis says about the member. Called inside Ratis' locks: hands over at once. */
    public interface Events {
        /** On the thread that applies: this member leads, and everything up to its term's first entry is applied. */
        void ready(long term);

        void leadershipChanged(@Nullable RaftPeerId leader);

        /** A configuration has committed. */
        void membersChanged();

        void failed(Throwable cause);

        /** See {@link Member.Machine#beganEmpty}. */
        boolean beganEmpty();

        /** Something that the content held must go from the store's files. */
        void erased();

        /** Is told of each change of the content. */
        ReplicaAudit audit();

        /** On the log's thread, before entries count as durable; may wait for the disk. */
        void flushing() throws IOException;

        CompletableFuture<TermIndex> install(TermIndex firstInLog);

        /** Ratis has taken notice of the installed content. */
        void reloaded();
    }

    private static final Logger LOG = LoggerFactory.getLogger(GroupStateMachine.class);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final long SLOW_ENTRY_MILLIS = 100;

    private final GroupSpec<C, R, E> spec;
    private final GroupStore store;
    private final Events events;
    private final Object lock = new Object();

    /** Taken before the other one by whoever changes the content, which may take long. */
    private final Object writing = new Object();

    private final Member member = new Member();
    private volatile AppliedPosition applied = AppliedPosition.NOTHING;
    private volatile AppliedPosition durable = AppliedPosition.NOTHING;

    private volatile long appliedBytes;
    private volatile LastErasure erased = LastErasure.NOTHING;

    /** The index of the last entry that has ended a {@code LogPadding}. */
    private volatile long paddingEnd = -1;

    private volatile RaftServer.@Nullable Division division;

    /** The one that writes the log; null before it has written anything. */
    private volatile @Nullable Thread logThread;

    /** The entry that is being applied is this leader's first one. Used by the thread that applies. */
    private boolean isBecomingReady;

    public GroupStateMachine(GroupSpec<C, R, E> spec, GroupStore store, Events events) {
        this.spec = spec;
        this.store = store;
        this.events = events;
    }

    public Object lock() {
        return lock;
    }

    public AppliedPosition applied() {
        return applied;
    }

    /** What the store holds after a power cut. */
    public AppliedPosition durable() {
        return durable;
    }

    /** Everything up to there is in a store that was flushed since. */
    public void durable(AppliedPosition position) {
        durable = position;
    }

    public LastErasure erased() {
        return erased;
    }

    /** Whether a flush lets erased messages go from the log. */
    public boolean hasUnflushedPadding() {
        return paddingEnd > durable.index();
    }

    /** Bytes of all entries applied since the start. */
    public long appliedBytes() {
        return appliedBytes;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId id, RaftStorage storage) throws IOException {
        super.initialize(server, id, storage);
        division = server.getDivision(id);
        getLifeCycle().startAndTransition(this::open);
    }

    private void open() {
        synchronized (lock) {
            AppliedPosition found = AppliedPosition.read(store);
            applied = found;
            durable = found;
            erased = LastErasure.read(store);
            setLastAppliedTermIndex(found.termIndex());
            spec.machine().open(store);
        }
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /** The content was switched before, see {@link #install}: Ratis only begins at its index. */
    @Override
    public void reinitialize() throws IOException {
        setLastAppliedTermIndex(applied.termIndex());
        getLifeCycle().startAndTransition(() -> {});
        events.reloaded();
    }

    /** Called by the thread that writes the log, before each flush of it; a failure is one of that flush. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        logThread = Thread.currentThread();
        try {
            events.flushing();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        return super.flush(index);
    }

    public @Nullable Thread logThread() {
        return logThread;
    }

    @Override
    public void close() {
        getLifeCycle().checkStateAndClose(() -> {});
    }

    @Override
    public long takeSnapshot() {
        return durable.index();
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        AppliedPosition position = durable;
        return position.index() < 0 ? null : new StoreSnapshot(position.termIndex());
    }

    @Override
    public Member member() {
        return member;
    }

    @Override
    public boolean beganEmpty() {
        return events.beganEmpty();
    }

    /** On the leader, right before the log takes the entry. */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        Objects.requireNonNull(proposal(transaction)).appending();
        return transaction;
    }

    /** Null if another member has proposed the entry, or nobody waits for it any more. */
    @SuppressWarnings("unchecked") // Only this group's queue proposes entries to it.
    private @Nullable ProposedEntry<C, R> proposal(TransactionContext transaction) {
        RaftClientRequest request = transaction.getClientRequest();
        return request == null ? null : (ProposedEntry<C, R>) request.getMessage();
    }

    /** The leader, too, applies what it decodes from the log's bytes: an encoding may lose something. */
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        ProposedEntry<C, R> own = proposal(transaction);
        try {
            EntryCodec.Decoded decoded = EntryCodec.decode(
                    own != null
                            ? own.bytes()
                            : entry.getStateMachineLogEntry().getLogData().toByteArray());
            checkLevel(entry.getIndex(), decoded.header());
            List<C> commands = new ArrayList<>(decoded.commands().size());
            for (Bytes bytes : decoded.commands()) {
                commands.add(spec.machine().decode(bytes));
            }
            List<Outcome<R, E>> outcomes = apply(entry, decoded.header(), commands);
            if (own != null) {
                own.answer(outcomes);
            }
        } catch (IOException e) {
            UncheckedIOException cause = new UncheckedIOException(e); // Not one of the log's disk.
            events.failed(cause);
            throw cause;
        } catch (RuntimeException | Error e) {
            events.failed(e);
            throw e;
        }
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    private void checkLevel(long index, EntryHeader header) {
        if (header.getFeatureLevel() > FeatureLevels.BUILD.newest()) {
            throw new NewerFormatException("entry " + index + " of group " + spec.name() + " has feature level "
                    + header.getFeatureLevel() + ", and this build speaks " + FeatureLevels.BUILD
                    + ": start the build that the other nodes run");
        }
    }

    /** Empty where the content already holds the entry. */
    private List<Outcome<R, E>> apply(LogEntryProto entry, EntryHeader header, List<C> commands) {
        synchronized (writing) {
            long startNanos = THREADS.getCurrentThreadCpuTime();
            List<Outcome<R, E>> outcomes = applyNow(entry, header, commands);
            long millis = TimeUnit.NANOSECONDS.toMillis(THREADS.getCurrentThreadCpuTime() - startNanos);
            if (millis > SLOW_ENTRY_MILLIS) {
                LOG.warn(
                        "an entry took long to apply group={} index={} processor_ms={} commands={}",
                        spec.name(),
                        entry.getIndex(),
                        millis,
                        commands.size());
            }
            return outcomes;
        }
    }

    private List<Outcome<R, E>> applyNow(LogEntryProto entry, EntryHeader header, List<C> commands) {
        synchronized (lock) {
            AppliedPosition before = applied;
            if (entry.getIndex() <= before.index()) {
                return List.of();
            }
            long timeNanos = Math.max(before.timeNanos(), header.getTimeNanos());
            long number = before.groupNumber() != 0 ? before.groupNumber() : header.getGroupNumber();
            Position position = new Position(entry.getIndex(), entry.getTerm(), header.getTerm(), timeNanos);
            AppliedEntry<R, E> done = AppliedEntry.of(spec.machine(), store, position, commands);
            if (done.refused() != null) {
                LOG.error(
                        "entry can't be applied, and is passed over group={} index={}",
                        spec.name(),
                        entry.getIndex(),
                        done.refused());
            }
            WriteBatch batch = done.batch();
            List<Outcome<R, E>> outcomes = done.outcomes();
            AppliedPosition after = new AppliedPosition(entry.getIndex(), entry.getTerm(), timeNanos, number);
            after.write(batch);
            write(batch, entry.getIndex(), header, erases(commands, outcomes));
            if (commands.isEmpty() && header.getPadding().isEmpty()) {
                events.audit().compareAt(entry.getIndex());
            } else {
                events.audit().applied(entry.getIndex(), batch);
            }
            appliedBytes += entry.getStateMachineLogEntry().getLogData().size();
            advance(after);
            spec.listener().applied(position, outcomes);
            return outcomes;
        }
    }

    private boolean erases(List<C> commands, List<Outcome<R, E>> outcomes) {
        for (int i = 0; i < outcomes.size(); i++) {
            if (spec.machine().erases(commands.get(i), outcomes.get(i).reply())) {
                return true;
            }
        }
        return false;
    }

    private void write(WriteBatch batch, long index, EntryHeader header, boolean erases) {
        boolean endsPadding = header.getPaddedIndex() != 0;
        if (erases || endsPadding) {
            erased = new LastErasure(
                    erases ? index : erased.index(), Math.max(erased.paddedIndex(), header.getPaddedIndex()));
            erased.write(batch);
        }
        store.write(batch);
        if (erases) {
            events.erased();
        }
        if (endsPadding) {
            paddingEnd = index;
        }
    }

    /** Entries of Ratis' own, which are configurations: they move the position, too. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        try {
            // Null after an install has purged it: the content holds it then.
            LogEntryProto entry = Objects.requireNonNull(division).getRaftLog().get(index);
            synchronized (writing) {
                moveNow(term, index, entry != null && entry.hasConfigurationEntry() ? entry : null);
            }
        } catch (IOException e) {
            events.failed(e);
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            events.failed(e);
            throw e;
        }
        if (isBecomingReady) {
            isBecomingReady = false;
            events.ready(term);
        }
    }

    private void moveNow(long term, long index, @Nullable LogEntryProto members) {
        synchronized (lock) {
            if (index > applied.index()) {
                AppliedPosition after = new AppliedPosition(index, term, applied.timeNanos(), applied.groupNumber());
                WriteBatch batch = store.batch();
                if (members != null) {
                    StoredMembers.write(members, batch);
                }
                after.write(batch);
                store.write(batch);
                advance(after);
            }
        }
    }

    private void advance(AppliedPosition after) {
        applied = after;
        setLastAppliedTermIndex(after.termIndex());
    }

    /** Runs a change of the store that no entry makes. */
    public void betweenEntries(Runnable change) {
        synchronized (writing) {
            change.run();
        }
    }

    /**
     * Switches to a range that was fetched, between two applies.
     *
     * @param base what its changes are for; null for a whole content
     * @return null where entries were applied since the base: nothing is changed then
     */
    public @Nullable AppliedPosition install(StagedRange range, @Nullable AppliedPosition base) {
        synchronized (writing) {
            if (base != null && !base.equals(applied)) {
                return null;
            }
            boolean heldSomething = applied.index() >= 0;
            range.commit();
            if (heldSomething && LastErasure.read(store).index() > erased.index()) {
                events.erased();
            }
            events.audit().replaced();
            synchronized (lock) {
                open();
                spec.listener().replaced();
                return applied;
            }
        }
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {

        events.membersChanged();
    }

    /** Comes right before {@link #notifyTermIndexUpdated} for the leader's first entry. */
    @Override
    public void notifyLeaderReady() {
        isBecomingReady = true;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        events.leadershipChanged(leader);
    }

    @Override
    public boolean isAwaitedOnFollowers() {
        return spec.machine().isAwaitedOnFollowers();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {

        events.leadershipChanged(null);
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
        events.failed(cause);
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex firstInLog) {
        return events.install(firstInLog);
    }

    /** For callers that ask a member which doesn't run. */
    public static UnavailableException stopped() {
        return new UnavailableException(UnavailableException.Reason.NOT_HOSTED, "the group isn't running here");
    }

    /** The store is the snapshot: it has no files of its own. */
    private record StoreSnapshot(TermIndex termIndex) implements SnapshotInfo {
        @Override
        public TermIndex getTermIndex() {
            return termIndex;
        }

        @Override
        public List<FileInfo> getFiles() {
            return List.of();
        }
    }
}
