package io.tidemark.gateway.wire;

import java.util.List;

/**
 * The remote server's description of itself on a leaf node connection: from its CONNECT if the connection is inbound,
 * from its INFO if outbound. Omitted strings are empty.
 *
 * @param isHub the remote wants to be the hub, although it opened the connection
 * @param language set only by clients
 * @param infoOnConnect the remote will send a second INFO after CONNECT ({@code info_on_connect})
 * @param connectInfo this is that second INFO ({@code connect_info})
 * @param hasLeafUrls the INFO has addresses for leaf nodes ({@code leafnode_urls})
 * @param wantsIsolation the remote wants no interest of other leaf nodes
 * @param denied subjects that the remote doesn't want to receive
 */
public record LeafHello(
        String server,
        String version,

        String cluster,
        String domain,
        boolean isHub,
        String language,
        String nonce,
        boolean tlsRequired,
        boolean infoOnConnect,
        boolean connectInfo,
        boolean hasLeafUrls,
        Offer offer,
        boolean wantsIsolation,
        List<String> denied,
        Bound bound) {
    public LeafHello {
        denied = List.copyOf(denied);
    }

    /**
     * The connection's account and the leaf node's permissions in it.
     *
     * @param account empty until it is known
     * @param receives the subjects that the leaf node may subscribe to
     * @param sends the subjects that the leaf node may publish to
     */
    public record Bound(String account, Subjects receives, Subjects sends) {
        public static final Bound NONE = new Bound("", Subjects.ALL, Subjects.ALL);
    }

    /** The subjects that may cross the connection. If both lists are empty, all may. */
    public record Subjects(List<String> allow, List<String> deny) {
        public static final Subjects ALL = new Subjects(List.of(), List.of());

        public Subjects {
            allow = List.copyOf(allow);
            deny = List.copyOf(deny);
        }
    }

    /**
     * The ways of connecting that an INFO offers.
     *
     * @param urls host:port of the cluster's leaf node listeners
     * @param webSocketUrls host:port of its WebSocket listeners
     */
    public record Offer(List<String> urls, List<String> webSocketUrls, LeafCompression.Mode compression) {
        public Offer {
            urls = List.copyOf(urls);
            webSocketUrls = List.copyOf(webSocketUrls);
        }
    }
}
