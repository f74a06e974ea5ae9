/** Stream and consumer configs: their fields, defaults, validation and encoding. */
@NullMarked
package io.tidemark.stream.model.config;

import org.jspecify.annotations.NullMarked;
