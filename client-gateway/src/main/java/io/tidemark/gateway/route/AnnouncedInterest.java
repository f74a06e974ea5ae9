package io.tidemark.gateway.route;

import io.tidemark.gateway.route.proto.InterestChange;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.LocalInterest;
import io.tidemark.meta.bootstrap.Announcement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * The interest of other nodes, by the inbound link that announced it. Any thread. The router is updated under this
 * object's lock, so that the cleanup of a lost link can't undo announcements on the link that replaces it.
 */
final class AnnouncedInterest {
    /** Larger sets are removed on another thread, because the lost link's thread also serves the remaining links. */
    static final int FEW = 10_000;

    private final SubjectRouter router;
    private final Executor aside;
    private final Map<InboundLink, Set<LocalInterest>> byLink = new HashMap<>();

    AnnouncedInterest(SubjectRouter router, Executor aside) {
        this.aside = aside;
        this.router = router;
    }

    /** Starts to accept the link's interest changes. */
    synchronized void begin(InboundLink link) {
        byLink.computeIfAbsent(link, key -> new HashSet<>());
    }

    synchronized void change(InboundLink link, InterestChange change) {
        Announcement theirs = link.theirs();
        Set<LocalInterest> held = byLink.get(link);
        if (theirs == null || held == null) {
            return;
        }
        LocalInterest kind =
                new LocalInterest(change.getAccount(), change.getSubject(), change.getQueue(), change.getLeaf());
        if (change.getCount() == 0) {
            held.remove(kind);
        } else {
            held.add(kind);
        }
        router.remoteInterest(theirs.id().node(), kind, change.getCount());
    }

    /** Removes the link's interest, except for entries that another link from the same node has also announced. */
    synchronized void end(InboundLink link) {
        Set<LocalInterest> held = byLink.remove(link);
        Announcement theirs = link.theirs();
        if (held == null || theirs == null) {
            return;
        }
        Runnable forgetting = () -> held.forEach(kind -> forget(theirs.id().node(), kind));
        if (held.size() > FEW) {
            aside.execute(forgetting);
        } else {
            forgetting.run();
        }
    }

    private synchronized void forget(String node, LocalInterest kind) {
        for (Map.Entry<InboundLink, Set<LocalInterest>> other : byLink.entrySet()) {
            Announcement owner = other.getKey().theirs();
            if (owner != null
                    && owner.id().node().equals(node)
                    && other.getValue().contains(kind)) {
                return;
            }
        }
        router.remoteInterest(node, kind, 0);
    }

    /** The number of distinct interest entries that the link has announced. */
    synchronized int count(InboundLink link) {
        return byLink.getOrDefault(link, Set.of()).size();
    }
}
