/** Wires the clustered part of a node: routes, the store, the meta group and the stream groups. */
@NullMarked
package io.tidemark.node.backend;

import org.jspecify.annotations.NullMarked;
