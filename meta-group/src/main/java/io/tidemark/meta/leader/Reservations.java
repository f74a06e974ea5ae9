package io.tidemark.meta.leader;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import java.util.List;

/**
 * Checks storage reservations: each stream reserves its {@code max_bytes} on every node that hosts it. The leader
 * checks against its image before it proposes; apply doesn't check reservations.
 */
public final class Reservations {
    private Reservations() {}

    /**
     * Whether the node's limit has room for one more stream; a stream without {@code max_bytes} needs a single byte.
     */
    static boolean hasRoom(MetaImage image, NodeEntry node, StreamConfig config) {
        long bytes = config.limits().maxBytes() < 0 ? 1 : config.limits().maxBytes();
        return hasRoom(image, node, config.storage(), bytes);
    }

    /** Whether the stream's nodes have room for the increase in its reservation. */
    public static boolean haveRoom(MetaImage image, StreamAssignment stream, StreamConfig next) {
        return haveRoom(image, stream.peers(), next.storage(), reserved(next) - reserved(stream.config()), 0);
    }

    /**
     * Whether the nodes have room for {@code more} bytes, even if other commands in flight reserve {@code coming} bytes
     * on them.
     */
    public static boolean haveRoom(MetaImage image, List<PeerId> peers, Storage storage, long more, long coming) {
        return more <= 0
                || peers.stream()
                        .map(peer -> image.nodes().get(peer.node()))
                        .allMatch(node -> node == null || hasRoom(image, node, storage, sum(more, coming)));
    }

    private static boolean hasRoom(MetaImage image, NodeEntry node, Storage storage, long bytes) {
        long limit = node.limits().bytes(storage);
        return limit == Long.MAX_VALUE
                || bytes <= limit - reserved(image, node.raft().id(), storage);
    }

    private static long reserved(MetaImage image, PeerId peer, Storage storage) {
        return image.streams().values().stream()
                .filter(stream ->
                        stream.config().storage() == storage && stream.peers().contains(peer))
                .mapToLong(stream -> reserved(stream.config()))
                .reduce(0, Reservations::sum);
    }

    public static long reserved(StreamConfig config) {
        return Math.max(0, config.limits().maxBytes());
    }

    /** A saturating sum of two non-negative numbers. */
    public static long sum(long one, long other) {
        return one > Long.MAX_VALUE - other ? Long.MAX_VALUE : one + other;
    }
}
