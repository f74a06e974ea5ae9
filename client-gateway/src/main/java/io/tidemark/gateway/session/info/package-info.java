/** Connection data for monitoring and system events. */
@NullMarked
package io.tidemark.gateway.session.info;

import org.jspecify.annotations.NullMarked;
