package io.tidemark.gateway.subject.interest;

import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.storage.Bytes;

/**
 * A node without a store relays its clients' API requests without their users. For the requests that may need more rights than
 * that of their own subject, a header says whether the user may publish everything.
 */
public final class RelayedPermissions {
    private static final String HEADER = "Tidemark-May-Publish";

    private RelayedPermissions() {}

    /** The headers to relay. A client's own word doesn't count. */
    public static Bytes headers(InternalService.Request request) {
        if (!needsPermissions(request.subject())) {
            return request.headers();
        }
        Bytes own = NatsHeaders.find(request.headers(), HEADER).isEmpty() ? request.headers() : Bytes.EMPTY;
        return request.requester().mayPublish().test(">") ? NatsHeaders.append(own, HEADER, ">") : own;
    }

    public static boolean mayPublishAll(Message relayed) {
        return needsPermissions(relayed.subject())
                && NatsHeaders.find(relayed.headers(), HEADER).isPresent();
    }

    private static boolean needsPermissions(String subject) {
        return subject.contains(".CREATE.") || subject.contains(".STREAM.RESTORE.");
    }
}
