/** Messages and their headers, in the formats in which they are sent and stored. */
@NullMarked
package io.tidemark.stream.model.message;

import org.jspecify.annotations.NullMarked;
