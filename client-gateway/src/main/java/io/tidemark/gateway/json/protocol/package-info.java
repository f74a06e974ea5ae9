/** The JSON of the NATS protocol itself: {@code INFO} and {@code CONNECT}, for clients and leaf nodes. */
@NullMarked
package io.tidemark.gateway.json.protocol;

import org.jspecify.annotations.NullMarked;
