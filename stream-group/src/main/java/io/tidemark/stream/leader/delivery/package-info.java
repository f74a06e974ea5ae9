/** The client side of a delivery: waiting pull requests, push flow control, ack subjects and status messages. */
@NullMarked
package io.tidemark.stream.leader.delivery;

import org.jspecify.annotations.NullMarked;
