package io.tidemark.gateway.api.request;

import io.tidemark.gateway.json.api.AdvisoryJson.ClientView;

/** Describes the sender of a request, on demand. Thread-safe. */
public interface ClientDescription {
    /** The connection's details, for advisories such as the API audit. */
    ClientView view();

    /** Whether the client may publish to every subject that the given one matches, in the request's account. */
    boolean mayPublish(String subject);
}
