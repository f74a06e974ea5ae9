package io.tidemark.raft.ratis.replica;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a new group's first election without waiting for an election timeout. The first initial member campaigns as
 * soon as all others have opened the group, or a majority has and the rest are slow. Campaigning earlier would lose the
 * election, which costs a term and a timeout.
 */
public final class FirstElection {
    private static final Logger LOG = LoggerFactory.getLogger(FirstElection.class);
    private static final long PAUSE_MILLIS = 5;

    /** How long to wait for the remaining members once a majority has opened the group. */
    private static final long LAST_ONES_MILLIS = 40;

    /** The maximum number of probes per member; after that, the ordinary election timeouts apply. */
    private static final int LOOKS = 100;

    private final RatisCalls calls;
    private final Executor slow;
    private final GroupId id;
    private final int others;
    private final AtomicInteger opened = new AtomicInteger();

    private FirstElection(RatisCalls calls, Executor slow, GroupId id, int others) {
        this.calls = calls;
        this.slow = slow;
        this.id = id;
        this.others = others;
    }

    /** Does nothing unless this node is the first of several voters. */
    public static void prepare(PeerId self, RatisCalls calls, Executor slow, GroupId id, List<Peer> members) {
        List<PeerId> voters = members.stream()
                .filter(member -> member.kind() == Peer.Kind.VOTER)
                .map(Peer::id)
                .toList();
        if (voters.size() > 1 && voters.get(0).equals(self)) {
            FirstElection election = new FirstElection(calls, slow, id, voters.size() - 1);
            voters.stream()
                    .filter(voter -> !voter.equals(self))
                    .forEach(other -> slow.execute(() -> election.check(other, LOOKS)));
        }
    }

    private void check(PeerId other, int looks) {
        if (looks == 0 || !calls.lacksLeader(id)) {
            return;
        }
        if (calls.hasOpened(id, other)) {
            opened();
        } else {
            later(PAUSE_MILLIS, () -> check(other, looks - 1));
        }
    }

    /**
     * Prefers to wait for all members: one that hasn't opened the group rejects the new leader, which retries only
     * after a delay.
     */
    private void opened() {
        int now = opened.incrementAndGet();
        if (now == others) {
            campaign();
        } else if (now == (others + 1) / 2) {
            later(LAST_ONES_MILLIS, this::campaign);
        }
    }

    private void campaign() {
        try {
            if (calls.lacksLeader(id)) {
                calls.campaign(id);
            }
        } catch (IOException | IllegalStateException e) { // The latter if the log has been closed.
            LOG.debug("no early election group={} cause={}", id, e.toString());
        }
    }

    private void later(long millis, Runnable task) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, slow).execute(task);
    }
}
