package io.tidemark.gateway.subject.interest;

import java.util.List;

/**
 * The remote server of a leaf node connection, whether hub or leaf. It subscribes on behalf of its own clients and
 * receives each message once. Any thread.
 */
public interface Leaf {
    /** The prefix of a hub's origin. One hub's interest isn't propagated to other hubs. */
    String HUB = "hub:";

    /** The prefix of the subjects that detect loops. */
    String LOOP_PREFIX = "$LDS.";

    /** The origin of a hub. One account here may be connected to several accounts of the hub. */
    static String hubOrigin(String cluster, String domain, String hubAccount) {
        return HUB + cluster + " " + domain + " " + hubAccount;
    }

    /** Whether two origins name the same server or cluster. */
    static boolean isSameCluster(String one, String other) {
        return one.equals(other)
                || one.startsWith(HUB) && other.startsWith(HUB) && one.split(" ")[0].equals(other.split(" ")[0]);
    }

    /** Identifies the connection in message traces. */
    default MessageTrace.Connection connection() {
        return new MessageTrace.Connection(MessageTrace.Kind.LEAF, 0, origin());
    }

    /** Tags messages from this server, also on other nodes, so that they aren't sent back to it. Never empty. */
    String origin();

    /**
     * Sends a message for the server's plain subscribers and for one member of each of these queue groups.
     *
     * @param to the subject that subscriptions match; the message may carry another one
     * @return false if the message was refused
     */
    boolean deliver(String to, Message message, List<String> queues);

    /** False if consumers should pause their deliveries. */
    default boolean hasRoom() {
        return true;
    }
}
