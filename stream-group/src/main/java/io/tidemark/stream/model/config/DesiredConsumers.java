package io.tidemark.stream.model.config;

import io.tidemark.stream.model.MapView;
import io.tidemark.stream.model.TrackedMap;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** A stream's desired consumers, keyed by name and also searchable by ID. Immutable, like {@link TrackedMap}. */
public final class DesiredConsumers extends MapView<String, DesiredConsumer> {
    public static final DesiredConsumers NONE = new DesiredConsumers(TrackedMap.empty(), HashTreePMap.empty());

    private final TrackedMap<String, DesiredConsumer> byName;
    private final PMap<String, String> names;

    private DesiredConsumers(TrackedMap<String, DesiredConsumer> byName, PMap<String, String> names) {
        super(byName);
        this.byName = byName;
        this.names = names;
    }

    public static DesiredConsumers of(Collection<DesiredConsumer> consumers) {
        DesiredConsumers all = NONE;
        for (DesiredConsumer consumer : consumers) {
            all = all.with(consumer);
        }
        return all;
    }

    /** A copy with this consumer added, replacing any of the same name. */
    public DesiredConsumers with(DesiredConsumer consumer) {
        String name = consumer.config().name();
        DesiredConsumer before = byName.get(name);
        PMap<String, String> others = before == null ? names : names.minus(before.id());
        return new DesiredConsumers(byName.with(name, consumer), others.plus(consumer.id(), name));
    }

    public DesiredConsumers without(String name) {
        DesiredConsumer before = byName.get(name);
        return before == null ? this : new DesiredConsumers(byName.without(name), names.minus(before.id()));
    }

    public @Nullable DesiredConsumer withId(String id) {
        String name = names.get(id);
        return name == null ? null : byName.get(name);
    }

    /** The names of the consumers that may differ from {@code earlier}, including added and removed ones. */
    public Set<String> since(DesiredConsumers earlier) {
        return byName.since(earlier.byName);
    }
}
