/**
 * The client front end of a node. {@link io.tidemark.gateway.Gateway} wires together the listeners, sessions, subject
 * routing and stream publishing of the subpackages, and registers the JetStream API and the JWT resolver as internal
 * services.
 */
@NullMarked
package io.tidemark.gateway;

import org.jspecify.annotations.NullMarked;
