/** The system account: {@code $SYS} requests and events. */
@NullMarked
package io.tidemark.node.system;

import org.jspecify.annotations.NullMarked;
