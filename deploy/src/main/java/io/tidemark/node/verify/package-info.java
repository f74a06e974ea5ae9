/** The command {@code verify}: checks the hash chain of a tamper-evident stream or of its backup, as a client. */
@NullMarked
package io.tidemark.node.verify;

import org.jspecify.annotations.NullMarked;
