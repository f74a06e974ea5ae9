/**
 * The interfaces through which streams reach clients, other nodes and the meta group. The gateway and the node
 * implement them.
 */
@NullMarked
package io.tidemark.stream.port;

import org.jspecify.annotations.NullMarked;
