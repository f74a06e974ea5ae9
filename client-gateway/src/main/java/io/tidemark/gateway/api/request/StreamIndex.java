package io.tidemark.gateway.api.request;

import io.tidemark.meta.MetaClient;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Looks up streams by account and name in the latest meta image. Thread-safe. */
public final class StreamIndex {
    private final MetaClient meta;

    public StreamIndex(MetaClient meta) {
        this.meta = meta;
    }

    /** The revision of the latest meta image. */
    public long revision() {
        return meta.image().revision();
    }

    public @Nullable StreamAssignment find(String account, String stream) {
        return meta.image().streams().of(account).get(stream);
    }

    /**
     * Returns the stream's own revision that includes a change, so that its leader doesn't wait for a change to another
     * stream.
     *
     * @param changed the revision that the meta group returned for the change
     */
    public long revision(String account, String stream, long changed) {
        StreamAssignment found = find(account, stream);
        return found == null ? changed : Math.min(changed, found.revision());
    }

    /** The account's streams, sorted by name. */
    public Collection<StreamAssignment> all(String account) {
        return meta.image().streams(account);
    }
}
