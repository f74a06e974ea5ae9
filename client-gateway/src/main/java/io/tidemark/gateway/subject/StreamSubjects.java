package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.InterestView.Watch;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.subject.interest.SubjectTree;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Streams;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Which streams take which subjects, as of the newest image: they change all at once, so that a subject that moves from one
 * stream to another always has exactly one. Updated by one thread, read by any.
 */
public final class StreamSubjects {
    private static final String ACKS = "$JS.ACK.";

    private volatile Map<String, SubjectTree<StreamTarget>> byAccount = new ConcurrentHashMap<>();
    private volatile long generation;
    /** By account: what its consumers hear. */
    private volatile Map<String, Set<String>> acks = new ConcurrentHashMap<>();

    private final Map<String, List<Consumer<String>>> watchers = new ConcurrentHashMap<>();

    private volatile BiConsumer<String, String> whenChanged = (account, subject) -> {};

    /** As of the last update. Owned by the writer. */
    private Streams known = Streams.NONE;

    /** Takes what the image says. Where only consumers changed, nothing does here. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    public void update(MetaImage image) {
        Streams before = known;
        known = image.streams();
        List<Integer> changed = known.since(before).stream()
                .filter(number -> isChanged(before.get(number), known.get(number)))
                .toList();
        if (changed.isEmpty()) {
            return;
        }
        if (changed.size() == 1) {
            change(before.get(changed.get(0)), known.get(changed.get(0)));
        } else {
            rebuild();
        }
        generation++;
        for (int number : changed) {
            tell(before.get(number));
            tell(known.get(number));
        }
    }

    private static boolean isChanged(@Nullable StreamAssignment before, @Nullable StreamAssignment now) {
        return before == null || now == null || !before.config().equals(now.config());
    }

    private void change(@Nullable StreamAssignment before, @Nullable StreamAssignment now) {
        // First what comes: a subject that the stream keeps always has it.
        if (now != null) {
            add(now, byAccount, acks);
        }
        if (before != null) {
            remove(before, now);
        }
    }

    /** A subject may have gone from one stream to another. */
    private void rebuild() {
        Map<String, SubjectTree<StreamTarget>> fresh = new ConcurrentHashMap<>();
        Map<String, Set<String>> freshAcks = new ConcurrentHashMap<>();
        known.values().forEach(stream -> add(stream, fresh, freshAcks));
        acks = freshAcks;
        byAccount = fresh;
    }

    private static void add(
            StreamAssignment stream, Map<String, SubjectTree<StreamTarget>> trees, Map<String, Set<String>> acks) {
        StreamTarget target = target(stream);
        SubjectTree<StreamTarget> tree = trees.computeIfAbsent(stream.account(), name -> new SubjectTree<>());
        for (String subject : stream.config().subjects()) {
            tree.replace(subject, other -> other.number() == target.number(), target);
        }
        acks.computeIfAbsent(stream.account(), name -> ConcurrentHashMap.newKeySet())
                .add(acks(target));
    }

    /** Takes away what the stream doesn't take any more. */
    private void remove(StreamAssignment old, @Nullable StreamAssignment now) {
        SubjectTree<StreamTarget> tree = byAccount.get(old.account());
        Set<String> kept = now == null ? Set.of() : new HashSet<>(now.config().subjects());
        for (String subject : old.config().subjects()) {
            if (tree != null && !kept.contains(subject)) {
                tree.remove(subject, other -> other.number() == old.number());
            }
        }
        if (now == null) {
            acks.getOrDefault(old.account(), Set.of()).remove(acks(target(old)));
        }
    }

    private static StreamTarget target(StreamAssignment stream) {
        return new StreamTarget(
                stream.number(),
                stream.config().name(),
                stream.config().noAck(),
                stream.config().features().allowBatched());
    }

    private void tell(@Nullable StreamAssignment stream) {
        if (stream != null) {
            stream.config().subjects().forEach(subject -> whenChanged.accept(stream.account(), subject));
            for (Consumer<String> watcher : watchers.getOrDefault(stream.account(), List.of())) {
                stream.config().subjects().forEach(watcher);
                watcher.accept(acks(target(stream)));
            }
        }
    }

    private static void each(@Nullable SubjectTree<StreamTarget> tree, Consumer<String> found) {
        if (tree != null) {
            tree.each((subject, stream) -> {
                found.accept(subject);
                found.accept(acks(stream));
            });
        }
    }

    /** Where the stream's consumers get their acks. */
    private static String acks(StreamTarget stream) {
        return ACKS + stream.name() + ".>";
    }

    /** Shows the subjects that the account's streams take, and those that their consumers hear. */
    void each(String account, Consumer<String> found) {
        each(byAccount.get(account), found);
    }

    /** Shows each account's subjects that streams take; one that several take comes more than once. */
    void each(BiConsumer<String, String> found) {
        byAccount.forEach((account, tree) -> tree.each((subject, stream) -> found.accept(account, subject)));
    }

    /** From here on {@code onChange} is called with an account and a subject whenever streams may have begun or ended to take it. */
    void whenChanged(BiConsumer<String, String> onChange) {
        whenChanged = onChange;
    }

    /** True for one of exactly these subjects. */
    boolean isTaken(String account, String subject) {
        SubjectTree<StreamTarget> tree = byAccount.get(account);
        if (tree == null) {
            return false;
        }
        return tree.holds(subject) || acks.getOrDefault(account, Set.of()).contains(subject);
    }

    /** Calls {@code onChange} with the account's subjects of that kind whenever streams change. */
    Watch watch(String account, Consumer<String> onChange) {
        watchers.computeIfAbsent(account, name -> new CopyOnWriteArrayList<>()).add(onChange);
        return () -> watchers.getOrDefault(account, List.of()).remove(onChange);
    }

    /** Rises whenever streams or their configs change. */
    long generation() {
        return generation;
    }

    /** See {@link SubjectTree#ignoresTokensFrom}. */
    boolean ignoreTokensFrom(int from, String account, String subject) {
        SubjectTree<StreamTarget> tree = byAccount.get(account);
        return tree == null || tree.ignoresTokensFrom(from, subject);
    }

    /** Shows the account's streams that take the literal subject; one with several subjects may come more than once. */
    void match(String account, String subject, Consumer<? super StreamTarget> found) {
        SubjectTree<StreamTarget> tree = byAccount.get(account);
        if (tree != null) {
            tree.match(subject, found);
        }
    }
}
