package io.tidemark.meta.image;

import java.util.List;

/**
 * The node that is to lead a group next.
 *
 * @param preferred its name; empty: whichever has the tags
 * @param tags that it must have, where no name is given
 */
public record Successor(String preferred, List<String> tags) {
    public Successor {
        tags = List.copyOf(tags);
    }
}
