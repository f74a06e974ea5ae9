package io.tidemark.gateway.subject.interest;

import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.storage.Bytes;

/**
 * Carries publish permissions with relayed API requests. A node without a store relays its clients' requests without
 * their users. For requests that may need permissions beyond their own subject, a header states whether the user may
 * publish to all subjects.
 */
public final class RelayedPermissions {
    private static final String HEADER = "Tidemark-May-Publish";

    private RelayedPermissions() {}

    /** The headers to relay. If the client has set the permission header itself, its headers are discarded. */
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
