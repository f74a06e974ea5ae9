package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.Json;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.GroupStatus.Member;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.ShortHash;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the replicas of a stream or consumer: {@code cluster} in responses, {@code replicas} in advisories. */
public final class ClusterInfoJson {

    private ClusterInfoJson() {}

    /**
     * The Raft group and replicas of a stream or consumer.
     *
     * @param cluster the cluster's name, empty on a standalone server
     * @param raftGroup the group's name, for display
     * @param account the account shown as {@code traffic_account}
     * @param replicas the desired replicas according to the meta group; null if unknown
     */
    public record ClusterView(
            String cluster,
            String raftGroup,
            String account,
            GroupStatus group,
            @Nullable Replicas replicas) {}

    /** Writes the {@code cluster} object. */
    public static void write(Json json, ClusterView view) {
        PeerId leader = view.group().leadership().leader();
        Replicas wanted = view.replicas();
        boolean isMoving = wanted != null && wanted.areMembersChanging();
        boolean alone = view.group().members().size() < 2 && !isMoving;
        json.object("cluster", cluster -> {
            cluster.textIfAny("name", view.cluster());
            if (!alone) {
                cluster.textIfAny("raft_group", view.raftGroup());
            }
            cluster.textIfAny("leader", leader == null ? "" : leader.node());
            if (alone) {
                return;
            }
            cluster.timeIfAny("leader_since", leader == null ? 0 : view.group().leaderSinceNanos())
                    .flag("system_account", true)
                    .text("traffic_account", view.account());
            List<Member> others = view.group().members().stream()
                    .filter(member -> !member.peer().id().equals(leader))
                    .toList();
            if (!others.isEmpty()) {
                writePeers(cluster, others);
            }
            if (wanted != null && isMoving) {
                cluster.object("desired", desired -> writeDesired(desired, view.cluster(), wanted));
            }
        });
    }

    /** Writes a move's destination, origin and progress. */
    private static void writeDesired(Json json, String cluster, Replicas replicas) {
        Move move = replicas.move();
        json.timeIfAny("created", move == null ? 0 : move.begunAtNanos())
                .textIfAny("name", cluster)
                .objects(
                        "replicas",
                        replicas.destination(),
                        (fields, peer) -> fields.text("name", peer.node()).text("peer", ShortHash.of(peer.node())));
        if (move != null) {
            json.object(
                    "origin",
                    origin -> StreamConfigJson.writePlacement(
                            origin.number("replicas", move.originPeers().size()), move.originPlacement()));
        }
        json.object(
                "status",
                status -> status.text("description", progress(replicas))
                        .text("type", replicas.isDiverted() ? "meta" : "membership"));
    }

    private static String progress(Replicas replicas) {
        if (replicas.isDiverted()) {
            return "waiting for peer set to settle";
        }
        boolean isAdding = replicas.recovery().containsValue(Replicas.Phase.JOINING);
        Replicas.Phase awaited = isAdding ? Replicas.Phase.JOINING : Replicas.Phase.RETIRING;
        return replicas.holders().stream()
                .filter(peer -> replicas.recovery().get(peer) == awaited)
                .map(PeerId::node)
                .collect(Collectors.joining(", ", isAdding ? "adding peer " : "removing peer ", ""));
    }

    /** Writes these members as {@code replicas}. */
    public static void writePeers(Json json, Collection<Member> members) {
        json.objects(
                "replicas",
                members,
                (peer, member) -> peer.text("name", member.peer().id().node())
                        .flag("current", member.current())
                        .flagIfAny("offline", member.offline())
                        .number("active", Math.max(member.activeNanos(), 0))
                        .numberIfAny("lag", member.lag())
                        .text("peer", ShortHash.of(member.peer().id().node())));
    }
}
