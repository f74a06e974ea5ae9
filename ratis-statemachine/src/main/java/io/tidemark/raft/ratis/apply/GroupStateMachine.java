package io.tidemark.raft.ratis.apply;

import io.tidemark.raft.AppliedEntry;
import io.tidemark.raft.Command;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.LargeBudget;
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
 * Adapts the group's state machine to Ratis. Each entry is written as one batch that includes the applied position.
 * Entries are applied synchronously on Ratis' updater thread, so when Ratis reports an entry as applied, its effects
 * are in place.
 *
 * <p>The lock orders the listener's notifications: applied entries, snapshot installs and leadership changes. It is
 * never acquired while one of Ratis' own locks is held.
 */
public final class GroupStateMachine<C extends Command, R, E> extends BaseStateMachine implements Member.Machine {
    /**
     * Receives Ratis' notifications about the member. Called while Ratis holds its locks, so implementations must hand
     * work to another thread immediately.
     */
    public interface Events {
        /**
         * On the apply thread: this member is the leader, and everything up to the first entry of its term is applied.
         */
        void ready(long term);

        void leadershipChanged(@Nullable RaftPeerId leader);

        /** A configuration has committed. */
        void membersChanged();

        void failed(Throwable cause);

        /** See {@link Member.Machine#beganEmpty}. */
        boolean beganEmpty();

        /** Data that was deleted from the content must be erased from the store's files. */
        void erased();

        /** The audit, which is notified of every change to the content. */
        ReplicaAudit audit();

        /** Called on the log's writer thread before entries count as durable; may block on disk I/O. */
        void flushing() throws IOException;

        CompletableFuture<TermIndex> install(TermIndex firstInLog);

        /** Ratis has picked up the installed snapshot. */
        void reloaded();
    }

    private static final Logger LOG = LoggerFactory.getLogger(GroupStateMachine.class);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final long SLOW_ENTRY_MILLIS = 100;

    /** Shared by all groups, like the heap: after a restart, each of them may have a large command to apply. */
    private static final LargeBudget JOINED = LargeBudget.ofMessages(1);

    private final GroupSpec<C, R, E> spec;
    private final GroupStore store;
    private final Events events;
    private final Object lock = new Object();

    /** Held while the content is changed, which may take long. Acquired before {@code lock}. */
    private final Object writing = new Object();

    private final Member member = new Member();
    private volatile AppliedPosition applied = AppliedPosition.NOTHING;
    private volatile AppliedPosition durable = AppliedPosition.NOTHING;

    private volatile long appliedBytes;

    /** Guarded by {@code lock}. */
    private Fragments fragments = new Fragments();

    private volatile LastErasure erased = LastErasure.NOTHING;

    /** The index of the final entry of the most recent {@code LogPadding}. */
    private volatile long paddingEnd = -1;

    private volatile RaftServer.@Nullable Division division;

    /** The log's writer thread; null until it has written something. */
    private volatile @Nullable Thread logThread;

    /** Whether the entry being applied is this leader's first. Used by the apply thread. */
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

    /** The applied position that survives a power loss. */
    public AppliedPosition durable() {
        return durable;
    }

    /** Records that the store has been flushed up to the position. */
    public void durable(AppliedPosition position) {
        durable = position;
    }

    public LastErasure erased() {
        return erased;
    }

    /** Whether a flush would allow erased messages to be purged from the log. */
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
            fragments = new Fragments();
            setLastAppliedTermIndex(found.termIndex());
            spec.machine().open(store);
        }
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /** {@link #install} has already switched the content; Ratis only needs to continue from its index. */
    @Override
    public void reinitialize() throws IOException {
        setLastAppliedTermIndex(applied.termIndex());
        getLifeCycle().startAndTransition(() -> {});
        events.reloaded();
    }

    /** Called by the log's writer thread before each log flush. A failure here fails that flush. */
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

    /** On the leader, immediately before the entry is appended to the log. */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        Objects.requireNonNull(proposal(transaction)).appending();
        return transaction;
    }

    /** Null if another member proposed the entry, or its proposer is no longer waiting. */
    @SuppressWarnings("unchecked") // Only this group's queue proposes entries to this state machine.
    private @Nullable ProposedEntry<C, R> proposal(TransactionContext transaction) {
        RaftClientRequest request = transaction.getClientRequest();
        return request == null ? null : (ProposedEntry<C, R>) request.getMessage();
    }

    /** Even the leader applies the commands decoded from the log's bytes, because encoding may lose information. */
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
            List<Outcome<R, E>> outcomes = applyInTurn(entry, decoded);
            if (own != null) {
                own.answer(outcomes);
            }
        } catch (IOException e) {
            UncheckedIOException cause = new UncheckedIOException(e); // Not an I/O failure of the log.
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

    /** A large command waits for those that other groups are applying. */
    private List<Outcome<R, E>> applyInTurn(LogEntryProto entry, EntryCodec.Decoded decoded) {
        long bytes = Fragments.joinedBytes(decoded);
        if (bytes == 0) {
            return apply(entry, decoded);
        }
        try (LargeBudget.Reservation room = JOINED.reserve(bytes)) {
            room.granted().join();
            return apply(entry, decoded);
        }
    }

    /** Returns an empty list if the content already includes the entry. */
    private List<Outcome<R, E>> apply(LogEntryProto entry, EntryCodec.Decoded decoded) {
        synchronized (writing) {
            long startNanos = THREADS.getCurrentThreadCpuTime();
            List<Outcome<R, E>> outcomes = applyNow(entry, decoded);
            long millis = TimeUnit.NANOSECONDS.toMillis(THREADS.getCurrentThreadCpuTime() - startNanos);
            if (millis > SLOW_ENTRY_MILLIS) {
                LOG.warn(
                        "an entry took long to apply group={} index={} processor_ms={} commands={}",
                        spec.name(),
                        entry.getIndex(),
                        millis,
                        outcomes.size());
            }
            return outcomes;
        }
    }

    private List<Outcome<R, E>> applyNow(LogEntryProto entry, EntryCodec.Decoded decoded) {
        EntryHeader header = decoded.header();
        synchronized (lock) {
            AppliedPosition before = applied;
            if (entry.getIndex() <= before.index()) {
                return List.of();
            }
            List<C> commands = new ArrayList<>(decoded.commands().size());
            for (Bytes bytes : Fragments.commands(store, entry.getTerm(), decoded)) {
                commands.add(spec.machine().decode(bytes));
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
            fragments.record(batch, entry.getTerm(), decoded);
            List<Outcome<R, E>> outcomes = done.outcomes();
            AppliedPosition after = new AppliedPosition(entry.getIndex(), entry.getTerm(), timeNanos, number);
            after.write(batch);
            write(batch, entry.getIndex(), header, erases(commands, outcomes));
            if (decoded.commands().isEmpty() && header.getPadding().isEmpty()) {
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

    /** Ratis' own entries, which are configurations, also advance the applied position. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        try {
            // Null if a snapshot install has purged the entry; the content then already includes it.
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

    /** Runs a change to the store that doesn't come from a log entry, between two applies. */
    public void betweenEntries(Runnable change) {
        synchronized (writing) {
            change.run();
        }
    }

    /**
     * Switches to a received snapshot, between two applies.
     *
     * @param base the position that the staged changes are relative to; null for a full snapshot
     * @return the new applied position, or null if entries were applied since the base, in which case nothing is
     *     changed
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

    /** Called immediately before {@link #notifyTermIndexUpdated} for the leader's first entry. */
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

    /** The exception for calls to a member that isn't running. */
    public static UnavailableException stopped() {
        return new UnavailableException(UnavailableException.Reason.NOT_HOSTED, "the group isn't running here");
    }

    /** The store itself is the snapshot, so there are no snapshot files. */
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
