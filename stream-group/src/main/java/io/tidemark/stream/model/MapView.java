package io.tidemark.stream.model;

import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A read-only view of an immutable map. Subclasses add information about the entries or further lookups. */
public abstract class MapView<K, V> extends AbstractMap<K, V> {
    private final Map<K, V> shown;

    protected MapView(Map<K, V> shown) {
        this.shown = shown;
    }

    @Override
    public final int size() {
        return shown.size();
    }

    @Override
    public final boolean containsKey(@Nullable Object key) {
        return shown.containsKey(key);
    }

    @Override
    public final @Nullable V get(@Nullable Object key) {
        return shown.get(key);
    }

    @Override
    public final Set<Map.Entry<K, V>> entrySet() {
        return shown.entrySet();
    }
}
