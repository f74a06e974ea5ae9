/**
 * Who may come in, and what they may do there: a client shows its credentials as {@link io.tidemark.gateway.access.AuthRequest},
 * {@link io.tidemark.gateway.access.Authenticator} answers with a {@link io.tidemark.gateway.access.AuthResult}. Nothing here
 * knows a connection or waits on an event loop.
 */
@NullMarked
package io.tidemark.gateway.access;

import org.jspecify.annotations.NullMarked;
