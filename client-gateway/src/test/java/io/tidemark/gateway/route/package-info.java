/** Tests of the links between the nodes of a cluster. */
@NullMarked
package io.tidemark.gateway.route;

import org.jspecify.annotations.NullMarked;
