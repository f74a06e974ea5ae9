package io.tidemark.meta.bootstrap;

import java.util.Collection;

/**
 * The nodes at the other ends of this node's node-to-node links; implemented by the client front end's routes.
 * Thread-safe.
 *
 * <p>A link between two clusters carries only announcements, and only while one side is {@code YIELDING}; a link
 * between {@code MEMBER}s of different clusters is refused. Two live nodes with the same name refuse each other.
 */
public interface Neighbours {
    /** Sends the announcement to all current and future neighbours, replacing the previous one. */
    void announce(Announcement mine);

    /** The latest announcements of the nodes to which a link is up; one per name. */
    Collection<Announcement> present();

    /** The number of configured routes, excluding those that turned out to lead to this node itself. */
    int routesToOthers();

    /**
     * Describes the information still expected from reachable nodes: a response, or the nodes they know. Empty if there
     * is none; an unreachable node isn't waited for.
     */
    default String waitsFor() {
        return "";
    }

    /** Calls {@code changed} whenever {@link #present()} or {@link #routesToOthers()} has changed. */
    void watch(Runnable changed);
}
