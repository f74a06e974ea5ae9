/** Finds and reads the origin streams of mirrors and sources, in the same account or through an import. */
@NullMarked
package io.tidemark.gateway.sourcing;

import org.jspecify.annotations.NullMarked;
