/** The resolvers that find and store account JWTs, and the system requests that update them. */
@NullMarked
package io.tidemark.gateway.access.resolver;

import org.jspecify.annotations.NullMarked;
