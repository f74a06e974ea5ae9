package io.tidemark.gateway.session.info;

import java.util.List;

/**
 * The monitoring data of a leaf node connection.
 *
 * @param server the remote server's name
 * @param isSpoke true if the remote server is the hub
 * @param subjects the remote server's interest
 */
public record LeafInfo(
        SessionInfo session, String server, boolean isSpoke, List<String> subjects, long droppedMessages) {
    public LeafInfo {
        subjects = List.copyOf(subjects);
    }
}
