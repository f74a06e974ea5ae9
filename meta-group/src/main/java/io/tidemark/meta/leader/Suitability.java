package io.tidemark.meta.leader;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides which nodes are eligible for a stream, and explains why others aren't: by their storage, their tags, and the
 * tags of the nodes already chosen.
 */
final class Suitability {
    /** A node with this tag gets no streams. */
    private static final String EXCLUDED = "!jetstream";

    private final MetaImage image;
    private final StreamConfig config;
    /** Empty if replicas may share all tags. */
    private final String uniqueTag;

    private final Set<String> taken = new HashSet<>();

    Suitability(MetaImage image, StreamConfig config, PlacementPolicy policy) {
        this.image = image;
        this.config = config;
        boolean isAskedFor =
                config.placement().tags().stream().anyMatch(tag -> wanted(tag).startsWith(policy.uniqueTag()));
        uniqueTag = isAskedFor ? "" : policy.uniqueTag();
    }

    boolean fits(NodeEntry node) {
        return isTagged(node) && Reservations.hasRoom(image, node, config);
    }

    /** Whether the node has all required tags and no excluded one. */
    boolean isTagged(NodeEntry node) {
        return !node.tags().contains(EXCLUDED) && hindrance(node).isEmpty();
    }

    /** The first of the stream's placement tags that rules the node out. */
    private Optional<String> hindrance(NodeEntry node) {
        return config.placement().tags().stream()
                .filter(tag -> !node.hasTag(tag))
                .findFirst();
    }

    /** Chooses the node, unless the unique tag rule forbids it. */
    boolean take(NodeEntry node) {
        if (uniqueTag.isEmpty()) {
            return true;
        }
        List<String> own =
                node.tags().stream().filter(tag -> tag.startsWith(uniqueTag)).toList();
        return !own.isEmpty() && taken.add(own.get(0));
    }

    /** Chooses these cluster members; false if they violate the unique tag rule. */
    boolean takeAll(List<PeerId> peers) {
        return peers.stream()
                .allMatch(peer -> take(Objects.requireNonNull(image.nodes().get(peer.node()))));
    }

    /** Why there are too few nodes, worded as in nats-server. */
    String reasons() {
        Set<String> missing = new TreeSet<>();
        Set<String> excluded = new TreeSet<>();
        boolean isFull = false;
        boolean isTaken = false;
        boolean isExcluded = false;
        for (NodeEntry node : image.nodes().values()) {
            isExcluded |= node.tags().contains(EXCLUDED);
            hindrance(node).ifPresent(tag -> (isExcluding(tag) ? excluded : missing).add("'" + wanted(tag) + "'"));
            isFull |= isTagged(node) && !Reservations.hasRoom(image, node, config);
            isTaken |= fits(node) && !take(node);
        }
        return (isExcluded ? ", exclude tag set" : "")
                + (isFull ? ", insufficient storage" : "")
                + (isTaken ? ", server tag not unique" : "")
                + listed(", tags not matched ", missing)
                + listed(", tags excluded ", excluded);
    }

    private static String listed(String what, Set<String> tags) {
        return tags.isEmpty() ? "" : what + tags.stream().collect(Collectors.joining(", ", "[", "]"));
    }

    private static boolean isExcluding(String tag) {
        return tag.startsWith("!");
    }

    private static String wanted(String tag) {
        return (isExcluding(tag) ? tag.substring(1) : tag).toLowerCase(Locale.ROOT);
    }
}
