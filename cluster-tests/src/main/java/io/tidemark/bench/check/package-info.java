/**
 * The checks of a benchmark run: each class fails on a response that a correct server can't have sent. They are used by
 * one thread and allocate nothing per message.
 */
@NullMarked
package io.tidemark.bench.check;

import org.jspecify.annotations.NullMarked;
