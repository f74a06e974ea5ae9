/** Latency tracking of exported services: which requests are sampled, and the metric of each. */
@NullMarked
package io.tidemark.gateway.subject.latency;

import org.jspecify.annotations.NullMarked;
