package io.tidemark.gateway.session.limit;

/**
 * The reply subject {@code _GR_.cluster.server.subject}. A hub in a supercluster of nats-server uses it for a request that
 * came through a gateway.
 */
public final class GatewayReply {
    public static final String PREFIX = "_GR_.";

    /** The prefix, and two hashes of six characters with their dots. */
    private static final int ROUTING_LENGTH = PREFIX.length() + 14;

    private GatewayReply() {}

    /** The subject on which the hub publishes the response. Any other subject is returned unchanged. */
    public static String strip(String subject) {
        return subject.startsWith(PREFIX) && subject.length() > ROUTING_LENGTH
                ? subject.substring(ROUTING_LENGTH)
                : subject;
    }
}
