package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tamper-evident streams, checked with the command {@code verify}. */
class HashChainTest {
    private static final String CHAINED = "'metadata':{'tidemark.chain':'sha256'}";

    @TempDir
    Path directory;

    private Nodes nodes;
    private Node node;
    private Client client;

    @BeforeEach
    void start() {
        nodes = new Nodes(directory);
        connect();
        Nodes.ask(
                client,
                "$JS.API.STREAM.CREATE.LOG",
                config(",'allow_atomic':true").replace('\'', '"'),
                answer -> answer.contains("\"config\""));
    }

    private void connect() {
        node = nodes.start("a");
        client = new Client(node);
    }

    @AfterEach
    void stop() {
        client.close();
        nodes.close();
    }

    @Test
    void theChainContinuesAcrossBatchesAPurgeAndARestartAndHoldsInAMirrorAndABackup() {
        client.api("STREAM.CREATE.COPY", "{'name':'COPY','mirror':{'name':'LOG'}}");
        IntStream.range(0, 2500).forEach(i -> client.publish("LOG.a", "entry " + i));
        publish("Nats-Batch-Id: b\r\nNats-Batch-Sequence: 1");
        publish("Nats-Batch-Id: b\r\nNats-Batch-Sequence: 2\r\nNats-Batch-Commit: 1");
        publish("Tidemark-Hash: forged\r\nNats-Expected-Stream: LOG\r\nLatin: \u00e9");
        client.request("LOG.b", "");
        String noted = head();
        assertThat(verify("--stream", "LOG", "--head", noted))
                .isEqualTo("0: 2504 messages match their hashes; the head is " + noted);
        Nodes.ask(client, "$JS.API.STREAM.INFO.COPY", "", info -> info.contains("\"messages\":2504,"));
        assertThat(verify("--stream", "COPY", "--head", noted)).startsWith("0: 2504 messages");

        client.api("STREAM.PURGE.LOG", "");
        nodes.stop(node);
        connect();
        Nodes.ask(client, "LOG.c", "after", ack -> ack.contains("\"seq\":2505"));
        assertThat(verify("--stream", "LOG", "--head", noted)).startsWith("0: 1 messages");
        assertThat(verify("--stream", "LOG", "--head", "2505:" + "f".repeat(64)))
                .startsWith("2: BROKEN at sequence 2505");
        assertThat(verify("--stream", "LOG", "--head", "7:" + "f".repeat(64)))
                .startsWith("3: ")
                .contains("NOT COMPARED");

        String last = head();
        nodes.stop(node);
        String backup = directory.resolve("backup").toString();
        assertThat(run("backup", "--store_dir", directory.resolve("a").toString(), "--stream", "LOG", backup))
                .startsWith("0: ");
        assertThat(run("verify", backup, "--head", noted))
                .isEqualTo("0: 1 messages match their hashes; the head is " + last);
    }

    @Test
    void messagesLeaveOnlyFromTheFront() {
        IntStream.range(0, 4).forEach(i -> client.request("LOG." + i, "x"));

        assertThat(client.api("STREAM.MSG.DELETE.LOG", "{'seq':2}")).contains("only the oldest message");
        assertThat(client.api("STREAM.PURGE.LOG", "{'filter':'LOG.2'}")).contains("can not be purged by subject");
        assertThat(client.api("STREAM.MSG.DELETE.LOG", "{'seq':1}")).contains("\"success\":true");
        assertThat(client.api("STREAM.PURGE.LOG", "{'keep':2}")).contains("\"purged\":1");

        assertThat(verify("--stream", "LOG")).startsWith("0: 2 messages");
    }

    @Test
    void noUpdateEndsTheChainOrAllowsOtherRemovals() {
        for (String setting : List.of(
                "'retention':'interest'",
                "'allow_rollup_hdrs':true",
                "'allow_msg_ttl':true",
                "'max_msgs_per_subject':1",
                "'max_msgs_per_subject':1,'discard':'new','discard_new_per_subject':true")) {
            assertThat(client.api("STREAM.UPDATE.LOG", config("," + setting)))
                    .contains("tidemark.chain can not be combined");
        }
        assertThat(client.api("STREAM.UPDATE.LOG", "{'name':'LOG','subjects':['LOG.>']}"))
                .contains("can not be added or removed");
        assertThat(client.api("STREAM.CREATE.X", "{'name':'X','metadata':{'tidemark.chain':'md5'}}"))
                .contains("must be");

        String forged =
                "{'name':'LOG','subjects':['LOG.>'],'metadata':{'tidemark.chain':'sha256','tidemark.chain.head':'9:"
                        + "f".repeat(64) + "'}}";
        assertThat(client.api("STREAM.UPDATE.LOG", forged)).doesNotContain("\"error\"");
        assertThat(head()).isEqualTo("0:" + "0".repeat(64));
    }

    private static String config(String more) {
        return "{'name':'LOG','subjects':['LOG.>']," + CHAINED + more + "}";
    }

    @Test
    void aSourceStopsAtASubjectThatTheChainCannotCover() {
        client.api("STREAM.CREATE.IN", "{'name':'IN','subjects':['IN.>']}");
        client.request("IN.a", "");
        client.request("IN.\u00e4", "");

        client.api("STREAM.UPDATE.LOG", config(",'sources':[{'name':'IN'}]"));

        Nodes.ask(
                client,
                "$JS.API.STREAM.INFO.LOG",
                "",
                info -> info.contains("only subjects in UTF-8") || info.contains("\"messages\":2,"));
        assertThat(verify("--stream", "LOG")).startsWith("0: 1 messages");
    }

    @Test
    void neitherAnInvalidSubjectNorConsumerLimitsMakeVerifyFail() {
        client.api("STREAM.UPDATE.LOG", config(",'consumer_limits':{'inactive_threshold':30000000000}"));
        assertThat(client.request("LOG.\u00e4", "")).contains("only subjects in UTF-8");
        client.request("LOG.\u00c3\u00a4", "");
        client.request("LOG.a", "");

        assertThat(verify("--stream", "LOG")).startsWith("0: 2 messages");
    }

    @Test
    void aFullStreamCountsTheHashesOfANewMessage() {
        client.api("STREAM.UPDATE.LOG", config(",'discard':'new','max_bytes':400"));

        assertThat(client.request("LOG.a", "")).contains("\"seq\":1");
        assertThat(client.request("LOG.a", "")).contains("maximum bytes exceeded");
    }

    private void publish(String headers) {
        String block = "NATS/1.0\r\n" + headers + "\r\n\r\n";
        client.send("HPUB LOG.h " + block.length() + " " + (block.length() + 1) + "\r\n" + block + "x\r\n");
    }

    private String head() {
        return client.json("STREAM.INFO.LOG", "")
                .object("config")
                .object("metadata")
                .text("tidemark.chain.head");
    }

    private String verify(String... flags) {
        return run(Stream.concat(Stream.of("verify", "--server", "127.0.0.1:" + node.clientPort()), Stream.of(flags))
                .toArray(String[]::new));
    }

    /** The exit status and the output. */
    private static String run(String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        return Main.run(arguments, out, out) + ": "
                + bytes.toString(StandardCharsets.UTF_8).strip();
    }
}
