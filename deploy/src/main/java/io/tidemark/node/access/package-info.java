/** Turns a node's configuration into the gateway's authenticators and settings. */
@NullMarked
package io.tidemark.node.access;

import org.jspecify.annotations.NullMarked;
