/** Limits of connections and accounts, and permissions to respond. */
@NullMarked
package io.tidemark.gateway.session.limit;

import org.jspecify.annotations.NullMarked;
