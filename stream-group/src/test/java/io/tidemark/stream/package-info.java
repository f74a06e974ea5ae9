/** Tests of the node's stream runtime, on real threads. */
@NullMarked
package io.tidemark.stream;

import org.jspecify.annotations.NullMarked;
