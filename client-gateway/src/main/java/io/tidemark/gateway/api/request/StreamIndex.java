package io.tidemark.gateway.api.request;

import io.tidemark.meta.MetaClient;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The streams by account and name, as of the newest image. Any thread. */
public final class StreamIndex {
    private final MetaClient meta;

    public StreamIndex(MetaClient meta) {
        this.meta = meta;
    }

    /** The revision of the newest image. */
    public long revision() {
        return meta.image().revision();
    }

    public @Nullable StreamAssignment find(String account, String stream) {
        return meta.image().streams().of(account).get(stream);
    }

    /**
     * The stream's own revision that a change is part of: its leader waits for no change of another stream.
     *
     * @param changed the revision that the change was answered with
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
