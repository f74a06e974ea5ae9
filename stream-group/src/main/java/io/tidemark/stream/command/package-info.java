/**
 * The commands in a stream's Raft log, their replies and effects, and the requests and responses between gateways and a
 * stream's leader. Contains only values and their encoding ({@code StreamCodec}).
 */
@NullMarked
package io.tidemark.stream.command;

import org.jspecify.annotations.NullMarked;
