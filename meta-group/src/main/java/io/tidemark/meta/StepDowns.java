package io.tidemark.meta;

import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.MetaRequest;
import io.tidemark.meta.command.MetaResponse;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.Successor;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupHost;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.stream.model.JetStreamApiError;
import java.util.concurrent.CompletableFuture;

/** Transfers a group's leadership at an operator's request. Errors are worded as in nats-server. */
final class StepDowns {
    private StepDowns() {}

    /** Called on the node that is believed to lead the group. */
    static CompletableFuture<MetaResponse> answer(
            GroupHost host, LeadershipTransfers handOvers, MetaImage image, MetaRequest.StepDown request) {
        GroupStatus status = host.find(request.group()).map(Group::status).orElse(null);
        if (status == null || !status.leadership().isLeader()) {
            return CompletableFuture.completedFuture(
                    new MetaResponse.Unavailable(Reason.NOT_LEADER, "not the group's leader", null));
        }
        Successor wanted = request.wanted();
        PeerId successor =
                status.successor(host.self(), peer -> fits(image, peer, wanted)).orElse(null);
        CompletableFuture<MetaReply> reply = successor == null
                ? CompletableFuture.completedFuture(new MetaReply.Refused(
                        JetStreamApiError.NO_SUITABLE_PEERS.with(whyNone(status, host.self(), wanted.preferred()))))
                : handOvers.begin(request.group(), successor).thenApply(done -> new MetaReply.Done(0));
        return reply.thenApply(MetaResponse.Replied::new);
    }

    private static boolean fits(MetaImage image, PeerId peer, Successor wanted) {
        if (!wanted.preferred().isEmpty()) {
            return peer.node().equals(wanted.preferred());
        }
        NodeEntry node = image.nodes().get(peer.node());
        return node != null && node.hasTags(wanted.tags());
    }

    private static String whyNone(GroupStatus status, PeerId leader, String preferred) {
        if (preferred.isEmpty()) {
            return "no replacement peer connected";
        }
        String named = "preferred server \"" + preferred + "\" ";
        if (preferred.equals(leader.node())) {
            return named + "is already leader";
        }
        boolean isMember = status.members().stream()
                .anyMatch(member -> member.peer().id().node().equals(preferred));
        return named + (isMember ? "is not a current voter" : "not known");
    }
}
