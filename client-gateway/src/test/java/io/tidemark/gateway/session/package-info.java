/** Tests of client sessions. */
@NullMarked
package io.tidemark.gateway.session;

import org.jspecify.annotations.NullMarked;
