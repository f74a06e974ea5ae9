/** The transport of leaf node connections: remotes, their addresses, reconnects, WebSocket and compression. */
@NullMarked
package io.tidemark.gateway.session.link;

import org.jspecify.annotations.NullMarked;
