/**
 * The HTTP monitoring endpoints, such as {@code /varz}, {@code /jsz} and {@code /healthz}. The system account serves
 * the same data.
 */
@NullMarked
package io.tidemark.node.monitor;

import org.jspecify.annotations.NullMarked;
