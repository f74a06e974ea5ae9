package io.tidemark.node.monitor;

import io.tidemark.gateway.api.ApiRouter;
import io.tidemark.gateway.api.ClusterViews;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.api.ClusterInfoJson;
import io.tidemark.gateway.json.api.ClusterInfoJson.ClusterView;
import io.tidemark.gateway.json.api.ConsumerInfoJson;
import io.tidemark.gateway.json.api.StreamConfigJson;
import io.tidemark.gateway.json.api.StreamInfoJson;
import io.tidemark.gateway.wire.ServerInfo;
import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.node.backend.Backend;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.monitor.Monitoring.Query;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.raft.Group;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamRequest.DescribeConsumers;
import io.tidemark.stream.command.StreamRequest.DescribeStream;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.ConsumerStatuses;
import io.tidemark.stream.command.StreamResponse.StreamStatus;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.state.read.StreamReader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The monitoring data for streams and consumers, with nats-server's fields. A node reports the streams that it hosts,
 * from its local replicas; consumer state comes from the streams' leaders.
 */
public final class JetStreamEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(JetStreamEndpoints.class);
    private static final Duration LEADERS_ANSWER_WITHIN = Duration.ofSeconds(2);
    /** What nats-server shows with {@code sync_always}. The CLI shows nothing about syncing without an interval. */
    private static final Duration SHOWN_SYNC_INTERVAL = Duration.ofMinutes(2);

    /** The consumer limit of a stream that sets none: unlimited. */
    private static final int DEFAULT_MAX_CONSUMERS = -1;
    /** How nats-server shows that an account has no reservation. */
    private static final long NO_RESERVATION = -1;

    private final Supplier<NodeConfig> config;
    private final NodeFacts facts;
    private final Supplier<@Nullable Backend> backend;

    JetStreamEndpoints(Supplier<NodeConfig> config, NodeFacts facts, Supplier<@Nullable Backend> backend) {
        this.config = config;
        this.facts = facts;
        this.backend = backend;
    }

    /** A stream that this node hosts. */
    private record Hosted(StreamAssignment stream, Group<?, ?> group, StreamState state) {
        boolean isIn(Storage storage) {
            return stream.config().storage() == storage;
        }
    }

    private Optional<MetaGroup> meta() {
        return Optional.ofNullable(backend.get()).flatMap(Backend::meta);
    }

    private Optional<ApiRouter> api() {
        return Optional.ofNullable(backend.get()).flatMap(Backend::api);
    }

    /** Sorted by name. */
    private List<Hosted> hosted() {
        Backend behind = backend.get();
        if (behind == null) {
            return List.of();
        }
        List<Hosted> hosted = new ArrayList<>();
        for (StreamAssignment stream :
                meta().map(MetaGroup::image).orElse(MetaImage.EMPTY).streams().values()) {
            behind.running(stream).ifPresent(group -> hosted.add(new Hosted(stream, group, state(stream, group))));
        }
        hosted.sort(Comparator.comparing(one -> one.stream.config().name()));
        return hosted;
    }

    private static StreamState state(StreamAssignment stream, Group<?, ?> group) {
        try (View view = group.localView()) {
            return new StreamReader(view, stream.number()).state();
        }
    }

    // ---- varz

    /** The {@code jetstream} field of {@code /varz}. */
    void varz(Json json) {
        if (!config.get().jetStream().enabled()) {
            return;
        }
        json.object("config", this::storeConfig);
        json.object("stats", stats -> storeStats(stats, hosted()));
        json.object("limits", JetStreamEndpoints::limits);
        meta().ifPresent(meta -> {
            if (config.get().cluster() != null) {
                json.object("meta", group -> metaCluster(group, meta));
            }
        });
    }

    private void storeConfig(Json json) {
        StoreLimits limits = facts.storeLimits(config.get().jetStream());
        json.number("max_memory", limits.memoryBytes())
                .number("max_storage", limits.fileBytes())
                .text("store_dir", config.get().jetStream().storeDirectory().toString())
                .number("sync_interval", SHOWN_SYNC_INTERVAL.toNanos())
                .flag("sync_always", true)
                .textIfAny("domain", config.get().jetStream().domain())
                .flagIfAny("strict", config.get().jetStream().strict());
    }

    private static void limits(Json json) {
        json.number("default_max_consumers", DEFAULT_MAX_CONSUMERS);
    }

    private void storeStats(Json json, List<Hosted> hosted) {
        json.number("memory", bytes(hosted, Storage.MEMORY))
                .number("storage", bytes(hosted, Storage.FILE))
                .number("reserved_memory", reserved(hosted, Storage.MEMORY))
                .number("reserved_storage", reserved(hosted, Storage.FILE))
                .number("accounts", accounts().size())
                .number("ha_assets", replicated(hosted))
                .object(
                        "api",
                        api -> apiUse(
                                api,
                                ServerInfo.API_LEVEL,
                                api().map(router -> router.counters().total()).orElse(0L),
                                api().map(router -> router.counters().errors()).orElse(0L)));
    }

    private static void apiUse(Json json, int level, long total, long errors) {
        json.number("level", level).number("total", total).number("errors", errors);
    }

    private static long bytes(List<Hosted> hosted, Storage storage) {
        return hosted.stream()
                .filter(one -> one.isIn(storage))
                .mapToLong(one -> one.state.bytes())
                .sum();
    }

    private static List<Hosted> led(List<Hosted> hosted) {
        return hosted.stream().filter(one -> one.group.leadership().isLeader()).toList();
    }

    private static int consumerCount(List<Hosted> hosted) {
        return hosted.stream().mapToInt(one -> one.stream.consumers().size()).sum();
    }

    /** The sum of the streams' {@code max_bytes}. */
    private static long reserved(List<Hosted> hosted, Storage storage) {
        return hosted.stream()
                .filter(one -> one.isIn(storage))
                .mapToLong(one -> Math.max(0, one.stream.config().limits().maxBytes()))
                .sum();
    }

    private static long replicated(List<Hosted> hosted) {
        return hosted.stream().filter(one -> one.stream.peers().size() > 1).count();
    }

    private void metaCluster(Json json, MetaGroup meta) {
        PeerId leader = meta.leader();
        NodeConfig.Cluster cluster = config.get().cluster();
        MetaImage image = meta.image();
        json.text("name", cluster == null ? "" : cluster.name())
                .textIfAny("leader", leader == null ? "" : leader.node())
                .text("peer", facts.nodeHash())
                .number("cluster_size", Math.max(1, image.nodes().size()))
                .number("pending", 0);
        if (leader != null && leader.equals(meta.self())) {
            List<String> others = image.nodes().keySet().stream()
                    .filter(name -> !name.equals(meta.self().node()))
                    .sorted()
                    .toList();
            json.objects(
                    "replicas",
                    others,
                    (peer, name) -> peer.text("name", name)
                            .flag("current", connected(name))
                            .flagIfAny("offline", !connected(name))
                            .number("active", 0)
                            .text("peer", NodeFacts.hash(name)));
        }
    }

    private boolean connected(String node) {
        return Optional.ofNullable(backend.get())
                .flatMap(Backend::routes)
                .map(routes -> routes.connected().contains(node))
                .orElse(false);
    }

    /** The configured accounts with JetStream enabled; in operator mode, the accounts that have streams. */
    private List<String> accounts() {
        if (config.get().operators() != null) {
            return meta().map(MetaGroup::image).orElse(MetaImage.EMPTY).streams().values().stream()
                    .map(StreamAssignment::account)
                    .distinct()
                    .sorted()
                    .toList();
        }
        return config.get().authorization().jetStreamAccounts().stream()
                .map(NodeConfig.Account::name)
                .toList();
    }

    // ---- jsz

    /** The level of detail requested by the query parameters; each level implies those before it. */
    private record Detail(boolean accounts, boolean streams, boolean consumers, boolean configs) {
        static final Detail NONE = new Detail(false, false, false, false);

        static Detail of(Query query) {
            boolean configs = query.flag("config");
            boolean consumers = query.flag("consumers") || query.flag("direct-consumers");
            boolean streams = consumers || query.flag("streams");
            boolean accounts =
                    streams || query.flag("accounts") || !query.text("acc").isEmpty();
            return new Detail(accounts, streams, consumers, configs);
        }
    }

    /** {@code /jsz}. */
    void jsz(Json json, Query query) {
        if (!config.get().jetStream().enabled()) {
            disabled(json);
            return;
        }
        List<Hosted> hosted = hosted();
        storeStats(json, hosted);
        json.text("server_id", facts.serverId()).text("now", Instant.now().toString());
        json.object("config", this::storeConfig).object("limits", JetStreamEndpoints::limits);
        json.number("streams", hosted.size())
                .numberIfAny("streams_leader", query.flag("raft") ? led(hosted).size() : 0)
                .number("consumers", consumerCount(hosted))
                .numberIfAny("consumers_leader", query.flag("raft") ? consumerCount(led(hosted)) : 0)
                .number(
                        "messages",
                        hosted.stream().mapToLong(one -> one.state.messages()).sum())
                .number(
                        "bytes",
                        hosted.stream().mapToLong(one -> one.state.bytes()).sum());
        if (config.get().cluster() != null) {
            meta().ifPresent(meta -> json.object("meta_cluster", group -> metaCluster(group, meta)));
        }
        Detail detail = Detail.of(query);
        List<Map.Entry<String, List<Hosted>>> shown = byAccount(hosted, query);
        if (detail.accounts && !shown.isEmpty()) {
            LeaderReports reports = askLeaders(shown, detail);
            json.objects(
                    "account_details",
                    shown,
                    (account, entry) -> account(account, entry.getKey(), entry.getValue(), detail, reports));
        }
        json.number("total", accounts().size());
    }

    /** Whether this node leads the meta group. */
    public boolean isMetaLeader() {
        return meta().map(meta -> meta.self().equals(meta.leader())).orElse(false);
    }

    /** One account without its streams, as {@code $SYS.REQ.ACCOUNT.*.JSZ} shows it. */
    public void account(Json json, String name) {
        List<Hosted> hosted = hosted().stream()
                .filter(one -> one.stream.account().equals(name))
                .toList();
        account(json, name, hosted, Detail.NONE, LeaderReports.NONE);
    }

    private void disabled(Json json) {
        json.number("memory", 0)
                .number("storage", 0)
                .number("reserved_memory", 0)
                .number("reserved_storage", 0)
                .number("accounts", 0)
                .number("ha_assets", 0)
                .object("api", api -> apiUse(api, ServerInfo.API_LEVEL, 0, 0))
                .text("server_id", facts.serverId())
                .text("now", Instant.now().toString())
                .flag("disabled", true)
                .object("config", none -> {})
                .number("streams", 0)
                .number("consumers", 0)
                .number("messages", 0)
                .number("bytes", 0)
                .number("total", 0);
    }

    private List<Map.Entry<String, List<Hosted>>> byAccount(List<Hosted> hosted, Query query) {
        String wanted = query.text("acc");
        Predicate<Hosted> isShown =
                query.flag("stream-leader-only") ? one -> one.group.leadership().isLeader() : one -> true;
        Map<String, List<Hosted>> byAccount = new TreeMap<>();
        accounts().forEach(account -> byAccount.put(account, List.of()));
        byAccount.putAll(hosted.stream().filter(isShown).collect(Collectors.groupingBy(one -> one.stream.account())));
        byAccount.keySet().removeIf(account -> !wanted.isEmpty() && !wanted.equals(account));
        return byAccount.entrySet().stream()
                .skip(query.offset())
                .limit(query.limit())
                .toList();
    }

    private void account(Json json, String name, List<Hosted> hosted, Detail detail, LeaderReports reports) {
        json.text("name", name)
                .text("id", name)
                .number("memory", bytes(hosted, Storage.MEMORY))
                .number("storage", bytes(hosted, Storage.FILE))
                .unsigned("reserved_memory", NO_RESERVATION)
                .unsigned("reserved_storage", NO_RESERVATION)
                .number("accounts", 0)
                .number("ha_assets", replicated(hosted))
                .object(
                        "api",
                        api -> apiUse(
                                api,
                                0,
                                api().map(router -> router.counters().total(name))
                                        .orElse(0L),
                                api().map(router -> router.counters().errors(name))
                                        .orElse(0L)));
        if (detail.streams) {
            json.objects("stream_detail", hosted, (stream, one) -> {
                stream(stream, one, detail);
                StreamStatus copy = reports.copies.get(one.stream.number());
                StreamInfoJson.writeOrigins(stream, copy == null ? List.of() : copy.origins());
                if (detail.consumers) {
                    consumers(stream, one, reports.consumers.get(one.stream.number()), detail);
                }
            });
        }
    }

    private void stream(Json json, Hosted one, Detail detail) {
        String name = one.stream.config().name();
        json.text("name", name).time("created", one.stream.createdAtNanos());
        ClusterInfoJson.write(json, cluster(one));
        if (detail.configs) {
            StreamConfigJson.writeListed(json, one.stream.config());
        }
        StreamInfoJson.writeState(
                json, one.state, Map.of(), List.of(), one.stream.consumers().size());
    }

    /** The replicas of a stream, which its consumers share. */
    private ClusterView cluster(Hosted one) {
        NodeConfig.Cluster cluster = config.get().cluster();
        return new ClusterView(
                cluster == null ? "" : cluster.name(),
                ClusterViews.groupName(one.stream),
                config.get().authorization().systemAccount(),
                one.group.status(),
                one.stream.replicas());
    }

    private void consumers(Json json, Hosted one, @Nullable ConsumerStatuses found, Detail detail) {
        String name = one.stream.config().name();
        if (found == null) {
            json.objects(
                    "consumer_detail",
                    one.stream.consumers().keySet().stream().sorted().toList(),
                    (consumer, known) -> consumer.text("stream_name", name).text("name", known));
            return;
        }
        long nowNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        ClusterView carriers = config.get().cluster() == null ? null : cluster(one);
        json.objects("consumer_detail", found.consumers(), (consumer, status) -> {
            if (detail.configs) {
                ConsumerInfoJson.writeListed(consumer, name, status, carriers, nowNanos);
            } else {
                ConsumerInfoJson.writeUnconfigured(consumer, name, status, carriers, nowNanos);
            }
        });
    }

    /**
     * The consumer states of the streams that have consumers, by stream number. A stream whose leader doesn't answer in
     * time is left out, and only the meta group's data is shown for it.
     */
    private LeaderReports askLeaders(List<Map.Entry<String, List<Hosted>>> shown, Detail detail) {
        Backend behind = backend.get();
        if (behind == null || !detail.streams) {
            return LeaderReports.NONE;
        }
        Map<Integer, CompletableFuture<StreamResponse>> copies = new HashMap<>();
        Map<Integer, CompletableFuture<StreamResponse>> consumers = new HashMap<>();
        for (Hosted one :
                shown.stream().flatMap(entry -> entry.getValue().stream()).toList()) {
            int number = one.stream.number();
            if (!one.stream.config().origins().all().isEmpty()) {
                copies.put(
                        number,
                        behind.streamClient()
                                .ask(new DescribeStream(number, 0, false, null, 0), LEADERS_ANSWER_WITHIN));
            }
            if (detail.consumers && !one.stream.consumers().isEmpty()) {
                consumers.put(
                        number,
                        behind.streamClient().ask(new DescribeConsumers(number, 0, List.of()), LEADERS_ANSWER_WITHIN));
            }
        }
        return new LeaderReports(
                await(copies, StreamStatus.class, "no progress of mirrors and sources"),
                await(consumers, ConsumerStatuses.class, "only names of consumers"));
    }

    private static <T> Map<Integer, T> await(
            Map<Integer, CompletableFuture<StreamResponse>> asked, Class<T> type, String shownInstead) {
        Map<Integer, T> found = new HashMap<>();
        asked.forEach((stream, answer) -> {
            try {
                if (type.isInstance(answer.join())) {
                    found.put(stream, type.cast(answer.join()));
                }
            } catch (CompletionException failed) {
                LOG.warn("monitoring shows {} stream={} cause={}", shownInstead, stream, failed.getCause());
            }
        });
        return found;
    }

    /** The state that only leaders have, by stream number. {@code copies} are the streams with a mirror or sources. */
    private record LeaderReports(Map<Integer, StreamStatus> copies, Map<Integer, ConsumerStatuses> consumers) {
        static final LeaderReports NONE = new LeaderReports(Map.of(), Map.of());
    }
}
