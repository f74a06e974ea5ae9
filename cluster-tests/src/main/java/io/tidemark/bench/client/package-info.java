/** The load generator's clients (publishers, consumers and requesters), and the measured run that drives them. */
@NullMarked
package io.tidemark.bench.client;

import org.jspecify.annotations.NullMarked;
