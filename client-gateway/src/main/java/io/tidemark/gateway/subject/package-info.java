/**
 * Who gets what. Whatever takes messages is an {@link io.tidemark.gateway.subject.interest.Interest} of an account: a {@link
 * io.tidemark.gateway.subject.interest.Receiver}'s subscription, another node's, another account, a stream, a service. {@link
 * io.tidemark.gateway.subject.SubjectRouter} finds them by one look-up and brings them the message; a {@link
 * io.tidemark.gateway.subject.Publisher} knows the way from its thread to streams and services. {@link
 * io.tidemark.gateway.subject.SubjectOutbox} is the way of streams' leaders to clients. Changes come from any event loop;
 * matching takes no lock. No sockets here.
 */
@NullMarked
package io.tidemark.gateway.subject;

import org.jspecify.annotations.NullMarked;
