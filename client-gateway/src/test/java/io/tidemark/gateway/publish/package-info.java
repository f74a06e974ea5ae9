/** Tests of publishing to streams: batching, ingest limits and publish acks. */
@NullMarked
package io.tidemark.gateway.publish;

import org.jspecify.annotations.NullMarked;
