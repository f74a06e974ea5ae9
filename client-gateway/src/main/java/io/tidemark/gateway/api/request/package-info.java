/** A JetStream API request and its response, and the services that the handlers use. */
@NullMarked
package io.tidemark.gateway.api.request;

import org.jspecify.annotations.NullMarked;
