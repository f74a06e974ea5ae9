package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.InterestView.Watch;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.subject.interest.SubjectTree;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Streams;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps subjects to the streams that capture them, as of the latest meta image. Updates are atomic, so a subject that
 * moves between streams always matches exactly one. Updated by one thread, read by any.
 */
public final class StreamSubjects {
    /** The subjects of all acks and flow control responses. */
    static final List<String> ALL_RESPONSES = List.of("$JS.ACK.>", "$JS.FC.>");

    private volatile Map<String, SubjectTree<StreamTarget>> byAccount = new ConcurrentHashMap<>();
    private volatile long generation;
    private volatile int featureLevel;

    /** The templates by account. One matches only subjects that no stream captures. */
    private volatile Map<String, SubjectTree<StreamTarget>> templates = Map.of();

    private volatile StreamCreator creator = StreamCreator.NONE;

    /** The ack subjects of the streams' consumers, by account. */
    private volatile Map<String, Set<String>> acks = new ConcurrentHashMap<>();

    private final Map<String, List<Consumer<String>>> watchers = new ConcurrentHashMap<>();

    private volatile BiConsumer<String, String> whenChanged = (account, subject) -> {};

    /** The streams as of the last update. Owned by the writer. */
    private Streams known = Streams.NONE;

    /** Applies the image. Changes that affect only consumers are ignored. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    public void update(MetaImage image) {
        featureLevel = image.featureLevel();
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

    /** Replaces the templates. Call from the thread that calls {@link #update}. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    public void templates(List<StreamTemplate> all, StreamCreator newCreator) {
        Map<String, SubjectTree<StreamTarget>> before = templates;
        Map<String, SubjectTree<StreamTarget>> fresh = new HashMap<>();
        for (StreamTemplate template : all) {
            StreamTarget target = new StreamTarget(
                    StreamTarget.TEMPLATE, template.name(), template.config().noAck());
            SubjectTree<StreamTarget> tree = fresh.computeIfAbsent(template.account(), name -> new SubjectTree<>());
            template.config().subjects().forEach(subject -> tree.add(subject, target));
        }
        creator = newCreator;
        templates = fresh;
        generation++;
        for (Map<String, SubjectTree<StreamTarget>> trees : List.of(before, fresh)) {
            trees.forEach((account, tree) -> tree.each((subject, target) -> {
                whenChanged.accept(account, subject);
                watchers.getOrDefault(account, List.of()).forEach(watcher -> watcher.accept(subject));
            }));
        }
    }

    StreamCreator creator() {
        return creator;
    }

    /** The account's streams and its templates, as far as it has any. */
    private Stream<SubjectTree<StreamTarget>> trees(String account) {
        return Stream.of(byAccount, templates).map(trees -> trees.get(account)).filter(Objects::nonNull);
    }

    private static boolean isChanged(@Nullable StreamAssignment before, @Nullable StreamAssignment now) {
        return before == null || now == null || !before.config().equals(now.config());
    }

    private void change(@Nullable StreamAssignment before, @Nullable StreamAssignment now) {
        // Add before removing, so that a subject that the stream keeps never goes unmatched.
        if (now != null) {
            add(now, byAccount, acks);
        }
        if (before != null) {
            remove(before, now);
        }
    }

    /** Replaces all trees at once, because a subject may have moved between streams. */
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
                .addAll(acks(target));
    }

    /** Removes the subjects that the stream no longer captures. */
    private void remove(StreamAssignment old, @Nullable StreamAssignment now) {
        SubjectTree<StreamTarget> tree = byAccount.get(old.account());
        Set<String> kept = now == null ? Set.of() : new HashSet<>(now.config().subjects());
        for (String subject : old.config().subjects()) {
            if (tree != null && !kept.contains(subject)) {
                tree.remove(subject, other -> other.number() == old.number());
            }
        }
        if (now == null) {
            acks(target(old)).forEach(acks.getOrDefault(old.account(), Set.of())::remove);
        }
    }

    private static StreamTarget target(StreamAssignment stream) {
        return new StreamTarget(
                stream.number(),
                stream.config().name(),
                stream.config().noAck(),
                stream.config().features().allowBatched(),
                !StreamTemplate.ownerOf(stream.config()).isEmpty());
    }

    private void tell(@Nullable StreamAssignment stream) {
        if (stream != null) {
            stream.config().subjects().forEach(subject -> whenChanged.accept(stream.account(), subject));
            for (Consumer<String> watcher : watchers.getOrDefault(stream.account(), List.of())) {
                stream.config().subjects().forEach(watcher);
                acks(target(stream)).forEach(watcher);
            }
        }
    }

    /** The wildcards for the acks and flow control responses of the stream's consumers. */
    private static List<String> acks(StreamTarget stream) {
        return ALL_RESPONSES.stream()
                .map(all -> all.replace(">", stream.name() + ".>"))
                .toList();
    }

    /** Visits the subjects of the account's streams and the ack subjects of their consumers. */
    void each(String account, Consumer<String> found) {
        trees(account).forEach(tree -> tree.each((subject, stream) -> found.accept(subject)));
        acks.getOrDefault(account, Set.of()).forEach(found);
    }

    /** Visits the stream subjects of all accounts. A subject of several streams is visited more than once. */
    void each(BiConsumer<String, String> found) {
        for (Map<String, SubjectTree<StreamTarget>> trees : List.of(byAccount, templates)) {
            trees.forEach((account, tree) -> tree.each((subject, stream) -> found.accept(account, subject)));
        }
    }

    /**
     * Sets a callback that receives an account and a subject whenever streams may have started or stopped capturing
     * that subject.
     */
    void whenChanged(BiConsumer<String, String> onChange) {
        whenChanged = onChange;
    }

    /** True if exactly this subject is a stream's configured subject or its ack wildcard. */
    boolean isTaken(String account, String subject) {
        return trees(account).anyMatch(tree -> tree.holds(subject))
                || acks.getOrDefault(account, Set.of()).contains(subject);
    }

    /** Calls {@code onChange} with the subjects and the ack wildcard of each of the account's streams that changes. */
    Watch watch(String account, Consumer<String> onChange) {
        watchers.computeIfAbsent(account, name -> new CopyOnWriteArrayList<>()).add(onChange);
        return () -> watchers.getOrDefault(account, List.of()).remove(onChange);
    }

    int featureLevel() {
        return featureLevel;
    }

    /** Increases whenever streams or their configs change. */
    long generation() {
        return generation;
    }

    /** See {@link SubjectTree#ignoresTokensFrom}. */
    boolean ignoreTokensFrom(int from, String account, String subject) {
        return trees(account).allMatch(tree -> tree.ignoresTokensFrom(from, subject));
    }

    /**
     * Visits the account's streams that capture the literal subject. A stream with several subjects may be visited more
     * than once.
     */
    void match(String account, String subject, Consumer<? super StreamTarget> found) {
        SubjectTree<StreamTarget> tree = byAccount.get(account);
        SubjectTree<StreamTarget> fallback = templates.get(account);
        if (fallback == null) {
            if (tree != null) {
                tree.match(subject, found);
            }
            return;
        }
        List<StreamTarget> targets = new ArrayList<>(1);
        if (tree != null) {
            tree.match(subject, targets::add);
        }
        if (targets.isEmpty()) {
            fallback.match(subject, targets::add);
        }
        targets.forEach(found);
    }
}
