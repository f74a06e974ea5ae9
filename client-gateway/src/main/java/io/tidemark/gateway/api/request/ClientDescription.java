package io.tidemark.gateway.api.request;

import io.tidemark.gateway.json.api.AdvisoryJson.ClientView;

/** Tells who sent a request: asked only where somebody wants to know. Any thread. */
public interface ClientDescription {
    /** The connection, for the audit. */
    ClientView view();

    /** Whether it may publish to all that the subject covers, in the request's account. */
    boolean mayPublish(String subject);
}
