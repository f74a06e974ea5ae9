/** The JSON of the JetStream API and the system account, with one class for each request, response or event type. */
@NullMarked
package io.tidemark.gateway.json.api;

import org.jspecify.annotations.NullMarked;
