package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.InterestView.Watch;
import io.tidemark.gateway.subject.interest.Interest;
import io.tidemark.gateway.subject.interest.LeafInterest;
import io.tidemark.gateway.subject.interest.RemoteInterest;
import io.tidemark.gateway.subject.interest.SubjectTree;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.stream.model.subject.Subject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/** One account's subject space: its interest, and the watchers of changes to that interest. Any thread. */
final class AccountSubjects {
    private final String name;
    private final SubjectTree<Interest> interest = new SubjectTree<>();
    private final Map<String, List<Runnable>> watchers = new ConcurrentHashMap<>();
    private final List<BiConsumer<String, String>> ofAll = new CopyOnWriteArrayList<>();
    private final List<Runnable> ofTopology = new CopyOnWriteArrayList<>();
    private final Map<String, SharedHub> hubs = new ConcurrentHashMap<>();
    private volatile SubjectMappings mappings = SubjectMappings.NONE;

    AccountSubjects(String name) {
        this.name = name;
    }

    /** The mappings applied to subjects that the account's clients publish to. */
    SubjectMappings mappings() {
        return mappings;
    }

    void mappings(SubjectMappings changed) {
        boolean hasOtherSources = !changed.sources().equals(mappings.sources());
        mappings = changed;
        if (hasOtherSources) {
            topologyChanged();
        }
    }

    /** The hubs that any node of this cluster is connected to, by origin. */
    Map<String, SharedHub> hubs() {
        return hubs;
    }

    /** Attributes a hub's interest, as announced by any node, to the one {@link SharedHub}. */
    Interest withSharedHub(Interest found) {
        if (found instanceof RemoteInterest remote && !remote.leaf().isEmpty()) {
            SharedHub hub = hubs.get(remote.leaf());
            if (hub != null && hub.isConnected(remote.node())) {
                return new LeafInterest(hub, remote.queue(), remote.count());
            }
        }
        return found;
    }

    /** Whether a subscription on any node or leaf node has exactly this subject and queue group. */
    boolean hasSubscription(String subject, String queue) {
        return interest.anyAt(
                subject,
                each -> each.queue().equals(queue)
                        && (each instanceof Subscription
                                || each instanceof RemoteInterest
                                || each instanceof LeafInterest));
    }

    /** Calls {@code onChange} when the mappings, the importers of streams or the connections to hubs change. */
    Watch watchTopology(Runnable onChange) {
        ofTopology.add(onChange);
        return () -> ofTopology.remove(onChange);
    }

    void topologyChanged() {
        tell(ofTopology);
    }

    String name() {
        return name;
    }

    SubjectTree<Interest> interest() {
        return interest;
    }

    /** Calls {@code onChange} when interest in the literal subject is added or removed. */
    Watch watch(String subject, Runnable onChange) {
        watchers.compute(subject, (key, old) -> {
            List<Runnable> list = old == null ? new CopyOnWriteArrayList<>() : old;
            list.add(onChange);
            return list;
        });
        return () -> watchers.computeIfPresent(subject, (key, list) -> {
            list.remove(onChange);
            return list.isEmpty() ? null : list;
        });
    }

    /** Calls {@code onChange} with each subject and queue whose interest changes. */
    Watch watchAll(BiConsumer<String, String> onChange) {
        ofAll.add(onChange);
        return () -> ofAll.remove(onChange);
    }

    /**
     * Notifies the watchers of every literal subject that {@code subject} matches, and the watchers of all subjects.
     */
    void changed(String subject, String queue) {
        for (BiConsumer<String, String> watcher : ofAll) {
            watcher.accept(subject, queue);
        }
        if (watchers.isEmpty()) {
            return;
        }
        if (!Subject.hasWildcard(subject)) {
            tell(watchers.get(subject));
            return;
        }
        Subject pattern = new Subject(subject);
        watchers.forEach((literal, list) -> {
            if (pattern.matches(literal)) {
                tell(list);
            }
        });
    }

    private static void tell(@org.jspecify.annotations.Nullable List<Runnable> list) {
        if (list != null) {
            list.forEach(Runnable::run);
        }
    }
}
