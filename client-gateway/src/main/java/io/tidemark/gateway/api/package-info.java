/**
 * The JetStream API's request handlers. They turn messages on {@code $JS.API.>}, {@code $JS.ACK.>} and {@code $JS.FC.>}
 * into meta group changes and requests to stream leaders, and turn the results into responses.
 *
 * <p>{@link io.tidemark.gateway.api.ApiRouter} is the entry point. It is called on event loops and never blocks; a
 * response is sent by the thread that completes the last future. JSON is read and written only by {@code
 * io.tidemark.gateway.json} and its subpackages.
 *
 * <p>The subpackages hold the request types and services that the handlers share ({@code request}), account quotas
 * ({@code account}), advisories ({@code advisory}) and the backup and restore jobs ({@code backup}).
 */
@NullMarked
package io.tidemark.gateway.api;

import org.jspecify.annotations.NullMarked;
