/**
 * Process-level concerns: signals, logging, files for other programs, and the handling of fatal errors and memory
 * exhaustion.
 */
@NullMarked
package io.tidemark.node.process;

import org.jspecify.annotations.NullMarked;
