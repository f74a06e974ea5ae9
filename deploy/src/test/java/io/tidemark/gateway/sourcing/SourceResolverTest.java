package io.tidemark.gateway.sourcing;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.RawClient;
import io.tidemark.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests streams that mirror or source a stream of another account. */
final class SourceResolverTest {
    private static final String EXTERNAL = "\"external\":{\"api\":\"%s\",\"deliver\":\"from.a\"}";

    @Test
    void aStreamIsCopiedIfTheOtherAccountExportsItsApi(@TempDir Path directory) throws IOException {
        try (RunningNode node = new RunningNode(directory)) {
            assertThat(node.reload(
                            "A { jetstream: enabled,",
                            "A { jetstream: enabled, exports: [{service: \"$JS.API.CONSUMER.CREATE.>\"}],"))
                    .isEmpty();
            assertThat(node.reload("B { users", """
                B {
                  jetstream: enabled
                  imports: [{service: {account: A, subject: "$JS.API.CONSUMER.CREATE.>"}, to: "JS.A.CONSUMER.CREATE.>"}]
                  users\
                """)).isEmpty();
            try (RawClient owner = node.connect(RunningNode.WITH_STREAMS);
                    RawClient other = node.connect(RunningNode.WITHOUT)) {
                owner.request("$JS.API.STREAM.CREATE.O", "{\"name\":\"O\",\"subjects\":[\"o.>\"]}");
                assertThat(owner.request("o.1", "one")).contains("\"seq\":1");
                other.request("$JS.API.STREAM.CREATE.COPY", copying("COPY", "JS.A"));
                other.request("$JS.API.STREAM.CREATE.NONE", copying("NONE", "JS.C"));

                assertThat(shown(other, "COPY", "\"lag\":0,\"seq\":1")).contains("\"messages\":1");
                assertThat(shown(other, "NONE", "error")).contains("no account offers its API as \\\"JS.C\\\"");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "STREAM.INFO.O, ''",
        "CONSUMER.CREATE.P.>, ''",
        "CONSUMER.CREATE.O.*.o.1, ''",
        "CONSUMER.CREATE.O.*.o.1, o.2"
    })
    void anExportOfAnotherVerbStreamOrFilterGivesNoAccess(String exported, String filter, @TempDir Path directory)
            throws IOException {
        try (RunningNode node = new RunningNode(directory)) {
            assertThat(node.reload(
                            "A { jetstream: enabled,",
                            "A { jetstream: enabled, exports: [{service: \"$JS.API." + exported + "\"}],"))
                    .isEmpty();
            String imports = "imports: [{service: {account: A, subject: \"$JS.API.%1$s\"}, to: \"JS.A.%1$s\"}]"
                    .formatted(exported);
            assertThat(node.reload("B { users", "B { jetstream: enabled, " + imports + ", users"))
                    .isEmpty();
            try (RawClient owner = node.connect(RunningNode.WITH_STREAMS);
                    RawClient other = node.connect(RunningNode.WITHOUT)) {
                owner.request("$JS.API.STREAM.CREATE.O", "{\"name\":\"O\",\"subjects\":[\"o.>\"]}");
                owner.request("o.2", "secret");

                other.request(
                        "$JS.API.STREAM.CREATE.COPY",
                        copying("COPY", "JS.A").replace("\"O\",", "\"O\",\"filter_subject\":\"" + filter + "\","));

                assertThat(shown(other, "COPY", "error")).contains("no account offers its API", "\"messages\":0");
            }
        }
    }

    private static String copying(String name, String api) {
        return "{\"name\":\"" + name + "\",\"sources\":[{\"name\":\"O\"," + EXTERNAL.formatted(api) + "}]}";
    }

    /** Returns the stream's info once it contains the text. */
    private static String shown(RawClient client, String stream, String text) throws IOException {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        String info = "";
        while (!info.contains(text) && System.nanoTime() < deadline) {
            info = client.request("$JS.API.STREAM.INFO." + stream, "");
        }
        return info;
    }
}
