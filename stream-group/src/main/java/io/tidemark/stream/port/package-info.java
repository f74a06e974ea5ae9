/**
 * The interfaces through which streams reach clients, other nodes and the meta group. The client front end and the node
 * implement them.
 */
@NullMarked
package io.tidemark.stream.port;

import org.jspecify.annotations.NullMarked;
