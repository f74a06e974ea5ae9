package io.tidemark.gateway.access.resolver;

import io.tidemark.gateway.access.jwt.JwtResolver;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Fetches account JWTs from an HTTP server, by public key. */
public final class UrlJwtResolver implements JwtResolver {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final String base;
    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(TIMEOUT).build();

    /** {@code base} is the URL that the public key is appended to. */
    public UrlJwtResolver(String base) {
        this.base = base.endsWith("/") ? base : base + "/";
    }

    /** Fails if the server is unreachable, because that doesn't mean that the account is missing. */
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
