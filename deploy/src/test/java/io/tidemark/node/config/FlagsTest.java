package io.tidemark.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.node.config.syntax.ConfigException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The effect of each command-line flag. */
class FlagsTest {
    /** Flags that don't set configuration values; {@code MainTest} and {@code ProgramTest} cover them. */
    private static final Set<String> COMMANDS = Set.of("c", "t", "sl", "v", "h", "help_tls");

    private static final Map<String, Function<NodeConfig, Object>> EFFECTS = effects();

    private static Map<String, Function<NodeConfig, Object>> effects() {
        Map<String, Function<NodeConfig, Object>> effects = new LinkedHashMap<>();
        effects.put("-a h -> h:4222", NodeConfig::client);
        effects.put("-p 0 -> 0.0.0.0:4222", NodeConfig::client);
        effects.put("-n n1 -> n1", NodeConfig::serverName);
        effects.put("-P pid -> pid", config -> config.files().pid());
        effects.put("-m 8222 -> 0.0.0.0:8222", NodeConfig::monitor);
        effects.put(
                "-ms 8222 --tls --tlscert c --tlskey k -> true",
                config -> config.encryption().monitor());
        effects.put("--client_advertise h:1 -> h:1", NodeConfig::clientAdvertise);
        effects.put("--ports_file_dir d -> d", config -> config.files().portsDirectory());
        effects.put("-l log -> log", config -> config.logging().file());
        effects.put(
                "--log_size_limit 5000000000 -> 5000000000",
                config -> config.logging().rotation().sizeLimitBytes());
        effects.put("-s -> unix:///dev/log", FlagsTest::syslog);
        effects.put("-s -r udp://h:514 -> udp://h:514", FlagsTest::syslog);
        effects.put(
                "-s -r udp://h:514 -l log -> true", config -> config.logging().syslog() == null);
        effects.put("-T=false -> false", config -> config.logging().time());
        effects.put("--logtime_utc -> true", config -> config.logging().utc());
        effects.put("-D -> true", config -> config.logging().debug());
        effects.put("-V -> true", config -> config.logging().trace());
        effects.put("-VV -> true", config -> config.logging().trace());
        effects.put("-DV -> truetrue", FlagsTest::loud);
        effects.put("-DVV -> truetrue", FlagsTest::loud);
        effects.put("-js -> true", config -> config.jetStream().enabled());
        effects.put("-sd d -> d/jetstream", config -> config.jetStream().storeDirectory());
        effects.put("--user u --pass p -> up", config -> {
            NodeConfig.User user = config.authorization().users().get(0);
            return user.name() + user.password();
        });
        effects.put("--auth t -> t", config -> config.authorization().token());
        effects.put(
                "--tlsverify --tlscert c --tlskey k --tlscacert a -> true",
                config -> Objects.requireNonNull(config.encryption().tls()).verify());
        effects.put("--cluster nats://h:1 -> h:1", config -> cluster(config).listen());
        effects.put(
                "--cluster nats://h:1 --routes nats://a:2,b -> [a:2, b:6222]",
                config -> cluster(config).routes());
        effects.put(
                "--cluster nats://h:1 --cluster_name c -> c",
                config -> cluster(config).name());
        effects.put(
                "--cluster nats://h:1 --cluster_advertise a:2 -> a:2",
                config -> cluster(config).advertise());
        effects.put(
                "--cluster nats://h:1 --no_advertise -> false",
                config -> cluster(config).advertiseClients());
        for (String name : Set.of("max_traced_msg_len", "connect_retries")) {
            effects.put("--" + name + " 1 -> [Flag --" + name + " has no effect]", NodeConfig::warnings);
        }
        return effects;
    }

    private static NodeConfig.Cluster cluster(NodeConfig config) {
        return Objects.requireNonNull(config.cluster());
    }

    private static Object syslog(NodeConfig config) {
        return Objects.requireNonNull(config.logging().syslog()).address();
    }

    private static String loud(NodeConfig config) {
        return "" + config.logging().debug() + config.logging().trace();
    }

    private static Set<String> rows() {
        return EFFECTS.keySet();
    }

    private static NodeConfig read(String line) {
        return NodeConfig.read(CommandLine.parse(line.split(" ")), Map.of(), NodeConfig.Defaults.ORIGINAL);
    }

    @ParameterizedTest
    @MethodSource("rows")
    void flagHasItsEffect(String row) {
        String[] parts = row.split(" -> ");

        assertThat(Objects.requireNonNull(EFFECTS.get(row)).apply(read(parts[0])))
                .hasToString(parts[1]);
    }

    @Test
    void anUnsupportedFlagIsRefusedByName() {
        assertThatThrownBy(() -> read("--profile 1"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("flag -profile is not supported yet");
    }

    @Test
    void eachFlagIsTested() {
        Set<String> tested = EFFECTS.keySet().stream()
                .flatMap(row -> CommandLine.parse(row.split(" -> ")[0].split(" ")).values().keySet().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        tested.addAll(COMMANDS);
        tested.add("profile");

        assertThat(tested).containsExactlyInAnyOrderElementsOf(CommandLine.names());
    }
}
