/** Parsers of the {@code Nats-} headers of a published message: expectations, TTLs, schedules and counter sources. */
@NullMarked
package io.tidemark.stream.state.header;

import org.jspecify.annotations.NullMarked;
