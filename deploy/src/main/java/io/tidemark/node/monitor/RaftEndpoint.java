package io.tidemark.node.monitor;

import io.tidemark.gateway.json.Json;
import io.tidemark.meta.MetaGroup;
import io.tidemark.node.backend.Backend;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.monitor.Monitoring.Query;
import io.tidemark.node.monitor.Monitoring.Result;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.GroupContent;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.raft.ratis.audit.AuditStatus;
import io.tidemark.storage.Bytes;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code /raftz}: this node's Raft groups by account, with the meta group under the system account as in nats-server.
 * {@code content=true} adds the row count and checksum of each local replica, which reads all of its data.
 */
final class RaftEndpoint implements MonitoringResponse {
    private final NodeConfig config;
    private final NodeFacts facts;
    private final Supplier<@Nullable Backend> backend;

    RaftEndpoint(NodeConfig config, NodeFacts facts, Supplier<@Nullable Backend> backend) {
        this.config = config;
        this.facts = facts;
        this.backend = backend;
    }

    /** The HTTP response: 404 if there is no group to show. */
    Result answer(Query query) {
        return groups(query).isEmpty()
                ? new Result(404, "text/plain; charset=utf-8", Bytes.utf8("No Raft nodes registered"))
                : Result.json(Json.pretty(json -> write(json, query)));
    }

    @Override
    public void write(Json json, Query query) {
        Backend behind = backend.get();
        RatisHost host = behind == null ? null : behind.host().orElse(null);
        groups(query)
                .forEach((account, groups) -> json.object(
                        account,
                        inner -> groups.forEach((name, group) -> inner.object(name, row -> {
                            raftGroup(row, group.status());
                            if (host != null) {
                                host.audit().of(group.id()).ifPresent(audit -> raftAudit(row, audit.status()));
                            }
                            if (host != null && query.flag("content")) {
                                host.content(group.id()).ifPresent(content -> raftContent(row, content));
                            }
                        }))));
    }

    private Map<String, Map<String, Group<?, ?>>> groups(Query query) {
        Backend behind = backend.get();
        Map<String, Map<String, Group<?, ?>>> shown = new TreeMap<>();
        RatisHost host = behind == null ? null : behind.host().orElse(null);
        if (behind != null && host != null) {
            behind.meta().ifPresent(meta -> collect(shown, meta, host));
        }
        String account = query.text("acc");
        String wanted = query.text("group");
        shown.keySet().removeIf(name -> !account.isEmpty() && !account.equals(name));
        shown.values().forEach(groups -> groups.keySet().removeIf(name -> !wanted.isEmpty() && !wanted.equals(name)));
        shown.values().removeIf(Map::isEmpty);
        return shown;
    }

    private void collect(Map<String, Map<String, Group<?, ?>>> shown, MetaGroup meta, RatisHost host) {
        meta.group().ifPresent(group -> show(shown, config.authorization().systemAccount(), "_meta_", group));
        meta.image()
                .streams()
                .values()
                .forEach(stream -> host.find(stream.group())
                        .ifPresent(group ->
                                show(shown, stream.account(), stream.config().name(), group)));
    }

    private static void show(
            Map<String, Map<String, Group<?, ?>>> shown, String account, String name, Group<?, ?> group) {
        shown.computeIfAbsent(account, key -> new TreeMap<>()).put(name, group);
    }

    private void raftGroup(Json json, GroupStatus status) {
        PeerId leader = status.leadership().leader();
        json.text("id", facts.nodeHash())
                .text("state", status.leadership().role().name())
                .number("size", status.members().size())
                .number("quorum_needed", status.members().size() / 2 + 1)
                .number("committed", Math.max(0, status.commitIndex()))
                .number("applied", Math.max(0, status.appliedIndex()))
                .text("leader", leader == null ? "" : NodeFacts.hash(leader.node()))
                .number("term", status.leadership().term())
                .object(
                        "peers",
                        peers -> status.members()
                                .forEach(member -> peers.object(
                                        NodeFacts.hash(member.peer().id().node()),
                                        peer -> peer.text(
                                                        "name",
                                                        member.peer().id().node())
                                                .flag("known", true)
                                                .number("lag", member.lag()))));
    }

    private static void raftAudit(Json json, AuditStatus status) {
        json.object(
                        "checksum",
                        inner -> inner.number("index", Math.max(0, status.checksumIndex()))
                                .number("value", Integer.toUnsignedLong(status.checksum()))
                                .number("compared", status.checksumsCompared())
                                .number("differed", status.checksumsDiffered()))
                .object(
                        "comparison",
                        inner -> inner.number("index", Math.max(0, status.comparedIndex()))
                                .text("result", status.agreement().name()))
                .object(
                        "scrub",
                        inner -> inner.number("passes", status.scrubs())
                                .number("read_bytes", status.scrubbedBytes())
                                .number("repaired_rows", status.repairedRows())
                                .text("damage", status.damage()));
    }

    private static void raftContent(Json json, GroupContent content) {
        json.object(
                "content",
                inner -> inner.number("index", content.index())
                        .number("rows", content.rows())
                        .number("checksum", Integer.toUnsignedLong(content.checksum())));
    }
}
