package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.EmptyBody;
import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.meta.image.Successor;
import io.tidemark.stream.model.Checked;
import java.util.List;

/** The bodies of requests that name nodes: to step down, and to leave a stream or the cluster. */
public final class ClusterRequestJson {
    private static final FieldTable<Draft, Void> PLACEMENT = FieldTable.<Draft, Void>strict("Placement")
            .input("cluster", (draft, value, place) -> draft.cluster = GoValue.text(value, place))
            .input("tags", (draft, value, place) -> draft.tags = GoValue.texts(value, place))
            .input("preferred", (draft, value, place) -> draft.preferred = GoValue.text(value, place));

    private static final FieldTable<Draft, Void> FIELDS = FieldTable.<Draft, Void>strict("ClusterRequest")
            .input("peer", (draft, value, place) -> draft.peer = GoValue.text(value, place))
            .input("peer_id", (draft, value, place) -> draft.peerId = GoValue.text(value, place))
            .nested("placement", PLACEMENT, null);

    private static final FieldTable<Draft, Void> MOVE = FieldTable.<Draft, Void>strict(
                    "JSApiMetaServerStreamMoveRequest")
            .input("server", (draft, value, place) -> draft.peer = GoValue.text(value, place))
            .input("cluster", (draft, value, place) -> draft.cluster = GoValue.text(value, place))
            .input("domain", (draft, value, place) -> draft.domain = GoValue.text(value, place))
            .input("tags", (draft, value, place) -> draft.tags = GoValue.texts(value, place));

    private ClusterRequestJson() {}

    /**
     * A request to move a stream; what it doesn't name is empty.
     *
     * @param server name of the node that the stream is to leave, in that cluster and domain
     * @param tags of the node that is to take its place
     */
    public record MoveRequest(String server, String cluster, String domain, List<String> tags) {}

    public static Checked<MoveRequest> readMove(JsonBody body) {
        return EmptyBody.isEmpty(body.bytes()) ? new Draft().move() : MOVE.read(body, new Draft(), Draft::move);
    }

    /**
     * What is asked for.
     *
     * @param peer name of the node that is to leave; empty where none is named
     * @param peerId its id as the monitoring pages show it; empty where none is named
     * @param cluster that the next leader is to be in; empty: whichever
     */
    public record ClusterRequest(String peer, String peerId, String cluster, Successor successor) {}

    /** A body that doesn't begin as an object asks for nothing in particular. */
    public static Checked<ClusterRequest> read(JsonBody body) {
        return EmptyBody.looksLikeJson(body.bytes())
                ? FIELDS.read(body, new Draft(), Draft::request)
                : new Draft().request();
    }

    /** What was read so far. */
    private static final class Draft {
        private String peer = "";
        private String peerId = "";
        private String preferred = "";
        private String cluster = "";
        private String domain = "";
        private List<String> tags = List.of();

        private Checked<ClusterRequest> request() {
            return new Checked.Accepted<>(new ClusterRequest(peer, peerId, cluster, new Successor(preferred, tags)));
        }

        private Checked<MoveRequest> move() {
            return new Checked.Accepted<>(new MoveRequest(peer, cluster, domain, tags));
        }
    }
}
