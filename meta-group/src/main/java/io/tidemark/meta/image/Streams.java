package io.tidemark.meta.image;

import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.GroupId;
import io.tidemark.stream.model.MapView;
import io.tidemark.stream.model.TrackedMap;
import io.tidemark.stream.model.config.StreamSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The streams of an image by their numbers, also found by name, id and group. Immutable: a change makes another one that
 * shares most of this one's memory, and knows what is different, so that nobody has to look at all streams after each change.
 */
public final class Streams extends MapView<Integer, StreamAssignment> {
    public static final Streams NONE = new Streams(
            TrackedMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            TreePMap.empty());

    private final TrackedMap<Integer, StreamAssignment> byNumber;
    private final PMap<String, Integer> numbers;
    private final PMap<String, PSortedMap<String, StreamAssignment>> byAccount;
    private final PMap<GroupId, PSortedMap<Integer, StreamAssignment>> byGroup;
    private final PMap<Origin, PSortedMap<String, StreamAssignment>> mirrors;
    private final PSortedMap<Integer, StreamAssignment> unsettled;

    private Streams(
            TrackedMap<Integer, StreamAssignment> byNumber,
            PMap<String, Integer> numbers,
            PMap<String, PSortedMap<String, StreamAssignment>> byAccount,
            PMap<GroupId, PSortedMap<Integer, StreamAssignment>> byGroup,
            PMap<Origin, PSortedMap<String, StreamAssignment>> mirrors,
            PSortedMap<Integer, StreamAssignment> unsettled) {
        super(byNumber);
        this.byNumber = byNumber;
        this.numbers = numbers;
        this.byAccount = byAccount;
        this.byGroup = byGroup;
        this.mirrors = mirrors;
        this.unsettled = unsettled;
    }

    static Streams of(Map<Integer, StreamAssignment> streams) {
        if (streams instanceof Streams known) {
            return known;
        }
        Streams all = NONE;
        for (StreamAssignment stream : streams.values()) {
            all = all.with(stream);
        }
        return all;
    }

    /** With the stream in the place of the one that has its number. */
    public Streams with(StreamAssignment stream) {
        StreamAssignment before = byNumber.get(stream.number());
        Streams rest = before == null ? this : without(before);
        Integer number = stream.number();
        String name = stream.config().name();
        return new Streams(
                byNumber.with(number, stream),
                rest.numbers.plus(stream.id().value(), number),
                changed(rest.byAccount, stream.account(), names -> names.plus(name, stream)),
                changed(rest.byGroup, stream.group(), group -> group.plus(number, stream)),
                rest.mirrorsChanged(stream, names -> names.plus(name, stream)),
                isUnsettled(stream) ? rest.unsettled.plus(number, stream) : rest.unsettled);
    }

    public Streams without(StreamAssignment stream) {
        Integer number = stream.number();
        return new Streams(
                byNumber.without(number),
                numbers.minus(stream.id().value()),
                changed(
                        byAccount,
                        stream.account(),
                        names -> names.minus(stream.config().name())),
                changed(byGroup, stream.group(), group -> group.minus(number)),
                mirrorsChanged(stream, names -> names.minus(stream.config().name())),
                unsettled.minus(number));
    }

    /** Without the key where nothing is left under it. */
    private static <A, K extends Comparable<? super K>> PMap<A, PSortedMap<K, StreamAssignment>> changed(
            PMap<A, PSortedMap<K, StreamAssignment>> all,
            A key,
            Function<PSortedMap<K, StreamAssignment>, PSortedMap<K, StreamAssignment>> change) {
        PSortedMap<K, StreamAssignment> present = all.get(key);
        PSortedMap<K, StreamAssignment> next = change.apply(present == null ? TreePMap.empty() : present);
        return next.isEmpty() ? all.minus(key) : all.plus(key, next);
    }

    private static boolean isUnsettled(StreamAssignment stream) {
        return !stream.givenUp().isEmpty() || stream.replicas().former() != null;
    }

    /** A stream that others mirror, whether it exists or not. */
    private record Origin(String account, String name) {}

    private PMap<Origin, PSortedMap<String, StreamAssignment>> mirrorsChanged(
            StreamAssignment stream, UnaryOperator<PSortedMap<String, StreamAssignment>> change) {
        StreamSource origin = stream.config().origins().mirror();
        return origin == null || origin.external() != null
                ? mirrors
                : changed(mirrors, new Origin(stream.account(), origin.name()), change);
    }

    /** Names of the stream's mirrors in its own account, sorted. */
    public Set<String> mirrorsOf(String account, String name) {
        return mirrors.getOrDefault(new Origin(account, name), TreePMap.empty()).keySet();
    }

    /** Numbers of the streams that may be otherwise than in an earlier image, those that are new or gone among them. */
    public Set<Integer> since(Streams earlier) {
        return byNumber.since(earlier.byNumber);
    }

    /** The account's, by name. */
    public SortedMap<String, StreamAssignment> of(String account) {
        PSortedMap<String, StreamAssignment> names = byAccount.get(account);
        return names == null ? TreePMap.empty() : names;
    }

    public @Nullable StreamAssignment withId(StreamId id) {
        Integer number = numbers.get(id.value());
        return number == null ? null : byNumber.get(number);
    }

    /** The streams that live in the group. */
    public Collection<StreamAssignment> in(GroupId group) {
        PSortedMap<Integer, StreamAssignment> streams = byGroup.get(group);
        return streams == null ? Set.of() : streams.values();
    }

    /** Whether a stream lives in the group, or still has to get what it left there. */
    public boolean isInUse(GroupId group) {
        return byGroup.containsKey(group)
                || unsettled().stream()
                        .anyMatch(stream -> group.equals(stream.replicas().former()));
    }

    /** One collection for each group: the streams that live in it, which have their replicas in common. */
    public Collection<Collection<StreamAssignment>> groups() {
        return byGroup.values().stream()
                .sorted(Comparator.comparing(PSortedMap::firstKey))
                .<Collection<StreamAssignment>>map(Map::values)
                .toList();
    }

    /** The streams that have given up subjects, or are leaving a group. */
    public Collection<StreamAssignment> unsettled() {
        return unsettled.values();
    }
}
