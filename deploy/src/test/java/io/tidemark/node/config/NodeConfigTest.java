package io.tidemark.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.session.link.LeafRemote.Hub;
import io.tidemark.node.config.syntax.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigTest {
    /** The JWT of an operator whose private key was discarded. */
    private static final String OPERATOR =
            "eyJ0eXAiOiJKV1QiLCJhbGciOiJlZDI1NTE5LW5rZXkifQ.eyJqdGkiOiJYIiwiaWF0IjoxNzk3NjE3MDIwLCJpc"
                    + "3MiOiJPQUczR1haVlhaQURPSDNDQ0JYSFQ0QzdOQk5WTlVVMlhPSUJSRU9TRloyNzNXTERHNzdTMjNXSiIsIm5hb"
                    + "WUiOiJvcCIsInN1YiI6Ik9BRzNHWFpWWFpBRE9IM0NDQlhIVDRDN05CTlZOVVUyWE9JQlJFT1NGWjI3M1dMREc3N"
                    + "1MyM1dKIiwibmF0cyI6eyJ0eXBlIjoib3BlcmF0b3IiLCJ2ZXJzaW9uIjoyfX0.61FFtmhAMFqbIzyMdj1DNOavg"
                    + "XtjRQlF78aOSvV6N4LyJmXq8Od-2RTC2hVEl7xQU_fHBB2J3zwMWHP6l6PaDw";

    @TempDir
    Path directory;

    private NodeConfig read(String text, String... flags) throws IOException {
        return read(Map.of(), text, flags);
    }

    private NodeConfig read(Map<String, String> environment, String text, String... flags) throws IOException {
        Path file = Files.writeString(directory.resolve("t.conf"), text);
        String[] all = new String[flags.length + 2];
        all[0] = "-c";
        all[1] = file.toString();
        System.arraycopy(flags, 0, all, 2, flags.length);
        return NodeConfig.read(CommandLine.parse(all), environment, NodeConfig.Defaults.ORIGINAL);
    }

    @Test
    void maxPayloadInAClusterMustFitItsRoutes() throws IOException {
        String large = "max_payload: 100MB, max_pending: 200MB\n";

        assertThat(read(large).limits().maxPayload()).isEqualTo(100 << 20);
        assertThatThrownBy(() -> read(large + "cluster { name: c, listen: \"127.0.0.1:-1\" }"))
                .hasMessageContaining("max_payload (104857600) is more than the links between a cluster's nodes carry");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "leafnodes\n{\n port: 7422\n}",
                "leafnodes {\n port:\n 7422\n tls_is_off = 1\n no_advertise\n = $tls_is_off }",
                "leafnodes { port: 7422, min_version: 2.8.0, isolate_leafnode_interest: true }",
                "leafnodes { port: 7422 }, no_sublist_cache: true, max_subscription_tokens: 16, no_sys_acc: false",
                "leafnodes { port: 7422 }, authorization { default_permission: { publish: a }, users: [{user: a, password: p}] }",
                "leafnodes { port: 7422 }, cluster { name: c, port: 6222, routes: [\"nats-route://token@127.0.0.1:6222\"] }"
            })
    void takesWhatNatsServerTakes(String text) throws IOException {
        assertThat(read(text).leafNodes())
                .extracting(NodeConfig.LeafNodes::listen)
                .isEqualTo(new NodeConfig.Listen("0.0.0.0", 7422));
    }

    @Test
    void onlyTheNoAuthUserMayHaveAnEmptyPassword() throws IOException {
        String guest = "accounts { A { users: [{ user: guest, password: \"\" }, { user: other, password: p }] } }\n";

        assertThat(read(guest + "no_auth_user: guest").authorization().noAuthUser())
                .isEqualTo("guest");
        assertThatThrownBy(() -> read(guest + "no_auth_user: other")).hasMessageContaining("password is empty");
        assertThatThrownBy(() -> read(guest)).hasMessageContaining("password is empty");
    }

    @Test
    void aVariableMayBeCalledRoot() throws IOException {
        NodeConfig config = read("root: \"/no-such-directory\"\njetstream { store_dir: $root }");

        assertThat(config.jetStream().storeDirectory()).isEqualTo(Path.of("/no-such-directory/jetstream"));
    }

    @Test
    void aNewKeyThatTakesItsValueFromAVariableOfItsNameIsAKey() throws IOException {
        NodeConfig config = read(
                "default_max_consumers: 5, jetstream { limits { default_max_consumers: $default_max_consumers } }");

        assertThat(config.jetStream().defaultMaxConsumers()).isEqualTo(5);
    }

    @Test
    void theDefaultsMatchNatsServer() {
        NodeConfig config = NodeConfig.read(CommandLine.parse(), Map.of(), NodeConfig.Defaults.ORIGINAL);

        assertThat(config.client()).isEqualTo(new NodeConfig.Listen("0.0.0.0", 4222));
        assertThat(config.jetStream().enabled()).isFalse();
        assertThat(config.cluster()).isNull();
        assertThat(config.monitor()).isNull();
    }

    @Test
    void tidemarkEnablesJetStreamByDefault() {
        NodeConfig config = NodeConfig.read(CommandLine.parse(), Map.of(), NodeConfig.Defaults.STORE);

        assertThat(config.jetStream().enabled()).isTrue();
        assertThat(config.jetStream().storeDirectory()).isEqualTo(Path.of("tidemark-data/jetstream"));
    }

    @Test
    void readsABlockInEachOfItsSpellings() throws IOException {
        NodeConfig config = read("""
            # a comment
            listen: 127.0.0.1:-1
            jetstream { store_dir: "/data", max_mem = 1G, max_file: 10GB } // another
            max_payload 64KB; ping_interval = "30s", debug: yes
            authorization {
              users = [
                {user: a, password: b, permissions: {publish: ["x.>", y], subscribe: {deny: z}}}
                {user: c, password: d}
              ]
            }
            """);

        assertThat(config.client()).isEqualTo(new NodeConfig.Listen("127.0.0.1", -1));
        assertThat(config.jetStream().enabled()).isTrue();
        assertThat(config.jetStream().storeDirectory()).isEqualTo(Path.of("/data/jetstream"));
        assertThat(config.jetStream().maxMemory()).isEqualTo(1_000_000_000L);
        assertThat(config.jetStream().maxFile()).isEqualTo(10L << 30);
        assertThat(config.warnings()).isEmpty();
        assertThat(config.limits().maxPayload()).isEqualTo(64 << 10);
        assertThat(config.limits().pingInterval()).isEqualTo(Duration.ofSeconds(30));
        assertThat(config.logging().debug()).isTrue();
        assertThat(config.authorization().users())
                .extracting(NodeConfig.User::name)
                .containsExactly("a", "c");
        NodeConfig.Permissions permissions =
                Objects.requireNonNull(config.authorization().users().get(0).permissions());
        assertThat(permissions.publish()).isEqualTo(new NodeConfig.SubjectPermission(List.of("x.>", "y"), List.of()));
    }

    @Test
    void aJsonDocumentIsAConfiguration() throws IOException {
        assertThat(read("{\"port\": 4333, \"jetstream\": \"enabled\"}").client().port())
                .isEqualTo(4333);
    }

    @Test
    void theConfigurationOfTheJavaScriptTestsIsAccepted() throws IOException {
        NodeConfig config = read("""
            host: 127.0.0.1
            port: -1
            http: "127.0.0.1:-1"
            leafnodes {
              listen: "127.0.0.1:-1"
            }
            server_tags [
              id:ABCDEF
            ]
            cluster {
              name: C
              listen: "127.0.0.1:-1"
              routes [
                nats://127.0.0.1:6333
              ]
            }
            """);

        NodeConfig.Cluster cluster = Objects.requireNonNull(config.cluster());
        assertThat(cluster.routes()).containsExactly("127.0.0.1:6333");
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void variablesComeFromTheFileOrTheEnvironment() throws IOException {
        NodeConfig config = read(Map.of("OUTSIDE", "9"), "PORT = 4444\nport = $PORT\nping_max = $OUTSIDE\n");

        assertThat(config.client().port()).isEqualTo(4444);
        assertThat(config.limits().pingMax()).isEqualTo(9);
    }

    @Test
    void anIncludedFileMergesAtItsPlace() throws IOException {
        Files.writeString(directory.resolve("more.conf"), "port: 4555\n");

        assertThat(read("port: 1\ninclude \"more.conf\"\n").client().port()).isEqualTo(4555);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        foo: 1                       | t.conf:1:0: unknown field "foo"
        port: "1"                    | t.conf:1:0: interface conversion: interface {} is string, not int64
        max_sub_tokens: 300          | t.conf:1:0: max_sub_tokens value is too big
        tls { }                      | missing 'cert_file' in TLS configuration
        jetstream { domain: "a.b" }  | invalid domain name: may not contain ., * or >
        server_name: "a b"           | server name cannot contain spaces
        cluster{name: x}             | unknown field "cluster{name"
        x: $Y                        | variable reference for 'Y' on line 1 can not be found
        max_payload: 1.5MB           | Parse error on line 1
        jetstream: 5                 | Expected map, bool or string to define JetStream, got int64
        max_payload: 4GB             | t.conf:1:0: max_payload value is too big
        ocsp: true | field "ocsp" is not supported yet
        websocket { port: 1 }        | websocket requires TLS configuration
        authorization { users: [{user: a, password: b, permissions: {publish: "a..b"}}] } | subject "a..b" is not a valid subject
        authorization { users: [{nkey: UABC}] } | Not a valid public nkey for a user
        lame_duck_duration: "10s"    | invalid lame_duck_duration of 10s, minimum is 30 seconds
        leafnodes { port: 1, authorization { user: a, password: b, users: [{user: c, password: d}] } } | t.conf:1:21: can not have a single user/pass and a users array
        leafnodes { port: 1, authorization { users: [{user: a, password: b}, {user: a, password: c}] } } | duplicate user "a" detected in leafnode authorization
        leafnodes { port: 1, authorization { users: [{user: a, password: b, account: X}] } } | cannot find local account "X" specified in leafnode authorization
        leafnodes { port: 1, authorization { user: a, password: b, account: X } } | cannot find local account "X" specified in leafnode authorization
        leafnodes { remotes: [{url: "hub", nkey: SUAHP2LAGFBQVW3T7Y3KLTPEHO34JKPXUNY25SYDF4ZEVBJAIR7U36P2PI, creds: "x"}] } | Remote leafnode can not have both creds and nkey defined
        leafnodes { port: 1, authorization { account: X } } | cannot find local account "X" specified in leafnode authorization
        """)
    void anErrorIsReportedWithItsPosition(String text, String message) {
        assertThatThrownBy(() -> read(text + "\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void zeroMeansTheDefault() throws IOException {
        NodeConfig.Limits limits =
                read("max_payload: 0, max_pending: 0, max_control_line: 0, ping_interval: 0, ping_max: 0,"
                                + " write_deadline: 0")
                        .limits();

        assertThat(limits).isEqualTo(read("port: 1").limits());
    }

    @Test
    void anUnlimitedMaxPayloadIsCappedByMaxPending() throws IOException {
        assertThat(read("max_payload: -1").limits().maxPayload()).isEqualTo(64 << 20);
    }

    @Test
    void usersWithoutPermissionsHaveThoseOfTheirAccount() throws IOException {
        List<NodeConfig.User> users = read("""
            accounts {
              A { default_permissions { publish: x }, users: [{user: a, password: p}] }
              B { users: [{user: b, password: p}] }
            }
            authorization { default_permissions { publish: y }, users: [{user: g, password: p}] }
            """).authorization().users();

        assertThat(users)
                .extracting(user -> {
                    NodeConfig.Permissions permissions = user.permissions();
                    return user.name() + " " + (permissions == null ? "all" : permissions.publish());
                })
                .containsExactlyInAnyOrder(
                        "a SubjectPermission[allow=[x], deny=[]]", "b all", "g SubjectPermission[allow=[y], deny=[]]");
    }

    @Test
    void anUnsupportedKeyMayBeSetToFalse() throws IOException {
        assertThat(read("ocsp: false\nmqtt: off\n").warnings()).isEmpty();
    }

    @Test
    void theDefaultAccountIsOpenIfOnlyTheSystemAccountHasUsers() throws IOException {
        String system = "accounts { $SYS { users: [{user: s, password: p}] } }\n";

        assertThat(read(system).authorization().isDefaultAccountOpen()).isTrue();
        assertThat(read(system).authorization().jetStreamAccounts())
                .extracting(NodeConfig.Account::name)
                .containsExactly("$G");
        assertThat(read(system + "authorization { timeout: 3 }").authorization().isDefaultAccountOpen())
                .isFalse();
        assertThat(read(system, "--auth", "t").authorization().isDefaultAccountOpen())
                .isFalse();
        assertThat(read("accounts { $SYS { users: [{user: s, password: p}] }, A {} }")
                        .authorization()
                        .isDefaultAccountOpen())
                .isFalse();
    }

    @Test
    void allErrorsAreReportedTogether() {
        assertThatThrownBy(() -> read("foo: 1\nbar: 2\n"))
                .hasMessageContaining("t.conf:1:0: unknown field \"foo\"")
                .hasMessageContaining("t.conf:2:1: unknown field \"bar\"");
    }

    @Test
    void theDigestDependsOnlyOnTheValues() throws IOException {
        assertThat(read("port = 4333").files().digest())
                .isEqualTo(read("# layout\nport:   4333\n").files().digest())
                .isEqualTo("sha256:" + sha256("{\"port\":4333}\n"));
    }

    /** The expected digests are those printed by {@code nats-server -t}. */
    @Test
    void theDigestMatchesNatsServer() throws IOException {
        assertThat(read("port: 4333\nauthorization { timeout: 2.0 }\n").files().digest())
                .isEqualTo("sha256:512455a845a67d81256189f9989ee57e6abfb61188ea9a6a3257fa91ba495168");
        assertThat(read("port: 4333\nauthorization { timeout: 0.5 }\n").files().digest())
                .isEqualTo("sha256:d83233d724ac4abf35ed428691dfae165fe8da3686c1e62683367ffec5e1ff6d");
        assertThat(read("port: 4333\nserver_tags: [\"x\\x08y\", \"b\"]\n")
                        .files()
                        .digest())
                .isEqualTo("sha256:b78924197ce9cde3c5e4e4ffc928b610e261ebdd33e953a3542a982da83ceb58");
        assertThat(read("port: 4333\nserver_tags: [\"x\\x0cy\", \"b\"]\n")
                        .files()
                        .digest())
                .isEqualTo("sha256:cd000e1a2c9a91ad5aaefdbe7755c4e6f0add1fe662b2a8d145df054d9d3b54b");
        assertThat(read("port: 4333\nserver_name: \"a\u2028b\"\n").files().digest())
                .isEqualTo("sha256:61c03d2ef4254f6c074864500be0bbce6d60c230b9e693e43ecee16d9855474a");
    }

    @Test
    void flagsOverrideTheFile() throws IOException {
        NodeConfig config = read(
                "port: 1\n", "-p", "-1", "--addr=127.0.0.1", "-js", "-sd", "/x", "-D", "--user", "u", "--pass", "p");

        assertThat(config.client()).isEqualTo(new NodeConfig.Listen("127.0.0.1", -1));
        assertThat(config.jetStream().enabled()).isTrue();
        assertThat(config.jetStream().storeDirectory()).isEqualTo(Path.of("/x/jetstream"));
        assertThat(config.authorization().users()).hasSize(1);
    }

    @Test
    void aClusterNeedsNames() {
        assertThatThrownBy(() -> NodeConfig.read(
                        CommandLine.parse("-js", "--cluster", "nats://127.0.0.1:6222"),
                        Map.of(),
                        NodeConfig.Defaults.ORIGINAL))
                .hasMessage("jetstream cluster requires `server_name` to be set");
        assertThatThrownBy(() -> NodeConfig.read(
                        CommandLine.parse("--routes", "nats://h:1"), Map.of(), NodeConfig.Defaults.ORIGINAL))
                .hasMessage("solicited routes require cluster capabilities, e.g. --cluster");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-x", "--nothing"})
    void anUnknownFlagIsReportedWithOneDash(String flag) {
        assertThatThrownBy(() -> CommandLine.parse(flag))
                .hasMessage("flag provided but not defined: -" + flag.replaceFirst("^--?", ""));
    }

    @Test
    void aFlagWithoutItsValueIsReported() {
        assertThatThrownBy(() -> CommandLine.parse("-p")).hasMessage("flag needs an argument: -p");
        assertThatThrownBy(() -> CommandLine.parse("-p", "x"))
                .hasMessage("invalid value \"x\" for flag -p: parse error");
    }

    private static String sha256(String text) {
        try {
            return java.util.HexFormat.of()
                    .formatHex(java.security.MessageDigest.getInstance("SHA-256")
                            .digest(text.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
        } catch (java.security.NoSuchAlgorithmException impossible) {
            throw new AssertionError(impossible);
        }
    }

    @Test
    void webSocketClientsMayHaveTheirOwnUser() throws IOException {
        NodeConfig.WebSocket webSocket = Objects.requireNonNull(
                read("websocket { port: 8080, no_tls: true, authorization { user: page, password: pw } }")
                        .webSocket());

        assertThat(webSocket.users()).isEqualTo(new NodeConfig.ListenerUsers("page", "pw", "", ""));
        assertThat(webSocket.users().overridesDefaults()).isTrue();
        assertThat(webSocket.users().toString()).doesNotContain("pw");
        assertThatThrownBy(() -> read("""
            authorization { users: [ { user: a, password: b } ] }
            websocket { port: 8080, no_tls: true, authorization { user: page, password: pw } }
            """)).hasMessageContaining("not compatible with presence of users/nkeys");
    }

    @Test
    void anAuthCalloutCanBeConfigured() throws IOException {
        String issuer = "ACLUYUNIB5EWYXJOEEZ4SEJQHFQDK6SW5HXEXMLJQMKFM6LQMJDQHTSF";

        assertThat(read("authorization { auth_callout { issuer: " + issuer + ", users: [ auth ] } }")
                        .authorization()
                        .callout())
                .isEqualTo(new Callout("$G", issuer, Set.of("auth"), "", List.of()));
        assertThatThrownBy(() -> read("authorization { auth_callout { users: [ auth ] } }"))
                .hasMessageContaining("require an issuer");
        assertThatThrownBy(() -> read("authorization { auth_callout { issuer: " + issuer + " } }"))
                .hasMessageContaining("require authorized users");
        assertThatThrownBy(() -> read("authorization { auth_callout { issuer: ABC, users: [ auth ] } }"))
                .hasMessageContaining("valid public account nkey");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        accounts { A { users: [{user: a, password: b}] } }            | operators do not allow Accounts to be configured directly
        authorization { users: [{user: a, password: b}] }             | operators do not allow users to be configured directly
        authorization { auth_callout { issuer: ACLUYUNIB5EWYXJOEEZ4SEJQHFQDK6SW5HXEXMLJQMKFM6LQMJDQHTSF, users: [a] } } | operators do not allow authorization callouts to be configured directly
        leafnodes { port: 1, authorization { users: [{user: a, password: b}] } } | operator mode does not allow specifying users in leafnode config
        """)
    void operatorModeRejectsOtherAuthenticationSettings(String text, String message) {
        assertThatThrownBy(() -> read("operator: " + OPERATOR + "\nresolver: MEMORY\n" + text + "\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessage(message);
    }

    @Test
    void accountTokenPositionRestrictsEachImporterToItsOwnSubjects() throws IOException {
        String accounts = """
            accounts {
              SHOP { exports: [ { service: "orders.*.new", account_token_position: 2 } ] }
              BILLING { imports: [ { service: { account: SHOP, subject: "orders.%s.new" } } ] }
            }
            """;

        assertThat(read(accounts.formatted("BILLING")).authorization().imports().imports())
                .hasSize(1);
        assertThatThrownBy(() -> read(accounts.formatted("SHOP"))).hasMessageContaining("not authorized");
        assertThatThrownBy(() -> read(accounts.replace("position: 2", "position: 1")))
                .hasMessageContaining("account_token_position");
    }

    @Test
    void aNodeMayBeTheLeafOfAHub() throws IOException {
        NodeConfig.LeafNodes leafNodes = Objects.requireNonNull(read("""
            accounts { A { users: [ { user: a, password: b } ] } }
            leafnodes {
              remotes: [
                { urls: [ "nats-leaf://u:secret@hub", "tls://10.0.0.1:7000", "nats-leaf://to%40ken@hub" ], account: A }
              ]
            }
            """).leafNodes());

        assertThat(leafNodes.listen()).isNull();
        assertThat(leafNodes.remotes().get(0).hubs())
                .containsExactly(
                        new Hub("hub", 7422, false, "u", "secret", ""),
                        new Hub("10.0.0.1", 7000, true, "", "", ""),
                        new Hub("hub", 7422, false, "to@ken", "", ""));
        assertThat(leafNodes.toString()).doesNotContain("secret");
        assertThatThrownBy(() -> read("leafnodes { remotes: [ { url: \"nats-leaf://hub\", account: B } ] }"))
                .hasMessageContaining("cannot find local account \"B\" specified in leafnode remote");
        assertThatThrownBy(() -> read("leafnodes { remotes: [ { urls: ['ws://hub', 'tls://hub'] } ] }"))
                .hasMessageContaining("can't mix WebSocket URLs");
    }

    @Test
    void aNoAuthUserMustBeOneOfTheUsers() {
        assertThatThrownBy(() -> read("authorization { users: [{user: a, password: b}] }\nno_auth_user: c"))
                .hasMessageContaining("no_auth_user: \"c\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster { name: c }",
                "cluster { name: c, port: 6222 }, leafnodes { remotes: [{ url: hub }] }",
                "cluster { name: c, routes: [other] }, leafnodes { remotes: [{ url: hub }] }"
            })
    void aNodeThatMayFormAClusterKeepsItsRoutePort(String text) throws IOException {
        assertThat(Objects.requireNonNull(read(text).cluster()).listen().port()).isEqualTo(6222);
    }

    @Test
    void anInvalidValueOfALeafKeyThatReleasesIgnoredIsAWarning() throws IOException {
        assertThat(read("leafnodes { port: 1, compression: gzip }").warnings())
                .singleElement()
                .asString()
                .contains("unsupported compression mode \"gzip\"");
    }
}
