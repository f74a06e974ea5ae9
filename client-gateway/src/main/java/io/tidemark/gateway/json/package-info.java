/**
 * The JSON reader and writer, and the field tables that map types to JSON. The mapping classes are in the subpackages:
 * {@code api} for the JetStream API and the system account, {@code protocol} for INFO and CONNECT. Only these packages
 * use Jackson.
 *
 * <p>Parsing is as strict as in nats-server and gives the same error texts, which come from Go. Output has
 * nats-server's field order, and omits or always includes the same fields. There is no shared mutable state, so any
 * thread may call these classes.
 */
@NullMarked
package io.tidemark.gateway.json;

import org.jspecify.annotations.NullMarked;
