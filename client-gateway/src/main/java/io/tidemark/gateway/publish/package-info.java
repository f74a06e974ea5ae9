/**
 * Publishing to streams. One {@link io.tidemark.gateway.publish.AppendBatcher} per event loop batches messages into
 * numbered frames and keeps them until they are answered; {@link io.tidemark.gateway.publish.PubAcks} sends the acks to
 * the publishers. This package does no socket I/O.
 */
@NullMarked
package io.tidemark.gateway.publish;

import org.jspecify.annotations.NullMarked;
