package io.tidemark.gateway.subject.interest;

import io.tidemark.storage.Bytes;

/**
 * A message in flight to subscribers.
 *
 * @param subject the subject that the subscriber sees
 * @param reply empty for none
 * @param headers the raw header block, empty for none
 */
public record Message(String subject, String reply, Bytes headers, Bytes payload) {
    public int size() {
        return headers.size() + payload.size();
    }
}
