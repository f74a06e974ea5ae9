/**
 * Snapshot transfer to a follower that is too far behind for the log: the sender, its client, and the diff that the
 * receiver stages. Also installs the seed of a new group.
 */
@NullMarked
package io.tidemark.raft.ratis.snapshot;

import org.jspecify.annotations.NullMarked;
