package io.tidemark.gateway.api.advisory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.api.request.ApiReplies;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.node.Assignments;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the leader advisories that n1, one of three nodes, publishes for streams 1 and 2. Stream 2 is only on n1. */
class LeaderChangeWatcherTest {
    private static final Leadership LEADING = new Leadership(Leadership.Role.LEADER, 3, Assignments.peer(1));

    private final List<String> told = new ArrayList<>();
    private final Set<PeerId> alive = new HashSet<>(Set.of(Assignments.peer(2), Assignments.peer(3)));
    private long now;
    private boolean isFailing;
    private final LeaderChangeWatcher flushSignal = new LeaderChangeWatcher(
            Assignments.peer(1),
            group -> {
                if (isFailing) {
                    throw new IllegalStateException("closed");
                }
                return Optional.of(status());
            },
            alive::contains,
            new LeaderAdvisories(new Listeners(), new ServerIdentity("n1", "N1", "127.0.0.1", "C", ""), "SYS", () -> 1),
            () -> now);
    private final StreamAssignment one = Assignments.stream(1, 3);

    @Test
    void theElectedNodePublishesOnceInBothAccounts() {
        flushSignal.update(Assignments.image(one, Assignments.stream(2, 1)));
        flushSignal.leads(1, true);
        flushSignal.leads(2, true);

        assertThat(told).containsExactly("A STREAM.LEADER_ELECTED.N1", "SYS STREAM.LEADER_ELECTED.N1 account=A");
    }

    @Test
    void aNewConsumersLeaderIsAnnounced() {
        flushSignal.leads(1, true);
        flushSignal.update(Assignments.image(one));
        told.clear();

        flushSignal.update(Assignments.image(Assignments.with(one, "c")));
        flushSignal.update(Assignments.image(Assignments.with(one, "c"), Assignments.stream(2, 1)));

        assertThat(told)
                .containsExactly("A CONSUMER.LEADER_ELECTED.N1.c", "SYS CONSUMER.LEADER_ELECTED.N1.c account=A");
        told.clear();
        flushSignal.leads(1, false);
        flushSignal.update(Assignments.image(Assignments.with(one, "d")));
        assertThat(told).isEmpty();
    }

    @Test
    void aLostQuorumIsAnnouncedRepeatedly() {
        flushSignal.update(Assignments.image(one));
        alive.clear();
        flushSignal.tick();
        assertThat(told).isEmpty();

        for (int i = 0; i < 2; i++) {
            now += Duration.ofSeconds(10).toNanos();
            flushSignal.tick();
            assertThat(told).containsExactly("A STREAM.QUORUM_LOST.N1", "SYS STREAM.QUORUM_LOST.N1 account=A");
            told.clear();
        }
        alive.add(Assignments.peer(2));
        now += Duration.ofSeconds(10).toNanos();
        flushSignal.tick();
        assertThat(told).isEmpty();
    }

    @Test
    void aFailedGroupLookupDoesNotStopTheTimer() {
        flushSignal.update(Assignments.image(one));
        alive.clear();
        flushSignal.tick();
        now += Duration.ofSeconds(10).toNanos();
        isFailing = true;
        flushSignal.tick();
        assertThat(told).isEmpty();

        isFailing = false;
        now += Duration.ofSeconds(10).toNanos();
        flushSignal.tick();
        assertThat(told).hasSize(2);
    }

    @Test
    void theMetaLeaderIsAnnouncedOncePerTerm() {
        flushSignal.metaLed(status());
        flushSignal.metaLed(status());

        assertThat(told).containsExactly("SYS DOMAIN.LEADER_ELECTED");
    }

    private static GroupStatus status() {
        List<GroupStatus.Member> members = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            members.add(new GroupStatus.Member(
                    new Peer(Assignments.peer(node), "127.0.0.1:1", Peer.Kind.VOTER), true, false, 0, 0));
        }
        return new GroupStatus(LEADING, 1, 1, 1, members);
    }

    /** Reports a subscriber for every subject. */
    private final class Listeners implements ApiReplies {
        @Override
        public void reply(String account, String replySubject, Bytes headers, Bytes payload) {
            throw new AssertionError(replySubject);
        }

        @Override
        public boolean request(String account, String subject, String reply, Bytes payload) {
            throw new AssertionError(subject);
        }

        @Override
        public boolean hasSubscribers(String account, String subject) {
            return true;
        }

        @Override
        public boolean hasExactSubscription(String account, String subject) {
            return false;
        }

        @Override
        public boolean isTaken(String account, String subject) {
            return true;
        }

        @Override
        public void publish(String account, String subject, Bytes payload) {
            String json = payload.utf8();
            assertThat(json).contains("\"replicas\":[{\"name\":\"n1\",", "{\"name\":\"n3\",");
            String owner = json.contains("\"account\":\"A\"") ? " account=A" : "";
            told.add(account + " " + subject.substring("$JS.EVENT.ADVISORY.".length()) + owner);
        }
    }
}
