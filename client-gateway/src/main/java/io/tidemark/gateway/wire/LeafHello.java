package io.tidemark.gateway.wire;

import java.util.List;

/**
 * What the server on the other side of a leaf node connection says of itself: in CONNECT where it has come, in INFO where this
 * one went there. Texts are empty where it doesn't say them.
 *
 * @param isHub it wants this server to be its leaf, although it has come
 * @param language only clients have one
 * @param isAnswered its INFO comes again, behind CONNECT
 * @param isAnswer this is that INFO
 * @param isOfLeafs it has an address for leaf nodes
 * @param denied subjects that it doesn't want
 */
public record LeafHello(
        String server,
        String cluster,
        String domain,
        boolean isHub,
        String language,
        String nonce,
        boolean tlsRequired,
        boolean isAnswered,
        boolean isAnswer,
        boolean isOfLeafs,
        List<String> denied,
        Bound bound) {
    public LeafHello {
        denied = List.copyOf(denied);
    }

    /**
     * The account that the connection belongs to, and what the leaf may do there.
     *
     * @param account empty before that is known
     * @param receives what it may subscribe to
     * @param sends what it may publish to
     */
    public record Bound(String account, Subjects receives, Subjects sends) {
        public static final Bound NONE = new Bound("", Subjects.ALL, Subjects.ALL);
    }

    /** The subjects that may cross the link; both lists are empty where all may. */
    public record Subjects(List<String> allow, List<String> deny) {
        public static final Subjects ALL = new Subjects(List.of(), List.of());

        public Subjects {
            allow = List.copyOf(allow);
            deny = List.copyOf(deny);
        }
    }
}
