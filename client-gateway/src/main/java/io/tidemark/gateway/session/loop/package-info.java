/** What an event loop does for its sessions: buffered output, paused reads, tracing and cleanup. */
@NullMarked
package io.tidemark.gateway.session.loop;

import org.jspecify.annotations.NullMarked;
