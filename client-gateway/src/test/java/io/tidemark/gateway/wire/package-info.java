/** Tests of the NATS wire protocol. */
@NullMarked
package io.tidemark.gateway.wire;

import org.jspecify.annotations.NullMarked;
