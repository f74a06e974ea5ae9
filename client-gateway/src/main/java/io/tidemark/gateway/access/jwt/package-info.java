/** Authentication by JWTs: operator mode and auth callout. */
@NullMarked
package io.tidemark.gateway.access.jwt;

import org.jspecify.annotations.NullMarked;
