package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static io.tidemark.stream.leader.TestConfigs.pull;
import static io.tidemark.stream.leader.TestConfigs.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.command.StreamRequest.PriorityFields;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.model.config.ConsumerConfig.Priority;
import io.tidemark.stream.model.config.ConsumerConfig.PriorityPolicy;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PriorityTest {
    private final LeaderHarness stream = new LeaderHarness(stream(Retention.LIMITS));

    @Test
    void overflowServesAPullOnlyWhileItsConditionIsMet() {
        consumer(PriorityPolicy.OVERFLOW, 0);
        stream.pull("c", "far", asking(5, new PriorityFields("g", 0, 3, 0, "", false)));
        stream.publish("s.1", "s.2");
        assertThat(stream.taken()).isEmpty();

        stream.publish("s.3", "s.4");

        assertThat(stream.taken()).containsExactly("far: s.1#1 x1", "far: s.2#2 x1");
    }

    @Test
    void lowerNumbersAreServedFirst() {
        consumer(PriorityPolicy.PRIORITIZED, 0);
        stream.pull("c", "later", asking(2, new PriorityFields("g", 1, 0, 0, "", false)));
        stream.pull("c", "first", asking(1, new PriorityFields("g", 0, 0, 0, "", false)));

        stream.publish("s.1", "s.2");

        assertThat(stream.taken()).containsExactly("first: s.1#1 x1", "later: s.2#2 x1");
    }

    @Test
    void aPullWithoutPriorityIsServedLast() {
        consumer(PriorityPolicy.PRIORITIZED, 0);
        stream.pull("c", "plain", asking(1, PriorityFields.PLAIN));
        stream.pull("c", "ninth", asking(1, new PriorityFields("g", 9, 0, 0, "", false)));

        stream.publish("s.1", "s.2");

        assertThat(stream.taken()).containsExactly("ninth: s.1#1 x1", "plain: s.2#2 x1");
    }

    @Test
    void thePinnedClientGetsAllMessagesUntilItTimesOut() {
        consumer(PriorityPolicy.PINNED_CLIENT, 10 * SECOND);
        stream.pull("c", "one", asking(1, new PriorityFields("g", 0, 0, 0, "", false)));
        stream.pull("c", "other", asking(1, new PriorityFields("g", 0, 0, 0, "", false)));
        stream.publish("s.1", "s.2");

        RecordingOutbox.Sent first = stream.outbox.take().get(0);
        assertThat(first.to()).isEqualTo("one");
        String id = first.headers().replaceAll("(?s).*Nats-Pin-Id: (\\w+).*", "$1");
        assertThat(stream.status("c").pin().clientId()).isEqualTo(id).hasSize(22);

        stream.pull("c", "wrong", asking(1, new PriorityFields("g", 0, 0, 0, "other", false)));
        stream.pull("c", "one", asking(1, new PriorityFields("g", 0, 0, 0, id, false)));
        stream.settle();
        assertThat(stream.taken()).containsExactly("wrong: 423 Nats-Pin-Id mismatch", "one: s.2#2 x1");

        stream.pass(11 * SECOND);
        stream.publish("s.3");
        assertThat(stream.taken()).containsExactly("other: s.3#3 x1");
        assertThat(stream.advisories).containsExactly("pinned g", "unpinned g timeout", "pinned g");
    }

    @Test
    void aPullMustNameItsGroup() {
        consumer(PriorityPolicy.OVERFLOW, 0);

        stream.pull("c", "none", asking(1, PriorityFields.NONE));
        stream.pull("c", "unknown", asking(1, new PriorityFields("x", 0, 0, 0, "", false)));

        assertThat(stream.taken())
                .containsExactly(
                        "none: 400 Bad Request - Priority Group missing",
                        "unknown: 400 Bad Request - Invalid Priority Group");
    }

    @Test
    void aPausedConsumerDeliversNothingButAcceptsAcks() {
        long until = LeaderHarness.EPOCH + stream.nowNanos + 10 * SECOND;
        stream.consumer(pull("c").build());
        stream.publish("s.1", "s.2");
        stream.pull("c", "inbox", 1);
        stream.settle();
        stream.consumer(pull("c").build().paused(until));
        stream.pull("c", "inbox", 1);
        stream.ack("c", AckKind.ACK, 1);
        stream.pass(9 * SECOND);
        assertThat(stream.taken()).containsExactly("inbox: s.1#1 x1");
        assertThat(stream.status("c").floorStreamSequence()).isEqualTo(1);

        stream.pass(2 * SECOND);

        assertThat(stream.taken()).containsExactly("inbox: s.2#2 x1");
        assertThat(stream.advisories).containsExactly("resumed");
    }

    private void consumer(PriorityPolicy policy, long timeoutNanos) {
        stream.consumer(pull("c")
                .prioritized(new Priority(policy, List.of("g"), timeoutNanos))
                .build());
    }

    private static PullSpec asking(int batch, PriorityFields claim) {
        return new PullSpec(batch, 0, false, 0, 0, claim, "");
    }
}
