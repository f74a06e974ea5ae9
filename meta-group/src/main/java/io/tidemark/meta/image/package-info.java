/** The immutable image of the cluster metadata at one revision: nodes, streams, consumers and replica assignments. */
@NullMarked
package io.tidemark.meta.image;

import org.jspecify.annotations.NullMarked;
