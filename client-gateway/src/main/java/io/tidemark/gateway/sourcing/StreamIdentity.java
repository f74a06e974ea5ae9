package io.tidemark.gateway.sourcing;

import io.tidemark.gateway.json.GoTime;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.model.ShortHash;

/** Distinguishes a stream from earlier streams with the same name, as nats-server does. */
public final class StreamIdentity {
    /** Holds the expected identity in the request for a sourcing consumer, and the actual one in the response. */
    public static final String HEADER = "Nats-Stream-Identity";

    private StreamIdentity() {}

    public static String of(StreamAssignment stream) {
        return ShortHash.of(GoTime.format(stream.createdAtNanos()));
    }
}
