package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadTest {
    @TempDir
    Path directory;

    private RunningNode node;

    @BeforeEach
    void start() throws IOException {
        node = new RunningNode(directory);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aReloadedAccountStorageLimitIsEnforced() throws IOException {
        try (RawClient client = node.connect(RunningNode.WITH_STREAMS)) {
            client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s\"]}");
            assertThat(client.request("s", "x".repeat(900))).isEqualTo("{\"stream\":\"S\",\"seq\":1}");

            assertThat(node.reload("jetstream: enabled", "jetstream { max_file: 1000 }"))
                    .isEmpty();

            assertThat(client.request("s", "x".repeat(900))).contains("\"err_code\":10002");
            assertThat(client.request("s", "x")).isEqualTo("{\"stream\":\"S\",\"seq\":2}");
        }
    }

    @Test
    void usersAndLimitsChangeAndStreamsStay() throws IOException, InterruptedException {
        assertThat(node.reload("users: [{user: b, password: pw}]", "users: [{user: c, password: other}]"))
                .isEmpty();
        assertThat(node.reload("server_name: n1", "server_name: n1\nmax_payload: 1000"))
                .isEmpty();

        try (RawClient client = node.connect("{\"user\":\"c\",\"pass\":\"other\"}")) {
            assertThat(client.request("$SYS.REQ.USER.INFO", "")).contains("\"account\":\"B\"");
        }
        try (RawClient client = node.connect(RunningNode.WITH_STREAMS)) {
            assertThat(client.request("$JS.API.INFO", "")).contains("\"streams\":0");
        }
        assertThat(node.get("varz").body()).contains("\"max_payload\": 1000");
    }

    @Test
    void aChangeThatNeedsARestartIsReportedAndNothingIsApplied() throws IOException, InterruptedException {
        assertThat(node.reload("server_name: n1", "server_name: n2\nmax_payload: 1000"))
                .hasValue("config reload not supported for ServerName: old=n1, new=n2");

        assertThat(node.get("varz").body()).contains("\"max_payload\": 1048576");
    }

    @Test
    void aBrokenFileChangesNothing() throws IOException, InterruptedException {
        assertThat(node.reload("server_name: n1", "server_name: n1\nmax_payload: 1000\nfoo: 1")
                        .orElse(""))
                .endsWith("node.conf:3:1: unknown field \"foo\"");

        assertThat(node.get("varz").body()).contains("\"max_payload\": 1048576");
    }

    @Test
    void aLeafRemoteCountsAsUnchangedUntilItsEntryChanges() throws IOException {
        Path tls = Path.of("..", "client-gateway", "src", "test", "resources", "tls");
        String hub = "url: \"tls://u:secret@hub:7422\", tls { ca_file: \"%1$s/ca.pem\" }".formatted(tls);

        assertThat(Reload.changes(leafOf(hub), leafOf(hub))).containsExactly("authorization users", "accounts");
        for (String changed : List.of(
                hub.replace("secret", "other"),
                hub.replace("ca.pem", "server.pem"),
                hub + ", nkey: SUAHP2LAGFBQVW3T7Y3KLTPEHO34JKPXUNY25SYDF4ZEVBJAIR7U36P2PI")) {
            assertThat(Reload.changes(leafOf(hub), leafOf(changed))).contains("leafnode remotes = [[hub:7422]]");
        }
    }

    @Test
    void theTimeOfTheLastReloadIsShown() throws IOException, InterruptedException {
        Instant before = Instant.now();

        assertThat(node.reload("server_name: n1", "server_name: n1")).isEmpty();

        String shown = node.get("varz").body().replaceAll("(?s).*\"config_load_time\": \"([^\"]+).*", "$1");
        assertThat(Instant.parse(shown)).isAfterOrEqualTo(before);
    }

    @Test
    void endpointsShowTheReloadedAccounts() throws IOException, InterruptedException {
        assertThat(node.reload("B {", """
                C { jetstream: enabled, exports: [{service: help, accounts: [B]}] }
                B { imports: [{service: {account: C, subject: help}, to: ask}], mappings { old: new },""")).isEmpty();

        try (RawClient operator = node.connect(RunningNode.SYSTEM)) {
            assertThat(operator.request("$SYS.REQ.ACCOUNT.C.INFO", ""))
                    .contains(
                            "\"exports\":[{\"subject\":\"help\",\"type\":\"service\"", "\"approved_accounts\":[\"B\"]");
            assertThat(operator.request("$SYS.REQ.ACCOUNT.B.INFO", ""))
                    .contains(
                            "\"account\":\"C\",\"local_subject\":\"ask\"",
                            "\"old\":[{\"subject\":\"new\",\"weight\":100}]");
            assertThat(operator.request("$SYS.REQ.ACCOUNT.D.INFO", "")).contains("Account D does not exist");
        }
        assertThat(node.get("jsz?accounts=1").body()).contains("\"name\": \"C\"");
    }

    @Test
    void anAccountMayRequireMaxBytes() throws IOException {
        assertThat(node.reload("jetstream: enabled", "jetstream { max_bytes_required: true }"))
                .isEmpty();

        try (RawClient client = node.connect(RunningNode.WITH_STREAMS)) {
            assertThat(client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}"))
                    .contains("\"err_code\":10113");
        }
    }

    @Test
    void aUserIsToldItsPermissions() throws IOException {
        assertThat(node.reload("user: b,", "user: b, permissions { publish { deny: secret } },"))
                .isEmpty();

        try (RawClient client = node.connect(RunningNode.WITHOUT)) {
            assertThat(client.request("$SYS.REQ.USER.INFO", "")).contains("\"deny\":[\"secret\"]");
        }
    }

    private NodeConfig leafOf(String hub) throws IOException {
        Path file = Files.writeString(directory.resolve("leaf.conf"), "leafnodes { remotes: [ { " + hub + " } ] }\n");
        return NodeConfig.read(CommandLine.parse("-c", file.toString()), Map.of(), NodeConfig.Defaults.ORIGINAL);
    }
}
