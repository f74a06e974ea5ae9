/**
 * Authentication and authorization. An {@link io.tidemark.gateway.access.Authenticator} checks the credentials in an
 * {@link io.tidemark.gateway.access.AuthRequest} and returns an {@link io.tidemark.gateway.access.AuthResult} with the
 * user and its permissions. No class here depends on a connection or blocks an event loop.
 *
 * <p>The subpackages hold JWT authentication and auth callout ({@code jwt}), the account resolvers ({@code resolver})
 * and the cryptography ({@code key}).
 */
@NullMarked
package io.tidemark.gateway.access;

import org.jspecify.annotations.NullMarked;
