/** The meta group's commands, replies and member-to-member calls, and the codecs for them and for the table rows. */
@NullMarked
package io.tidemark.meta.command;

import org.jspecify.annotations.NullMarked;
