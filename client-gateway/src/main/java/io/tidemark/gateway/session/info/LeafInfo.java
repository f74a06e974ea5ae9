package io.tidemark.gateway.session.info;

import java.util.List;

/**
 * A leaf node connection, as monitoring shows it.
 *
 * @param server the other one's name
 * @param isSpoke this node went there: it is the other one's leaf
 * @param subjects what the other side listens to
 */
public record LeafInfo(SessionInfo session, String server, boolean isSpoke, List<String> subjects) {
    public LeafInfo {
        subjects = List.copyOf(subjects);
    }
}
