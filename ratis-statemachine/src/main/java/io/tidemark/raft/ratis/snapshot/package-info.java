/**
 * Snapshot transfer for a follower that the log can't catch up: the sender, the client that fetches from it, and the
 * diff that is staged.
 */
@NullMarked
package io.tidemark.raft.ratis.snapshot;

import org.jspecify.annotations.NullMarked;
