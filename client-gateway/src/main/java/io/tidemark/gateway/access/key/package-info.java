/** NKeys, Ed25519 signatures and xkey encryption. */
@NullMarked
package io.tidemark.gateway.access.key;

import org.jspecify.annotations.NullMarked;
