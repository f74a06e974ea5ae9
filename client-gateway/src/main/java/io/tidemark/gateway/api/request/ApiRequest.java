package io.tidemark.gateway.api.request;

import io.tidemark.storage.Bytes;

/**
 * A message to an API subject, as an event loop received it.
 *
 * @param reply empty if no response is wanted
 * @param headers the raw header block, empty for none
 * @param client the sender
 */
public record ApiRequest(
        String account, String subject, String reply, Bytes headers, Bytes payload, ClientDescription client) {}
