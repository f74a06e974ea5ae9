package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.ignored;
import static io.tidemark.node.config.ConfigSection.refused;
import static io.tidemark.node.config.ConfigSection.used;
import static io.tidemark.node.config.ConfigSection.usedIfValid;

import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.session.link.LeafRemote;
import io.tidemark.gateway.wire.LeafCompression;
import io.tidemark.node.config.ConfigDraft.UserDraft;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.node.config.TlsKeys.TlsDraft;
import io.tidemark.node.config.syntax.ConfigValue.NumberValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The {@code leafnodes} block: the listener for incoming leaf nodes, and the hubs to which this node connects. */
final class LeafNodeKeys {
    private LeafNodeKeys() {}

    /** The values read from the block. */
    static final class LeafNodesDraft {
        Listen listen = new Listen("0.0.0.0", 0);
        String advertise = "";

        @Nullable
        TlsDraft tls;

        final List<LeafRemote> remotes = new ArrayList<>();

        final List<UserDraft> users = new ArrayList<>();
        String user = "";
        String password = "";
        String nkey = "";
        String account = "";
        String minVersion = "";
        boolean isolatesInterest;
        boolean remotesGiven;
        boolean advertises = true;
        LeafCompression compression = LeafCompression.OFF;
        Optional<Duration> reconnect = Optional.empty();
        Optional<Duration> dialTimeout = Optional.empty();
        Optional<Duration> authTimeout = Optional.empty();
        Optional<Duration> writeDeadline = Optional.empty();
        Optional<Duration> pingInterval = Optional.empty();
        int pingMax;

        NodeConfig.@Nullable LeafNodes config() {
            if (listen.port() == 0 && remotes.isEmpty()) {
                return null;
            }

            List<UserDraft> logins = user.isEmpty() && nkey.isEmpty() ? users : List.of(single());
            return new NodeConfig.LeafNodes(
                    listen.port() == 0 ? null : listen,
                    advertise,
                    tls == null ? null : tls.settings(),
                    logins.stream()
                            .map(each -> NodeConfigReader.user(each, null))
                            .toList(),
                    account,
                    remotes,
                    new LeafSettings(minVersion, isolatesInterest, advertises, compression, timing()));
        }

        private LeafSettings.Timing timing() {
            return new LeafSettings.Timing(
                    reconnect.orElse(LeafSettings.Timing.DEFAULT.reconnect()),
                    dialTimeout.orElse(LeafSettings.Timing.DEFAULT.dialTimeout()),
                    authTimeout.orElse(null),
                    writeDeadline.orElse(null),
                    pingInterval.orElse(null),
                    pingMax > 0 ? pingMax : null);
        }

        private UserDraft single() {
            UserDraft single = new UserDraft();
            single.name = nkey.isEmpty() ? user : nkey;
            single.nkey = nkey;
            single.password = password;
            single.account = account.isEmpty() ? "$G" : account;
            return single;
        }
    }

    static ConfigSection<LeafNodesDraft> block() {
        return new ConfigSection<>(
                "leafnodes",
                List.of(
                        used(
                                "listen",
                                "off",
                                "Host and port for incoming leaf node connections.",
                                (draft, value) -> draft.listen = Addresses.read(value, draft.listen.host())),
                        used(
                                "host/net",
                                "0.0.0.0",
                                "Host for incoming leaf node connections.",
                                (draft, value) -> draft.listen = new Listen(value.text(), draft.listen.port())),
                        used(
                                "port",
                                "off",
                                "Port for incoming leaf node connections; -1 selects a free port.",
                                (draft, value) -> draft.listen = new Listen(draft.listen.host(), value.count())),
                        used(
                                "advertise/leafnode_advertise",
                                "",
                                "Address (`host:port`) advertised to leaf nodes.",
                                (draft, value) -> draft.advertise = value.word()),
                        used(
                                "tls",
                                "",
                                "Same keys as the top-level `tls` block.",
                                (draft, value) -> draft.tls = TlsKeys.read(value)),
                        used(
                                "authorization",
                                "as clients",
                                "Credentials for incoming leaf nodes: `user` and `password`, an `nkey`, or a list of"
                                        + " `users`, each with its `account`. `timeout` limits the login.",
                                LeafNodeKeys::authorize),
                        used(
                                "remotes",
                                "",
                                "Hubs to which this node connects as a leaf node: `{ url:"
                                        + " nats-leaf://hub:7422, account: …, credentials: … }`.",
                                (draft, value) -> {
                                    draft.remotesGiven = true;
                                    value.list().forEach(cell -> draft.remotes.add(RemoteKeys.read(cell)));
                                }),
                        used(
                                "min_version/minimum_version",
                                "any",
                                "Oldest server version that may connect as a leaf node; at least 2.8.0.",
                                (draft, value) -> draft.minVersion = minVersion(value)),
                        used(
                                "isolate_leafnode_interest/isolate",
                                "false",
                                "Tell no leaf node or hub of the subscriptions of other leaf nodes and hubs.",
                                (draft, value) -> draft.isolatesInterest = value.flag()),
                        usedIfValid(
                                "no_advertise",
                                "false",
                                "Don't advertise this node's address to leaf nodes.",
                                (draft, value) -> draft.advertises = !value.flag()),
                        usedIfValid(
                                "compression",
                                "off",
                                "[Compression](#leaf-node-compression) of incoming connections.",
                                (draft, value) -> draft.compression = CompressionKeys.read(value)),
                        usedIfValid(
                                "reconnect/reconnect_delay/reconnect_interval",
                                "1s",
                                "Delay before a remote is dialled again, plus a random part of at most 1s.",
                                (draft, value) -> draft.reconnect = value.positiveDuration()),
                        usedIfValid(
                                "dial_timeout",
                                "5s",
                                "Timeout for the TCP connection to one address of a remote.",
                                (draft, value) -> draft.dialTimeout = value.positiveDuration()),
                        usedIfValid(
                                "write_deadline",
                                "as clients",
                                "Write deadline of leaf node connections.",
                                (draft, value) -> draft.writeDeadline = value.positiveDuration()),
                        used(
                                "+ping_interval",
                                "as clients",
                                "Interval of the PINGs that detect a stalled connection.",
                                (draft, value) -> draft.pingInterval = value.positiveDuration()),
                        used(
                                "+ping_max",
                                "as clients",
                                "Unanswered PINGs after which a connection is closed.",
                                (draft, value) -> draft.pingMax = value.count()),
                        ignored("write_timeout", "")));
    }

    /** Older servers don't send their version. */
    private static String minVersion(Cell cell) {
        if (!new LeafSettings("2.8.0", false).admits(cell.text())) {
            throw cell.problems().at(cell.place(), "the minimum version should be at least 2.8.0");
        }
        return cell.text();
    }

    private static void authorize(LeafNodesDraft draft, Cell cell) {
        authorization().read(cell, draft);
        if (!draft.user.isEmpty() && !draft.users.isEmpty()) {
            throw cell.problems().at(cell.place(), "can not have a single user/pass and a users array");
        }
        if (!draft.nkey.isEmpty() && (!draft.user.isEmpty() || !draft.users.isEmpty())) {
            throw cell.problems().at(cell.place(), "set only one of nkey, user and users");
        }
        Set<String> names = new HashSet<>();
        for (UserDraft user : draft.users) {
            if (!names.add(user.name)) {
                throw cell.problems()
                        .at(cell.place(), "duplicate user \"" + user.name + "\" detected in leafnode authorization");
            }
        }
    }

    private static ConfigSection<LeafNodesDraft> authorization() {
        return new ConfigSection<>(
                "leafnodes.authorization",
                List.of(
                        used("user/username", "", "", (draft, value) -> draft.user = value.word()),
                        used("pass/password", "", "", (draft, value) -> draft.password = value.secret()),
                        used("account", "", "", (draft, value) -> draft.account = value.word()),
                        used("users", "", "", (draft, value) -> {
                            for (Cell cell : value.list()) {
                                draft.users.add(user(cell));
                            }
                        }),
                        usedIfValid("timeout", "", "", (draft, value) -> draft.authTimeout = seconds(value)),
                        used(
                                "nkey",
                                "",
                                "",
                                (draft, value) -> draft.nkey = value.isOff() ? "" : AuthorizationKeys.nkey(value)),
                        refused("proxy_required")));
    }

    /** A plain number is the usual form of an authentication timeout, so it causes no warning. */
    private static Optional<Duration> seconds(Cell cell) {
        return cell.value() instanceof NumberValue && cell.count() > 0
                ? Optional.of(Duration.ofSeconds(cell.count()))
                : cell.positiveDuration();
    }

    private static UserDraft user(Cell cell) {
        UserDraft user = new UserDraft();
        new ConfigSection<UserDraft>(
                        "leafnodes.authorization.users",
                        List.of(
                                used("user/username", "", "", (draft, value) -> draft.name = value.word()),
                                used("pass/password", "", "", (draft, value) -> draft.password = value.secret()),
                                used("account", "", "", (draft, value) -> draft.account = value.word()),
                                refused("+proxy_required")))
                .read(cell, user);
        return user;
    }
}
