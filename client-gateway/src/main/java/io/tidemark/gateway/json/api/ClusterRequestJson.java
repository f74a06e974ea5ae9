package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.EmptyBody;
import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.meta.image.Successor;
import io.tidemark.stream.model.Checked;
import java.util.List;

/** Parses the bodies of cluster requests: leader step-down, stream move, and removal of a peer or server. */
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

    private static final FieldTable<Draft, Void> RESCUE = FieldTable.<Draft, Void>strict("JSApiMetaRescueRequest")
            .input("quorum_needed", (draft, value, place) -> draft.quorum = GoValue.integer(value, place));

    private ClusterRequestJson() {}

    /** Reads the quorum that a rescue asks for; 0 if it names none. */
    public static Checked<Integer> readRescue(JsonBody body) {
        return RESCUE.read(body, new Draft(), draft -> new Checked.Accepted<>(draft.quorum));
    }

    /**
     * A request to move a stream. Omitted fields are empty.
     *
     * @param server the name of the node that the stream should leave, in the given cluster and domain
     * @param tags the tags that the replacement node must have
     */
    public record MoveRequest(String server, String cluster, String domain, List<String> tags) {}

    public static Checked<MoveRequest> readMove(JsonBody body) {
        return EmptyBody.isEmpty(body.bytes()) ? new Draft().move() : MOVE.read(body, new Draft(), Draft::move);
    }

    /**
     * A step-down or removal request.
     *
     * @param peer the name of the node to remove; empty if not given
     * @param peerId that node's peer id, as monitoring shows it; empty if not given
     * @param cluster the cluster that the next leader should be in; empty for any
     */
    public record ClusterRequest(String peer, String peerId, String cluster, Successor successor) {}

    /** A body that doesn't begin with an object or array is ignored. */
    public static Checked<ClusterRequest> read(JsonBody body) {
        return EmptyBody.looksLikeJson(body.bytes())
                ? FIELDS.read(body, new Draft(), Draft::request)
                : new Draft().request();
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private String peer = "";
        private String peerId = "";
        private String preferred = "";
        private String cluster = "";
        private String domain = "";
        private List<String> tags = List.of();
        private int quorum;

        private Checked<ClusterRequest> request() {
            return new Checked.Accepted<>(new ClusterRequest(peer, peerId, cluster, new Successor(preferred, tags)));
        }

        private Checked<MoveRequest> move() {
            return new Checked.Accepted<>(new MoveRequest(peer, cluster, domain, tags));
        }
    }
}
