/**
 * A step of the build, not a part of the server: {@link io.tidemark.prelink.Prelink} does in the distribution's jar what the JVM
 * would do at every start, when a lambda or a record's {@code equals} first runs. One thread; nothing of the node may enter.
 */
@NullMarked
package io.tidemark.prelink;

import org.jspecify.annotations.NullMarked;
