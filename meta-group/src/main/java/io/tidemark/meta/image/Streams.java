package io.tidemark.meta.image;

import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.GroupId;
import io.tidemark.stream.model.MapView;
import io.tidemark.stream.model.TrackedMap;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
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
 * The streams of an image, keyed by number and also indexed by name, id and group. Immutable: a change creates a new
 * instance that shares most of its memory with this one and tracks the difference, so that no caller has to scan all
 * streams after each change.
 */
public final class Streams extends MapView<Integer, StreamAssignment> {
    public static final Streams NONE = new Streams(
            TrackedMap.empty(),
            HashTreePMap.empty(),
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
    private final PMap<Origin, PSortedMap<String, StreamAssignment>> byTemplate;
    private final PSortedMap<Integer, StreamAssignment> unsettled;

    private Streams(
            TrackedMap<Integer, StreamAssignment> byNumber,
            PMap<String, Integer> numbers,
            PMap<String, PSortedMap<String, StreamAssignment>> byAccount,
            PMap<GroupId, PSortedMap<Integer, StreamAssignment>> byGroup,
            PMap<Origin, PSortedMap<String, StreamAssignment>> mirrors,
            PMap<Origin, PSortedMap<String, StreamAssignment>> byTemplate,
            PSortedMap<Integer, StreamAssignment> unsettled) {
        super(byNumber);
        this.byNumber = byNumber;
        this.numbers = numbers;
        this.byAccount = byAccount;
        this.byGroup = byGroup;
        this.mirrors = mirrors;
        this.byTemplate = byTemplate;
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

    /** A copy with this stream, replacing any stream with the same number. */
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
                rest.templateChanged(stream, names -> names.plus(name, stream)),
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
                templateChanged(stream, names -> names.minus(stream.config().name())),
                unsettled.minus(number));
    }

    /** Applies the change to one key's map, and removes the key if that map becomes empty. */
    private static <A, K extends Comparable<? super K>> PMap<A, PSortedMap<K, StreamAssignment>> changed(
            PMap<A, PSortedMap<K, StreamAssignment>> all,
            A key,
            Function<PSortedMap<K, StreamAssignment>, PSortedMap<K, StreamAssignment>> change) {
        PSortedMap<K, StreamAssignment> present = all.get(key);
        PSortedMap<K, StreamAssignment> next = change.apply(present == null ? TreePMap.empty() : present);
        return next.isEmpty() ? all.minus(key) : all.plus(key, next);
    }

    private static boolean isUnsettled(StreamAssignment stream) {
        return !stream.released().isEmpty() || stream.replicas().former() != null;
    }

    /** The origin of a mirror or the template of a stream, whether or not it exists. */
    private record Origin(String account, String name) {}

    private PMap<Origin, PSortedMap<String, StreamAssignment>> mirrorsChanged(
            StreamAssignment stream, UnaryOperator<PSortedMap<String, StreamAssignment>> change) {
        StreamSource origin = stream.config().origins().mirror();
        return origin == null ? mirrors : changed(mirrors, new Origin(stream.account(), origin.name()), change);
    }

    private PMap<Origin, PSortedMap<String, StreamAssignment>> templateChanged(
            StreamAssignment stream, UnaryOperator<PSortedMap<String, StreamAssignment>> change) {
        String owner = StreamTemplate.ownerOf(stream.config());
        return owner.isEmpty() ? byTemplate : changed(byTemplate, new Origin(stream.account(), owner), change);
    }

    /** The streams that a template of this name has created, by name. */
    public SortedMap<String, StreamAssignment> ofTemplate(String account, String template) {
        return byTemplate.getOrDefault(new Origin(account, template), TreePMap.empty());
    }

    /** Names of the stream's mirrors in its own account, sorted. */
    public List<String> mirrorsOf(String account, String name) {
        return mirrorsOfAny(account, name).stream()
                .map(StreamAssignment::config)
                .filter(config -> config.origins().all().get(0).external() == null)
                .map(config -> config.name())
                .toList();
    }

    /** The account's mirrors of streams with this name, in any account or domain, sorted by name. */
    public Collection<StreamAssignment> mirrorsOfAny(String account, String name) {
        return mirrors.getOrDefault(new Origin(account, name), TreePMap.empty()).values();
    }

    /** The numbers of the streams that may differ from an earlier image, including new and deleted ones. */
    public Set<Integer> since(Streams earlier) {
        return byNumber.since(earlier.byNumber);
    }

    /** The account's streams, by name. */
    public SortedMap<String, StreamAssignment> of(String account) {
        PSortedMap<String, StreamAssignment> names = byAccount.get(account);
        return names == null ? TreePMap.empty() : names;
    }

    public @Nullable StreamAssignment withId(StreamId id) {
        Integer number = numbers.get(id.value());
        return number == null ? null : byNumber.get(number);
    }

    /** The streams in the group. */
    public Collection<StreamAssignment> in(GroupId group) {
        PSortedMap<Integer, StreamAssignment> streams = byGroup.get(group);
        return streams == null ? Set.of() : streams.values();
    }

    /** Whether the group holds a stream, or a stream that left it still needs its data as a seed. */
    public boolean isInUse(GroupId group) {
        return byGroup.containsKey(group)
                || unsettled().stream()
                        .anyMatch(stream -> group.equals(stream.replicas().former()));
    }

    /** The streams of each group, one collection per group. The streams of a group share their replicas. */
    public Collection<Collection<StreamAssignment>> groups() {
        return byGroup.values().stream()
                .sorted(Comparator.comparing(PSortedMap::firstKey))
                .<Collection<StreamAssignment>>map(Map::values)
                .toList();
    }

    /** The streams that have released subjects or are leaving a group. */
    public Collection<StreamAssignment> unsettled() {
        return unsettled.values();
    }
}
