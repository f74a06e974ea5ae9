/** Publishes JetStream advisories. */
@NullMarked
package io.tidemark.gateway.api.advisory;

import org.jspecify.annotations.NullMarked;
