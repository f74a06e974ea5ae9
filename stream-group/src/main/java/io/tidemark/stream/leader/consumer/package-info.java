/**
 * Consumers on a stream's leader: choosing the next message, tracking acks and redeliveries, and recording progress in
 * the log.
 */
@NullMarked
package io.tidemark.stream.leader.consumer;

import org.jspecify.annotations.NullMarked;
