/**
 * Detects diverged or corrupt replicas before a client does. This package doesn't import Ratis.
 *
 * <ul>
 *   <li>Each replica keeps a {@code RunningChecksum} of its applied changes. The leader compares these checksums every
 *       second.
 *   <li>The leader appends an entry without commands if the checksums differ, after a replica starts or installs a
 *       snapshot, and once a day. Each replica digests its content at that entry ({@code ContentDigest}), collects the
 *       other replicas' reports ({@code Comparison}) and computes its own {@code AuditResult}. Only that result can
 *       stop a replica; a running checksum never does.
 *   <li>A {@code Scrub} reads everything that a replica stores, and replaces corrupt large values with copies from
 *       another replica.
 * </ul>
 *
 * <p>{@link io.tidemark.raft.ratis.audit.Audit} owns three threads: one polls other nodes and evaluates their answers,
 * one digests, and one scrubs. The apply thread only updates the running checksum and opens views.
 */
@NullMarked
package io.tidemark.raft.ratis.audit;

import org.jspecify.annotations.NullMarked;
