package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages that take several Raft entries, on three nodes. */
class LargeMessagesTest {
    @Test
    void largeMessagesStayInOrderReachAMirrorAndSurviveTheLeader(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("node.conf"), "max_payload: 16MB");
        List<String> bodies = List.of(body(1, 9 << 20), "small", body(2, (1 << 20) + 1), body(3, 3 << 20));
        try (Nodes nodes = new Nodes(directory)) {
            List<Node> cluster = new ArrayList<>(nodes.startCluster("-c", file.toString()));
            String leader;
            try (Client client = new Client(cluster.get(1))) {
                client.api("STREAM.CREATE.BIG", "{'name':'BIG','num_replicas':3,'allow_direct':true}");
                client.api(
                        "STREAM.CREATE.COPY",
                        "{'name':'COPY','num_replicas':3,'allow_direct':true,'mirror':{'name':'BIG'}}");

                bodies.subList(0, 3).forEach(body -> client.publish("BIG", body));
                assertThat(client.request("BIG", bodies.get(3))).contains("\"seq\":4");

                leader = client.json("STREAM.INFO.BIG", "").object("cluster").text("leader");
            }
            nodes.kill(cluster.remove("abc".indexOf(leader)));

            try (Client client = new Client(cluster.get(0))) {
                for (String stream : List.of("BIG", "COPY")) {
                    Nodes.ask(client, "$JS.API.STREAM.INFO." + stream, "", info -> info.contains("\"messages\":4,"));
                    for (int i = 0; i < bodies.size(); i++) {
                        String data = client.json("STREAM.MSG.GET." + stream, "{'seq':" + (i + 1) + "}")
                                .object("message")
                                .text("data");
                        assertThat(Arrays.mismatch(
                                        Base64.getDecoder().decode(data),
                                        bodies.get(i).getBytes(StandardCharsets.US_ASCII)))
                                .as("first wrong byte of message %d in %s", i + 1, stream)
                                .isEqualTo(-1);
                    }
                }
            }
        }
    }

    private static String body(long seed, int size) {
        return new SplittableRandom(seed)
                .ints(size, 'a', 'z')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
