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
                        used("name", "", "Name of the cluster; required with JetStream.", (draft, value) -> {
                            draft.name = value.word();
                            if (draft.name.indexOf(' ') >= 0) {
                                throw value.problems().at(value.place(), "cluster name cannot contain spaces");
                            }
                        }),
                        used(
                                "listen",
                                "0.0.0.0:6222",
                                "Host and port for route connections from other nodes.",
                                (draft, value) -> draft.listenAt(Addresses.read(value, draft.listen.host()))),
                        used(
                                "host/net",
                                "0.0.0.0",
                                "Host for route connections.",
                                (draft, value) -> draft.listenAt(new Listen(value.text(), draft.listen.port()))),
                        used(
                                "port",
                                "6222",
                                "Port for route connections.",
                                (draft, value) -> draft.listenAt(new Listen(draft.listen.host(), value.count()))),
                        used("routes", "none", "Route URLs of the other nodes.", (draft, value) -> {
                            for (Cell route : value.list()) {
                                draft.routes.add(
                                        Addresses.route(route, route.word().strip()));
                                Addresses.routeCredentials(route, route.word().strip())
                                        .ifPresent(draft.routeCredentials::add);
                            }
                        }),
                        used(
                                "cluster_advertise/advertise",
                                "",
                                "Address (`host:port`) at which other nodes reach this node's route listener.",
                                (draft, value) -> draft.advertise = value.word()),
                        used(
                                "no_advertise",
                                "false",
                                "Don't advertise the other nodes' addresses to clients.",
                                (draft, value) -> draft.advertiseClients = !value.flag()),
                        used(
                                "raft_port",
                                "the port + 1000",
                                "Port for Raft replication. If the route port is random, so is this one; it"
                                        + " is chosen once.",
                                (draft, value) -> draft.raftPort = value.count()),
                        used(
                                "founders",
                                "",
                                "Names of the nodes that bootstrap a new cluster. If not set, bootstrap"
                                        + " waits for as many nodes as `routes` lists.",
                                (draft, value) -> {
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
                                "Shared credentials with which the nodes authenticate each other: see"
                                        + " `cluster.authorization`.",
                                (draft, value) -> authorization().read(value, draft)),
                        used(
                                "tls",
                                "none",
                                "Mutual TLS between nodes: `cert_file`, `key_file` and `ca_file`. Every"
                                        + " node must present a certificate signed by that CA, or else by"
                                        + " [one of the system](security.md#cluster-authentication-and-tls).",
                                (draft, value) -> draft.tls = TlsKeys.read(value)),
                        refused("permissions"),
                        refused("accounts")));
    }

    /** The {@code cluster.authorization} block. */
    static ConfigSection<ClusterDraft> authorization() {
        return new ConfigSection<>(
                "cluster.authorization",
                List.of(
                        used(
                                "user/username",
                                "",
                                "User name; must be the same on all nodes.",
                                (draft, value) -> draft.user = value.word()),
                        used(
                                "pass/password",
                                "",
                                "Password; must be the same on all nodes.",
                                (draft, value) -> draft.password = value.secret()),
                        ignored("timeout", ""),
                        refused("token"),
                        refused("users"),
                        refused("permissions/default_permissions/+default_permission"),
                        refused("+proxy_required"),
                        refused("auth_callout/auth_hook")));
    }
}
