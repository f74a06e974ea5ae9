package io.tidemark.node.monitor;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.session.Sessions;
import io.tidemark.gateway.session.info.LeafInfo;
import io.tidemark.gateway.session.info.SessionInfo;
import io.tidemark.node.monitor.Monitoring.Query;
import io.tidemark.node.process.NodeFacts;
import java.time.Instant;
import java.util.List;

/** {@code /leafz}: the leaf node connections. */
final class LeafEndpoint {
    private final NodeFacts facts;
    private final Sessions sessions;

    LeafEndpoint(NodeFacts facts, Sessions sessions) {
        this.facts = facts;
        this.sessions = sessions;
    }

    void leafz(Json json, Query query) {
        String account = query.text("acc");
        List<LeafInfo> leafs = sessions.leafs().stream()
                .filter(leaf -> account.isEmpty() || leaf.session().account().equals(account))
                .toList();
        json.text("server_id", facts.serverId())
                .text("now", Instant.now().toString())
                .number("leafnodes", leafs.size())
                .objects("leafs", leafs, (row, leaf) -> write(row, leaf, query.flag("subs")));
    }

    private static void write(Json json, LeafInfo leaf, boolean withSubjects) {
        SessionInfo session = leaf.session();
        SessionInfo.Traffic traffic = session.traffic();
        json.number("id", session.id())
                .text("name", leaf.server())
                .flag("is_spoke", leaf.isSpoke())
                .text("account", session.account())
                .text("ip", session.address())
                .number("port", session.port())
                .textIfAny("rtt", session.rttNanos() == 0 ? "" : session.rttNanos() / 1000 + "µs")
                .number("in_msgs", traffic.messagesIn())
                .number("out_msgs", traffic.messagesOut())
                .number("in_bytes", traffic.bytesIn())
                .number("out_bytes", traffic.bytesOut())
                .number("dropped_msgs", leaf.droppedMessages())
                .number("subscriptions", leaf.subjects().size())
                .textsIfAny("subscriptions_list", withSubjects ? leaf.subjects() : List.of());
    }
}
