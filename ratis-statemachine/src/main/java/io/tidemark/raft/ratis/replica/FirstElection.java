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
 * A new group need not wait for the first of its members' election time-outs: its first founder stands as soon as the others
 * have opened the group, or enough of them have and the rest takes long. One that stands before that loses, which costs a
 * term and a time-out.
 */
public final class FirstElection {
    private static final Logger LOG = LoggerFactory.getLogger(FirstElection.class);
    private static final long PAUSE_MILLIS = 5;

    /** What a majority waits for the rest. */
    private static final long LAST_ONES_MILLIS = 40;

    /** Where all of them come too early, time-outs decide. */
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

    /** Does nothing where it's another's turn. */
    public static void prepare(PeerId self, RatisCalls calls, Executor slow, GroupId id, List<Peer> members) {
        List<PeerId> voters = members.stream()
                .filter(member -> member.kind() == Peer.Kind.VOTER)
                .map(Peer::id)
                .toList();
        if (voters.size() > 1 && voters.get(0).equals(self)) {
            FirstElection election = new FirstElection(calls, slow, id, voters.size() - 1);
            voters.stream()
                    .filter(voter -> !voter.equals(self))
                    .forEach(other -> slow.execute(() -> election.look(other, LOOKS)));
        }
    }

    private void look(PeerId other, int looks) {
        if (looks == 0 || !calls.lacksLeader(id)) {
            return;
        }
        if (calls.hasOpened(id, other)) {
            opened();
        } else {
            later(PAUSE_MILLIS, () -> look(other, looks - 1));
        }
    }

    /** A leader that begins before the last one has opened is refused there, and tries that again only after a while. */
    private void opened() {
        int now = opened.incrementAndGet();
        if (now == others) {
            stand();
        } else if (now == (others + 1) / 2) {
            later(LAST_ONES_MILLIS, this::stand);
        }
    }

    private void stand() {
        try {
            if (calls.lacksLeader(id)) {
                calls.stand(id);
            }
        } catch (IOException | IllegalStateException e) { // The latter if the log was closed meanwhile.
            LOG.debug("no early election group={} cause={}", id, e.toString());
        }
    }

    private void later(long millis, Runnable task) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, slow).execute(task);
    }
}
