/**
 * Finds replicas that differ or are damaged, before a client does. Nothing here imports Ratis.
 *
 * <ul>
 *   <li>Each replica keeps a {@code RunningChecksum} of what apply writes. The leader compares them every second.
 *   <li>If they differ, after a replica's start or install, and once a day, the leader appends an entry without commands. Each
 *       replica digests its content at that entry ({@code ContentDigest}), collects the others' reports ({@code Comparison})
 *       and finds its own {@code AuthResult}. Only a verdict stops a replica; a running checksum never does.
 *   <li>A {@code Scrub} reads all that a replica stores, and replaces a damaged large value by another replica's.
 * </ul>
 *
 * <p>{@link io.tidemark.raft.ratis.audit.Audit} owns three threads: one asks and judges, one digests, one scrubs. The apply
 * thread only adds to the running checksum and opens views.
 */
@NullMarked
package io.tidemark.raft.ratis.audit;

import org.jspecify.annotations.NullMarked;
