/** Tests that run clients against a complete gateway. */
@NullMarked
package io.tidemark.gateway;

import org.jspecify.annotations.NullMarked;
