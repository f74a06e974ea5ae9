package io.tidemark.meta.image;

import java.util.List;

/**
 * The target of a leadership transfer.
 *
 * @param preferred the node's name; empty for any node that has the tags
 * @param tags tags that the node must have, if no name is given
 */
public record Successor(String preferred, List<String> tags) {
    public Successor {
        tags = List.copyOf(tags);
    }
}
