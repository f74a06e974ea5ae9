/** Tests of the encoding of commands, requests and responses. */
@NullMarked
package io.tidemark.stream.command;

import org.jspecify.annotations.NullMarked;
