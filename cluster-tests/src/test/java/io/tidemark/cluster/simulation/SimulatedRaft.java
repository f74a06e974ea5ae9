package io.tidemark.cluster.simulation;

import static io.tidemark.cluster.simulation.Timeline.MICROSECOND;
import static io.tidemark.cluster.simulation.Timeline.MILLISECOND;
import static io.tidemark.cluster.simulation.Timeline.SECOND;

import io.tidemark.cluster.simulation.RaftDisk.LogEntry;
import io.tidemark.raft.AppliedEntry;
import io.tidemark.raft.Command;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupListener;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import io.tidemark.raft.RaftTables;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.raft.ratis.proposal.ReadIndex;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A simulated Raft member, from its start until it stops or its node crashes: elections with terms, log replication,
 * commit by a majority of synced logs, truncation of uncommitted tails, snapshot installs, and membership changes of
 * one voter at a time. It is small and correct; deliberate misbehaviour comes from its node's {@link Defect}.
 */
final class SimulatedRaft<C extends Command, R, E> implements Group<C, R> {
    /** The key in a group's range that stores the applied index. */
    static final Bytes APPLIED = Bytes.utf8("applied");

    private static final long TICK_NANOS = 25 * MILLISECOND;
    private static final long HEARTBEAT_NANOS = 75 * MILLISECOND;
    private static final long REPEAT_NANOS = 200 * MILLISECOND;
    private static final long LEADER_LEASE_NANOS = SECOND;
    private static final long STAGING_NANOS = 3 * SECOND;
    private static final int MAX_ENTRIES = 64;

    /** The timeout after which a requested term counts as unknown, so that its round is reevaluated. */
    private static final long TERM_BOUND_NANOS = SECOND;

    private static final long ROUND_PAUSE_NANOS = 20 * MILLISECOND;

    private enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    private record Proposal<R>(Bytes bytes, CompletableFuture<R> reply) {}

    /** An entry that is built but not yet appended, with the term and time for its header. */
    private record Draft<R>(long term, long timeNanos, List<Proposal<R>> proposals) {
        void fail(UnavailableException failure) {
            proposals.forEach(proposal -> proposal.reply.completeExceptionally(failure));
        }
    }

    /**
     * A membership change that this leader is making.
     *
     * @param entering a new voter, which catches up before it counts; null if none is added
     */
    private record MemberChange(
            List<Peer> members, @Nullable PeerId entering, CompletableFuture<@Nullable Void> done) {}

    /** What the leader knows of another member. */
    private static final class Follower {
        private long nextIndex;
        /** The index from which to resend if there is no response. */
        private long unansweredFrom;

        private long matchIndex;
        private long answeredAtNanos;
        private long installAtNanos;

        private Follower(long nextIndex, long answeredAtNanos) {
            this.nextIndex = nextIndex;
            unansweredFrom = nextIndex;
            this.answeredAtNanos = answeredAtNanos;
        }
    }

    private final SimulatedNode node;
    private final PeerId self;
    private final GroupId id;
    private final Timeline timeline;
    private final RaftDisk disk;
    private final GroupStore store;
    private final ReplicatedStateMachine<C, R, E> machine;
    private final GroupListener<R, E> listener;
    private final RaftObserver observer;
    private final Map<PeerId, Follower> followers = new TreeMap<>();
    private final Set<PeerId> votes = new HashSet<>();
    private final ArrayDeque<Draft<R>> drafts = new ArrayDeque<>();
    private final IdentityHashMap<LogEntry, Draft<R>> own = new IdentityHashMap<>();
    private List<Proposal<R>> proposals = new ArrayList<>();
    private final ReadIndex rounds = new ReadIndex(new Voters());
    private Role role = Role.FOLLOWER;
    private @Nullable PeerId leader;
    private long electionAtNanos;
    private long heartbeatAtNanos;
    private long readyTerm = -1;
    private long commitIndex;
    private long appliedIndex;
    private long appliedTerm;
    private long logTimeNanos;
    private @Nullable MemberChange change;
    private boolean isApplying;
    private boolean isBuilding;
    private boolean isInstalling;
    private boolean isStopped;
    private long toldAtNanos;
    private Leadership told = new Leadership(Leadership.Role.FOLLOWER, 0, null);

    SimulatedRaft(SimulatedNode node, RaftDisk disk, GroupSpec<C, R, E> spec) {
        this.node = node;
        this.disk = disk;
        self = node.peer();
        id = spec.id();
        timeline = node.timeline;
        observer = node.observer();
        store = node.memory().open(id.toString());
        machine = spec.machine();
        listener = spec.listener();
    }

    void start() {
        open();
        if (disk.lastIndex() < appliedIndex) {
            disk.reset(appliedIndex, appliedTerm, disk.members());
        }
        commitIndex = appliedIndex;
        awaitLeader();
        later(TICK_NANOS, this::tick);
        later(timeline.between(SECOND / 5, SECOND), this::takeSnapshot);
    }

    /** Stops the member, and fails its pending proposals with an unknown outcome. */
    void stop() {
        isStopped = true;
        UnavailableException unknown = new UnavailableException(Reason.UNKNOWN_OUTCOME, "the member was stopped");
        takeOwn().forEach(draft -> draft.fail(unknown));
        drafts.forEach(draft -> draft.fail(unknown));
        proposals.forEach(proposal -> proposal.reply.completeExceptionally(unknown));
        rounds.pump();
        endChange(unknown);
    }

    private void later(long delayNanos, Runnable task) {
        node.later(delayNanos, () -> {
            if (!isStopped) {
                task.run();
            }
        });
    }

    private void send(PeerId peer, Consumer<SimulatedRaft<?, ?, ?>> message) {
        node.send(peer, id, message);
    }

    private void open() {
        Bytes row = store.get(RaftTables.GROUP_STATE, APPLIED);
        if (row != null) {
            BytesReader reader = new BytesReader(row);
            appliedIndex = reader.i64();
            appliedTerm = reader.i64();
            logTimeNanos = reader.i64();
        }
        machine.open(store);
    }

    // ---- the interface for the stream's services

    @Override
    public GroupId id() {
        return id;
    }

    @Override
    public Leadership leadership() {
        if (isStopped) {
            return new Leadership(Leadership.Role.DOWN, disk.term, null);
        }
        if (role != Role.LEADER) {
            return new Leadership(Leadership.Role.FOLLOWER, disk.term, leader);
        }
        boolean isReady = readyTerm == disk.term;
        return new Leadership(isReady ? Leadership.Role.LEADER : Leadership.Role.ELECTED, disk.term, self);
    }

    @Override
    public CompletableFuture<R> propose(C proposed) {
        C command = Command.stamped(node.defect().proposed(proposed), FeatureLevels.BUILD.newest());
        if (!leadership().isLeader()) {
            return CompletableFuture.failedFuture(refusal());
        }
        CompletableFuture<R> reply = new CompletableFuture<>();
        proposals.add(new Proposal<>(command.encode(), reply));
        build();
        return reply;
    }

    @Override
    public CompletableFuture<View> read(Consumer<View> early) {
        if (node.defect().provesReads() || !leadership().isLeader()) {
            return rounds.read(early);
        }
        View view = store.view();
        early.accept(view);
        return CompletableFuture.completedFuture(view);
    }

    /** The voters that a leader asks to confirm its leadership. */
    private final class Voters implements ReadIndex.Quorum {
        @Override
        public PeerId self() {
            return self;
        }

        @Override
        public Leadership leadership() {
            return SimulatedRaft.this.leadership();
        }

        @Override
        public List<Set<PeerId>> voters() {
            return List.of(disk.members().stream()
                    .filter(SimulatedRaft::isVoter)
                    .map(Peer::id)
                    .collect(Collectors.toCollection(TreeSet::new)));
        }

        @Override
        public View view() {
            return store.view();
        }

        @Override
        public void askTerm(PeerId peer, LongConsumer term) {
            AtomicBoolean isAnswered = new AtomicBoolean();
            LongConsumer once = answer -> {
                if (isAnswered.compareAndSet(false, true)) {
                    term.accept(answer);
                }
            };
            send(peer, voter -> voter.send(self, asker -> once.accept(voter.disk.term)));
            later(TERM_BOUND_NANOS, () -> once.accept(-1));
        }

        @Override
        public void executeLater(Runnable task) {
            later(ROUND_PAUSE_NANOS, task);
        }
    }

    @Override
    public View localView() {
        return store.view();
    }

    @Override
    public GroupStatus status() {
        // Liveness comes from the links alone, so every member is reported as alive here.
        List<GroupStatus.Member> members = disk.members().stream()
                .map(peer -> new GroupStatus.Member(peer, true, false, lag(peer.id()), -1))
                .toList();
        return new GroupStatus(leadership(), 0, commitIndex, appliedIndex, members);
    }

    /** Exceeds the number of entries if the peer may have none. */
    private long lag(PeerId peer) {
        if (role != Role.LEADER || peer.equals(self)) {
            return 0;
        }
        Follower follower = followers.get(peer);
        return follower == null || follower.matchIndex == 0
                ? commitIndex + 1
                : Math.max(0, commitIndex - follower.matchIndex);
    }

    /** On the leader: tells another member to start an election at once. */
    void handOver(PeerId target) {
        if (!leadership().isLeader() || follower(target).matchIndex < commitIndex) {
            throw refusal();
        }
        stepDown(disk.term);
        send(target, SimulatedRaft::elect);
    }

    /** Empty if this member doesn't lead, and while a membership change is in progress. */
    Optional<List<Peer>> committedMembers() {
        boolean committed =
                disk.membersAt(Math.max(disk.baseIndex, commitIndex)).equals(disk.members());
        return leadership().isLeader() && committed ? Optional.of(disk.members()) : Optional.empty();
    }

    /**
     * On the leader, if no other change is in progress: takes one step towards the desired members. A new voter catches
     * up first, and counts from the entry that adds it.
     *
     * @return completes when the new membership has committed; fails if the new voter can't catch up
     */
    CompletableFuture<Void> changeMembers(List<Peer> expected, List<Peer> wanted) {
        if (!leadership().isLeader()) {
            throw refusal();
        }
        if (!sorted(expected).equals(sorted(disk.members()))) {
            throw new IllegalStateException("the members aren't as expected: " + disk.members());
        }
        if (change != null || committedMembers().isEmpty()) {
            throw new UnavailableException(Reason.OVERLOADED, "another change of members is under way");
        }
        Peer.checkOneVoterChanges(expected, wanted);
        List<Peer> next = sorted(wanted);
        Optional<PeerId> entering = next.stream()
                .filter(peer -> isVoter(peer) && !holds(disk.members(), peer))
                .map(Peer::id)
                .findFirst();
        MemberChange begun = new MemberChange(next, entering.orElse(null), new CompletableFuture<>());
        change = begun;
        if (begun.entering == null) {
            enter(begun);
        } else {
            node.trace("fills " + begun.entering + " of " + id);
            long goal = commitIndex;
            followers.remove(begun.entering);
            awaitFilled(begun, goal, timeline.nowNanos() + STAGING_NANOS);
        }
        return begun.done;
    }

    private void awaitFilled(MemberChange filling, long goal, long endNanos) {
        if (!filling.equals(change)) {
            return;
        }
        Follower follower = follower(Objects.requireNonNull(filling.entering));
        if (follower.matchIndex >= goal) {
            enter(filling);
        } else if (timeline.nowNanos() > endNanos) {
            endChange(new UnavailableException(Reason.UNREACHABLE, filling.entering + " isn't filled yet"));
        } else {
            replicate(filling.entering);
            later(HEARTBEAT_NANOS, () -> awaitFilled(filling, goal, endNanos));
        }
    }

    private void enter(MemberChange entering) {
        node.trace("members of " + id + " become " + entering.members);
        append(new LogEntry(disk.term, disk.term, node.epochNanos(), List.of(), entering.members));
    }

    private void endChange(@Nullable UnavailableException failure) {
        MemberChange ended = change;
        change = null;
        if (ended != null) {
            if (failure == null) {
                ended.done.complete(null);
            } else {
                ended.done.completeExceptionally(failure);
            }
        }
    }

    private static boolean isVoter(Peer peer) {
        return peer.kind() == Peer.Kind.VOTER;
    }

    private static boolean holds(List<Peer> peers, Peer voter) {
        return peers.stream().anyMatch(peer -> isVoter(peer) && peer.id().equals(voter.id()));
    }

    private static List<Peer> sorted(List<Peer> peers) {
        return peers.stream().sorted(Comparator.comparing(Peer::id)).toList();
    }

    SimulatedNode node() {
        return node;
    }

    long commitIndex() {
        return commitIndex;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    /** Whether a snapshot is about to replace this member's content. */
    boolean isInstalling() {
        return isInstalling;
    }

    boolean isReadyLeader() {
        return leadership().isLeader();
    }

    /** How long the listener has known that this member doesn't lead; 0 if the listener was last told that it leads. */
    long followingNanos() {
        return told.isLeader() ? 0 : timeline.nowNanos() - toldAtNanos;
    }

    GroupStore store() {
        return store;
    }

    private UnavailableException refusal() {
        PeerId known = self.equals(leader) ? null : leader;
        return new UnavailableException(Reason.NOT_LEADER, "not the leader", known);
    }

    // ---- from proposals to entries

    private void build() {
        if (isBuilding) {
            return;
        }
        isBuilding = true;
        later(timeline.between(0, 300 * MICROSECOND), () -> {
            isBuilding = false;
            drafts.addLast(new Draft<>(disk.term, node.epochNanos(), proposals));
            proposals = new ArrayList<>();
            boolean isHeldUp = timeline.chance(2);
            later(isHeldUp ? timeline.between(0, SECOND) : 50 * MICROSECOND, this::appendDraft);
        });
    }

    /** Appends the oldest draft, possibly in a later term than it was built in. */
    private void appendDraft() {
        Draft<R> draft = drafts.removeFirst();
        if (role != Role.LEADER) {
            draft.fail(refusal());
            return;
        }
        List<Bytes> commands = draft.proposals.stream().map(Proposal::bytes).toList();
        LogEntry entry = new LogEntry(disk.term, draft.term, draft.timeNanos, commands, null);
        own.put(entry, draft);
        append(entry);
    }

    private void append(LogEntry entry) {
        disk.entries.add(entry);
        sync(null);
        broadcast();
    }

    private void sync(@Nullable Runnable then) {
        long delay = timeline.chance(2) ? 40 * MILLISECOND : 2 * MILLISECOND;
        later(node.diskHangsNanos() + timeline.between(100 * MICROSECOND, delay), () -> {
            disk.sync();
            if (role == Role.LEADER) {
                advanceCommit();
            }
            if (then != null) {
                then.run();
            }
            apply();
        });
    }

    // ---- elections

    private void tick() {
        later(TICK_NANOS, this::tick);
        long now = timeline.nowNanos();
        if (role == Role.LEADER) {
            if (now >= heartbeatAtNanos) {
                broadcast();
            }
            if (!isHeardByMajority(now)) {
                stepDown(disk.term);
            }
        } else if (now >= electionAtNanos) {
            elect();
        }
    }

    private boolean isHeardByMajority(long now) {
        return isMajority(peer -> {
            Follower follower = followers.get(peer);
            return follower != null && now - follower.answeredAtNanos < LEADER_LEASE_NANOS;
        });
    }

    /** Whether the predicate holds for a majority of voters. This member always counts as satisfying it. */
    private boolean isMajority(Predicate<PeerId> does) {
        int voters = 0;
        int doing = 0;
        for (Peer peer : disk.members()) {
            if (peer.kind() == Peer.Kind.VOTER) {
                voters++;
                doing += peer.id().equals(self) || does.test(peer.id()) ? 1 : 0;
            }
        }
        return 2 * doing > voters;
    }

    private boolean isVoter() {
        return disk.members().stream()
                .anyMatch(peer -> peer.kind() == Peer.Kind.VOTER && peer.id().equals(self));
    }

    private void awaitLeader() {
        electionAtNanos = timeline.nowNanos() + timeline.between(200 * MILLISECOND, 450 * MILLISECOND);
    }

    private void elect() {
        awaitLeader();
        if (!isVoter() || !canVote()) {
            return;
        }
        role = Role.CANDIDATE;
        leader = null;
        disk.term++;
        disk.votedFor = self;
        syncBallot();
        votes.clear();
        reviewLater();
        long term = disk.term;
        long lastIndex = disk.lastIndex();
        long lastTerm = disk.lastTerm();
        toOthers(peer -> send(peer, raft -> raft.onVoteAsked(self, term, lastIndex, lastTerm)));
        if (isMajority(votes::contains)) {
            lead();
        }
    }

    /** A vote must be durable before it is sent. */
    private boolean canVote() {
        return !node.defect().syncsVotes() || node.diskHangsNanos() == 0;
    }

    private void syncBallot() {
        if (node.defect().syncsVotes() && node.diskHangsNanos() == 0) {
            disk.syncBallot();
        }
    }

    private void onVoteAsked(PeerId candidate, long term, long lastIndex, long lastTerm) {
        if (term > disk.term) {
            stepDown(term);
        }
        boolean isUpToDate = lastTerm > disk.lastTerm() || lastTerm == disk.lastTerm() && lastIndex >= disk.lastIndex();
        boolean isFree = disk.votedFor == null || disk.votedFor.equals(candidate);
        if (term == disk.term && isUpToDate && isFree && canVote()) {
            disk.votedFor = candidate;
            syncBallot();
            observer.told(this, disk.isBallotSynced(), "a vote in term " + term);
            awaitLeader();
            send(candidate, raft -> raft.onVote(self, term));
        }
    }

    private void onVote(PeerId voter, long term) {
        if (role != Role.CANDIDATE || term != disk.term) {
            return;
        }
        votes.add(voter);
        if (isMajority(votes::contains)) {
            lead();
        }
    }

    private void lead() {
        role = Role.LEADER;
        leader = self;
        node.trace("elected " + id + " term=" + disk.term);
        observer.elected(this, disk.term);
        followers.clear();
        append(new LogEntry(disk.term, disk.term, node.epochNanos(), List.of(), null));
        reviewLater();
    }

    private void stepDown(long term) {
        if (term > disk.term) {
            disk.term = term;
            disk.votedFor = null;
            syncBallot();
        }
        if (role == Role.LEADER) {
            node.trace("steps down " + id + " term=" + disk.term);
            List<Draft<R>> unanswered = takeOwn();
            UnavailableException unknown = new UnavailableException(Reason.UNKNOWN_OUTCOME, "leadership was lost");
            later(timeline.between(0, 2 * MILLISECOND), () -> unanswered.forEach(draft -> draft.fail(unknown)));
            endChange(unknown);
        }
        role = Role.FOLLOWER;
        leader = null;
        awaitLeader();
        reviewLater();
    }

    /** The entries that this member appended and hasn't applied yet, in log order. */
    private List<Draft<R>> takeOwn() {
        List<Draft<R>> unanswered = new ArrayList<>();
        for (long index = disk.baseIndex + 1; index <= disk.lastIndex(); index++) {
            Draft<R> draft = own.remove(disk.at(index));
            if (draft != null) {
                unanswered.add(draft);
            }
        }
        return unanswered;
    }

    private void reviewLater() {
        later(timeline.between(0, MILLISECOND), this::review);
    }

    /** Notifies the listener of leadership changes. */
    private void review() {
        Leadership now = leadership();
        boolean isKnown = now.isLeader() == told.isLeader()
                && now.term() == told.term()
                && (now.isLeader() || Objects.equals(now.leader(), told.leader()));
        if (isKnown) {
            return;
        }
        boolean led = told.isLeader();
        told = now;
        toldAtNanos = timeline.nowNanos();
        if (!now.isLeader()) {
            listener.following(now.term(), now.role() == Leadership.Role.ELECTED ? null : now.leader());
            return;
        }
        if (led) {
            listener.following(now.term(), null);
        }
        node.trace("leads " + id + " term=" + now.term() + " applied=" + appliedIndex);
        observer.leading(this, now.term());
        listener.leading(now.term());
    }

    // ---- replication

    private void toOthers(Consumer<PeerId> action) {
        for (Peer peer : disk.members()) {
            if (!peer.id().equals(self)) {
                action.accept(peer.id());
            }
        }
    }

    private Follower follower(PeerId peer) {
        return followers.computeIfAbsent(peer, key -> new Follower(disk.lastIndex() + 1, timeline.nowNanos()));
    }

    private void broadcast() {
        heartbeatAtNanos = timeline.nowNanos() + HEARTBEAT_NANOS;
        toOthers(peer -> {
            Follower follower = follower(peer);
            if (timeline.nowNanos() - follower.answeredAtNanos > REPEAT_NANOS) {
                follower.nextIndex = Math.min(follower.nextIndex, follower.unansweredFrom);
            }
            replicate(peer);
        });
    }

    private void replicate(PeerId peer) {
        Follower follower = follower(peer);
        long from = follower.nextIndex;
        // As in the real host, a new member gets a snapshot: the log is incomplete if the group started with content.
        boolean isEmpty = change != null && peer.equals(change.entering) && follower.matchIndex == 0;
        if (from <= disk.baseIndex || isEmpty) {
            offerInstall(peer, follower);
            return;
        }
        long previous = from - 1;
        long end = Math.min(disk.lastIndex(), previous + MAX_ENTRIES);
        List<LogEntry> entries =
                List.copyOf(disk.entries.subList((int) (previous - disk.baseIndex), (int) (end - disk.baseIndex)));
        follower.nextIndex = end + 1;
        long term = disk.term;
        long previousTerm = disk.termAt(previous);
        long committed = commitIndex;
        send(peer, raft -> raft.onAppend(self, term, previous, previousTerm, entries, committed));
    }

    private boolean follows(PeerId from, long term) {
        if (term < disk.term) {
            long newer = disk.term;
            send(from, raft -> raft.onAppended(self, newer, false, 0));
            return false;
        }
        if (term > disk.term || role == Role.CANDIDATE) {
            stepDown(term);
        }
        if (!from.equals(leader)) {
            leader = from;
            reviewLater();
        }
        awaitLeader();
        return true;
    }

    private void onAppend(
            PeerId from, long term, long previous, long previousTerm, List<LogEntry> entries, long committed) {
        if (!follows(from, term)) {
            return;
        }
        if (previous > disk.lastIndex()) {
            long hint = disk.lastIndex();
            send(from, raft -> raft.onAppended(self, term, false, hint));
            return;
        }
        if (previous >= disk.baseIndex && disk.termAt(previous) != previousTerm) {
            long hint = Math.max(disk.baseIndex, previous - 1);
            send(from, raft -> raft.onAppended(self, term, false, hint));
            return;
        }
        long index = previous;
        boolean isRepetition = true;
        for (LogEntry entry : entries) {
            index++;
            if (index <= disk.baseIndex || disk.holds(index) && disk.termAt(index) == entry.term()) {
                continue;
            }
            if (disk.holds(index)) {
                observer.truncated(this, index);
                disk.truncateFrom(index);
            }
            disk.entries.add(entry);
            isRepetition = false;
        }
        long verified = index;
        commitIndex = Math.max(commitIndex, Math.min(committed, verified));
        boolean isBelieved =
                isRepetition && verified <= disk.reportedIndex && !node.defect().awaitsTruncations();
        if (disk.unsynced() == 0 || isBelieved) {
            observer.told(this, verified <= disk.syncedIndex, "entries up to " + verified);
            send(from, raft -> raft.onAppended(self, term, true, verified));
            apply();
        } else {
            sync(() -> {
                if (disk.term == term) {
                    send(from, raft -> raft.onAppended(self, term, true, verified));
                }
            });
        }
    }

    /** {@code index} is the follower's match index or, after a rejection, the index from which to continue. */
    private void onAppended(PeerId from, long term, boolean isTaken, long index) {
        if (term > disk.term) {
            stepDown(term);
        }
        if (role != Role.LEADER || term != disk.term) {
            return;
        }
        Follower follower = follower(from);
        follower.answeredAtNanos = timeline.nowNanos();
        if (isTaken) {
            follower.matchIndex = Math.max(follower.matchIndex, index);
            follower.nextIndex = Math.max(follower.nextIndex, index + 1);
            advanceCommit();
        } else {
            follower.nextIndex = Math.max(follower.matchIndex, index) + 1;
        }
        follower.unansweredFrom = isTaken ? follower.matchIndex + 1 : follower.nextIndex;
        if (follower.nextIndex <= disk.lastIndex()) {
            replicate(from);
        }
    }

    private void advanceCommit() {
        for (long index = disk.lastIndex(); index > commitIndex && disk.termAt(index) == disk.term; index--) {
            if (isCommitted(index)) {
                commitIndex = index;
                broadcast();
                apply();
                if (change != null && disk.members().equals(change.members)) {
                    committedMembers().ifPresent(members -> endChange(null));
                }
            }
        }
    }

    private boolean isCommitted(long index) {
        if (disk.syncedIndex < index) {
            return false;
        }
        return !node.defect().awaitsMajority()
                || isMajority(peer -> {
                    Follower follower = followers.get(peer);
                    return follower != null && follower.matchIndex >= index;
                });
    }

    // ---- apply

    private void apply() {
        if (!isApplying && appliedIndex < appliable()) {
            isApplying = true;
            long delay = timeline.chance(2) ? 50 * MILLISECOND : 200 * MICROSECOND;
            later(timeline.between(0, delay), () -> {
                isApplying = false;
                if (appliedIndex < appliable()) {
                    apply(appliedIndex + 1, disk.at(appliedIndex + 1));
                }
                apply();
            });
        }
    }

    private long appliable() {
        return Math.min(commitIndex, disk.syncedIndex);
    }

    private void apply(long index, LogEntry entry) {
        boolean isEmpty = entry.commands().isEmpty();
        Draft<R> mine = own.remove(entry);
        long timeNanos = isEmpty ? logTimeNanos : Math.max(logTimeNanos, entry.timeNanos());
        Position position = new Position(index, entry.term(), entry.proposedInTerm(), timeNanos);
        List<C> commands = entry.commands().stream().map(machine::decode).toList();
        AppliedEntry<R, E> applied = AppliedEntry.of(machine, store, position, commands);
        WriteBatch batch = applied.batch();
        List<Outcome<R, E>> outcomes = applied.outcomes();
        Bytes row =
                new BytesWriter(24).i64(index).i64(entry.term()).i64(timeNanos).toBytes();
        batch.put(RaftTables.GROUP_STATE, APPLIED, row);
        store.write(batch);
        appliedIndex = index;
        appliedTerm = entry.term();
        logTimeNanos = timeNanos;
        observer.applied(this, position, commands, outcomes);
        if (!isEmpty) {
            listener.applied(position, outcomes);
        } else if (entry.term() == disk.term && role == Role.LEADER && readyTerm != disk.term) {
            readyTerm = disk.term;
            review();
        }
        if (mine != null) {
            for (int i = 0; i < outcomes.size(); i++) {
                mine.proposals.get(i).reply.complete(outcomes.get(i).reply());
            }
        }
    }

    // ---- snapshots and installs

    private void takeSnapshot() {
        later(timeline.between(SECOND / 5, 2 * SECOND), this::takeSnapshot);
        node.memory().flush();
        disk.compact(Math.max(disk.baseIndex, appliedIndex - timeline.below(20)));
    }

    private void offerInstall(PeerId peer, Follower follower) {
        long now = timeline.nowNanos();
        if (now < follower.installAtNanos) {
            return;
        }
        follower.installAtNanos = now + SECOND / 5;
        long term = disk.term;
        View view = store.view();
        List<Peer> members = disk.membersAt(Math.max(disk.baseIndex, appliedIndex));
        send(peer, raft -> raft.onInstall(self, term, view, members));
    }

    private void onInstall(PeerId from, long term, View content, List<Peer> members) {
        if (!follows(from, term) || isInstalling) {
            return;
        }
        isInstalling = true;
        later(timeline.between(MILLISECOND, 150 * MILLISECOND), () -> {
            isInstalling = false;
            install(content, members);
            long held = appliedIndex;
            if (disk.term == term) {
                send(from, raft -> raft.onAppended(self, term, true, held));
            }
        });
    }

    private void install(View content, List<Peer> members) {
        BytesReader reader = new BytesReader(Objects.requireNonNull(content.get(RaftTables.GROUP_STATE, APPLIED)));
        long index = reader.i64();
        long term = reader.i64();
        if (index <= appliedIndex || role == Role.LEADER) {
            return;
        }
        try (StagedRange range = node.memory().stage(store.owner())) {
            WriteBatch batch = range.batch();
            node.defect().copy(content, store, batch);
            range.write(batch);
            range.commit();
        }
        if (disk.holds(index) && disk.termAt(index) == term) {
            disk.compact(index);
            disk.syncedIndex = Math.max(disk.syncedIndex, index);
        } else {
            disk.reset(index, term, members);
        }
        commitIndex = Math.max(commitIndex, index);
        open();
        node.trace("installed " + id + " up to " + index);
        observer.installed(this, index);
        listener.replaced();
    }
}
