/** Mirrors and sources on a stream's leader: fetching messages from other streams, and serving such fetches. */
@NullMarked
package io.tidemark.stream.leader.sourcing;

import org.jspecify.annotations.NullMarked;
