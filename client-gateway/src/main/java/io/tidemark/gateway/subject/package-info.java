/**
 * Subject-based message routing. Every destination is an {@link io.tidemark.gateway.subject.interest.Interest} of an
 * account: a {@link io.tidemark.gateway.subject.interest.Receiver}'s subscription, a remote subscription, an import, a
 * stream or a service. These types are in the subpackage {@code interest}. {@link
 * io.tidemark.gateway.subject.SubjectRouter} finds all destinations with one lookup and delivers the message; a {@link
 * io.tidemark.gateway.subject.Publisher} passes it from the sender's thread to streams and services. {@link
 * io.tidemark.gateway.subject.SubjectOutbox} sends messages from stream leaders to clients. Any event loop may change
 * the interest; matching takes no lock. This package does no socket I/O.
 */
@NullMarked
package io.tidemark.gateway.subject;

import org.jspecify.annotations.NullMarked;
