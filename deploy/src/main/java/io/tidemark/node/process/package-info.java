/** The operating system process: signals, the log, files for other programs, and fatal errors. */
@NullMarked
package io.tidemark.node.process;

import org.jspecify.annotations.NullMarked;
