/** Reconciles a stream's log with the desired state of the stream and its consumers, which the meta group holds. */
@NullMarked
package io.tidemark.stream.leader.desired;

import org.jspecify.annotations.NullMarked;
