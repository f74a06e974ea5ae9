/**
 * The server program: {@link io.tidemark.node.Main} reads the configuration, builds a {@code Node} from the modules,
 * starts it and waits for shutdown. Only this package and its subpackages wire modules together and use signals, system
 * properties and the environment.
 */
@NullMarked
package io.tidemark.node;

import org.jspecify.annotations.NullMarked;
