package io.tidemark.node;

import io.tidemark.gateway.json.JsonBody;
import io.tidemark.gateway.json.api.StreamConfigJson;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfigRequest;
import io.tidemark.stream.model.config.ConsumerConfigRules;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.ServerLimits;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfigRequest;
import io.tidemark.stream.model.config.StreamConfigRules;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stream assignments as the meta group would create them: stream 7 is named N7, belongs to account A, and is placed on
 * n1 and as many further nodes as its replica count needs.
 */
public final class Assignments {
    public static final ServerLimits CLUSTER = new ServerLimits(0, 0, 0, "C", ServerLimits.AccountLimits.NONE);

    private Assignments() {}

    public static PeerId peer(int node) {
        return new PeerId("n" + node, "00000001");
    }

    public static StreamAssignment stream(int number, int replicas) {
        String json = "{\"name\":\"N%d\",\"num_replicas\":%d}".formatted(number, replicas);
        StreamConfigRequest request = ((Checked.Accepted<StreamConfigRequest>)
                        StreamConfigJson.read(JsonBody.strict(Bytes.utf8(json))))
                .config();
        StreamConfig config =
                ((Checked.Accepted<StreamConfig>) StreamConfigRules.completeNew(request, CLUSTER)).config();
        List<PeerId> peers =
                IntStream.rangeClosed(1, replicas).mapToObj(Assignments::peer).toList();
        return new StreamAssignment(
                new StreamId("id" + number),
                number,
                new GroupId(new UUID(0, number)),
                Replicas.bootstrap(peers, 1),
                "A",
                config,
                1,
                1,
                DesiredConsumers.NONE,
                List.of());
    }

    /** A copy of the stream whose only consumer has that name. */
    public static StreamAssignment with(StreamAssignment stream, String consumer) {
        ConsumerConfig config = ((Checked.Accepted<ConsumerConfig>) ConsumerConfigRules.complete(
                        new ConsumerConfigRequest(ConsumerConfigRequest.EMPTY, "", "", false, false, false)
                                .named(consumer),
                        stream.config(),
                        CLUSTER,
                        consumer))
                .config();
        return stream.with(DesiredConsumers.NONE.with(new DesiredConsumer("id-" + consumer, config, 1, 2)), 2);
    }

    public static MetaImage image(StreamAssignment... streams) {
        return new MetaImage(
                1,
                "",
                0,
                99,
                Map.of(),
                Stream.of(streams).collect(Collectors.toMap(StreamAssignment::number, stream -> stream)),
                Map.of());
    }
}
