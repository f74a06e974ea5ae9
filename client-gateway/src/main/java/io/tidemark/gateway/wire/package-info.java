/**
 * The NATS wire protocol: {@link io.tidemark.gateway.wire.NatsDecoder} decodes the operations that clients and leaf
 * nodes send, {@link io.tidemark.gateway.wire.NatsEncoder} encodes the server's, and {@link
 * io.tidemark.gateway.wire.NatsHeaders} handles header blocks. This package has no session state and no subject
 * matching.
 */
@NullMarked
package io.tidemark.gateway.wire;

import org.jspecify.annotations.NullMarked;
