/** The servers under load: started as local processes, measured through {@code /proc}, and stopped by pid. */
@NullMarked
package io.tidemark.bench.server;

import org.jspecify.annotations.NullMarked;
