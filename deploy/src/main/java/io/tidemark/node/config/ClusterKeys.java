package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.ignored;
import static io.tidemark.node.config.ConfigSection.refused;
import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.node.config.ConfigDraft.ClusterDraft;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.NodeConfig.Listen;
import java.util.List;

/** The {@code cluster} block. */
final class ClusterKeys {
    private ClusterKeys() {}

    /** The {@code cluster} block. */
    static ConfigSection<ClusterDraft> block() {
        return new ConfigSection<>(
                "cluster",
                List.of(
                        used("name", "", "The cluster's name; required.", (draft, value) -> {
                            draft.name = value.word();
                            if (draft.name.indexOf(' ') >= 0) {
                                throw value.problems().at(value.place(), "cluster name cannot contain spaces");
                            }
                        }),
                        used(
                                "listen",
                                "0.0.0.0:6222",
                                "Host and port for other nodes.",
                                (draft, value) -> draft.listen = Addresses.read(value, draft.listen.host())),
                        used(
                                "host/net",
                                "0.0.0.0",
                                "Host for other nodes.",
                                (draft, value) -> draft.listen = new Listen(value.text(), draft.listen.port())),
                        used(
                                "port",
                                "6222",
                                "Port for other nodes.",
                                (draft, value) -> draft.listen = new Listen(draft.listen.host(), value.count())),
                        used("routes", "none", "Other nodes' addresses.", (draft, value) -> {
                            for (Cell route : value.list()) {
                                draft.routes.add(Addresses.route(route, route.word()));
                                Addresses.credentials(route, route.word()).ifPresent(draft.routeCredentials::add);
                            }
                        }),
                        used(
                                "cluster_advertise/advertise",
                                "",
                                "host:port that other nodes reach this one at.",
                                (draft, value) -> draft.advertise = value.word()),
                        used(
                                "no_advertise",
                                "false",
                                "Don't tell clients of other nodes.",
                                (draft, value) -> draft.advertiseClients = !value.flag()),
                        used(
                                "raft_port",
                                "the port + 1000",
                                "Port of replication; drawn once where the port is random.",
                                (draft, value) -> draft.raftPort = value.count()),
                        used("founders", "", "Names of the nodes that found the cluster.", (draft, value) -> {
                            for (Cell initialMember : value.list()) {
                                draft.initialMembers.add(initialMember.word());
                            }
                        }),
                        ignored("connect_retries", ""),
                        ignored("connect_backoff", ""),
                        ignored("pool_size", ""),
                        ignored("compression", ""),
                        ignored("ping_interval", ""),
                        ignored("ping_max", ""),
                        ignored("write_deadline", ""),
                        ignored("write_timeout", ""),
                        used(
                                "authorization",
                                "none",
                                "What all nodes prove to each other that they know.",
                                (draft, value) -> authorization().read(value, draft)),
                        used(
                                "tls",
                                "none",
                                "Encrypts what nodes say to each other: `cert_file`, `key_file` and `ca_file`; each"
                                        + " node shows a certificate that the authority has signed.",
                                (draft, value) -> draft.tls = TlsKeys.read(value)),
                        refused("permissions"),
                        refused("accounts")));
    }

    /** The {@code authorization} block in it. */
    static ConfigSection<ClusterDraft> authorization() {
        return new ConfigSection<>(
                "cluster.authorization",
                List.of(
                        used(
                                "user/username",
                                "",
                                "A name; the same on all nodes.",
                                (draft, value) -> draft.user = value.word()),
                        used(
                                "pass/password",
                                "",
                                "A password; the same on all nodes.",
                                (draft, value) -> draft.password = value.secret()),
                        ignored("timeout", ""),
                        refused("token"),
                        refused("users"),
                        refused("permissions/default_permissions"),
                        refused("auth_callout/auth_hook")));
    }
}
