/** Tests of the leader's services on a real in-memory state machine, with a clock that the test advances. */
@NullMarked
package io.tidemark.stream.leader;

import org.jspecify.annotations.NullMarked;
