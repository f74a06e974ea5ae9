/**
 * Basic value types of streams: asset names, API errors and levels, stream state, durations and time zones. The
 * subpackages hold configs ({@code config}), messages ({@code message}) and subjects ({@code subject}). Contains only
 * values and pure functions; used by all higher modules and by {@code meta-group}.
 */
@NullMarked
package io.tidemark.stream.model;

import org.jspecify.annotations.NullMarked;
