package io.tidemark.gateway.access.resolver;

import io.tidemark.gateway.access.jwt.JwtResolver;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** An HTTP server that has each account's JWT under its public key. */
public final class UrlJwtResolver implements JwtResolver {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final String base;
    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(TIMEOUT).build();

    /** {@code base} is what the key is appended to. */
    public UrlJwtResolver(String base) {
        this.base = base.endsWith("/") ? base : base + "/";
    }

    /** Fails where the server can't be reached: that says nothing about the account. */
    @Override
    public CompletableFuture<Optional<String>> find(String account) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(base + account))
                .timeout(TIMEOUT)
                .build();
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() == 200
                        ? Optional.of(response.body().strip())
                        : Optional.empty());
    }
}
