/** Tests of the model's validation rules and codecs, with one table row per rule. */
@NullMarked
package io.tidemark.stream.model;

import org.jspecify.annotations.NullMarked;
