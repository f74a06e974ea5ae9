/** Connections as monitoring and system events show them. */
@NullMarked
package io.tidemark.gateway.session.info;

import org.jspecify.annotations.NullMarked;
