package io.tidemark.node.monitor;

import io.tidemark.gateway.access.AuthRequest;
import io.tidemark.gateway.access.AuthResult;
import io.tidemark.gateway.access.Authenticator;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.listener.HttpServer;
import io.tidemark.gateway.listener.HttpServer.Request;
import io.tidemark.gateway.listener.HttpServer.Response;
import io.tidemark.gateway.listener.Tls;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.process.StartException;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.runtime.DaemonThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the monitoring endpoints over HTTP. Each response is built on request. */
public final class Monitoring implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Monitoring.class);
    private static final String HEALTH = "/healthz";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final byte[] NOT_FOUND = "404 page not found\n".getBytes(StandardCharsets.UTF_8);

    private final NodeConfig.Listen listen;
    private final String basePath;
    private final Map<String, Endpoint> endpoints = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> requests = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<?>> held = new HashMap<>();
    private final MonitoringExecutor monitoringExecutor;

    /** Reserved for {@code /healthz}, which must not wait for other endpoints. */
    private final ExecutorService threads = Executors.newFixedThreadPool(2, DaemonThreads.named("monitoring"));

    private final HttpServer server;
    private volatile Authenticator readers;

    /** The handler of one endpoint. */
    public interface Endpoint {
        Result answer(Query query);
    }

    /** An HTTP response. */
    record Result(int status, String contentType, Bytes body) {
        static Result json(Bytes body) {
            return new Result(200, "application/json", body);
        }
    }

    /** An invalid query parameter: answered with status 400 and this message. */
    public static final class BadQueryException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public BadQueryException(String message) {
            super(message);
        }
    }

    /** A request's parameters. */
    public record Query(Map<String, String> parameters) {
        private static final int DEFAULT_LIMIT = 1024;

        /** How many items to skip. */
        int offset() {
            return Math.max(0, number("offset"));
        }

        /** How many items to show. */
        int limit() {
            int limit = number("limit");
            return limit <= 0 ? DEFAULT_LIMIT : limit;
        }

        String text(String name) {
            return parameters.getOrDefault(name, "");
        }

        int number(String name) {
            String value = text(name);
            try {
                return value.isEmpty() ? 0 : Integer.parseInt(value);
            } catch (NumberFormatException bad) {
                throw new BadQueryException("Error decoding int for '" + name + "': strconv.Atoi: parsing \"" + value
                        + "\": invalid syntax");
            }
        }

        public long unsigned(String name) {
            String value = text(name);
            try {
                return value.isEmpty() ? 0 : Long.parseUnsignedLong(value);
            } catch (NumberFormatException bad) {
                throw new BadQueryException("Error decoding uint64 for '" + name + "': strconv.ParseUint: parsing \""
                        + value + "\": invalid syntax");
            }
        }

        public boolean flag(String name) {
            return switch (text(name)) {
                case "1", "t", "T", "true", "TRUE", "True" -> true;
                case "", "0", "f", "F", "false", "FALSE", "False" -> false;
                default ->
                    throw new BadQueryException("Error decoding boolean for '" + name
                            + "': strconv.ParseBool: parsing \"" + text(name) + "\": invalid syntax");
            };
        }
    }

    /**
     * Throws {@link StartException} if the port can't be bound.
     *
     * @param monitoringExecutor builds the responses of all endpoints except {@code /healthz}
     * @param tls null for plain HTTP
     */
    public Monitoring(
            NodeConfig.Listen listen,
            String basePath,
            MonitoringExecutor monitoringExecutor,
            @Nullable Tls tls,
            Authenticator readers) {
        this.readers = readers;
        this.monitoringExecutor = monitoringExecutor;
        this.listen = listen;
        this.basePath = basePath.isEmpty() || basePath.startsWith("/") ? basePath : "/" + basePath;
        try {
            InetSocketAddress address = new InetSocketAddress(listen.host(), Math.max(0, listen.port()));
            server = new HttpServer(address, tls, this::handle);
        } catch (IOException failed) {
            throw new StartException(
                    "Can't start monitoring: can't listen to the monitor port: " + failed.getMessage(), failed);
        }
    }

    /** Replaces the certificates for new connections, and the users that may read the endpoints. */
    public void reload(@Nullable Tls tls, Authenticator nextReaders) {
        readers = nextReaders;
        if (tls != null && server.isEncrypted()) {
            server.encrypt(tls);
        }
    }

    public void add(String path, Endpoint page) {
        endpoints.put(path, page);
    }

    /** The number of requests per path, for paths that have had any. */
    Map<String, Long> requestCounts() {
        Map<String, Long> counts = new TreeMap<>();
        requests.forEach((path, count) -> counts.put(path, count.sum()));
        return counts;
    }

    /** Starts serving; returns the port. */
    public int start() {
        LOG.info("Starting {} monitor on {}:{}", server.isEncrypted() ? "https" : "http", listen.host(), port());
        server.start();
        return port();
    }

    public int port() {
        return server.port();
    }

    /**
     * Delays requests for the path until {@code until} completes, without blocking a thread. Call before {@code start}.
     */
    void hold(String path, CompletableFuture<?> until) {
        held.put(basePath + path, until);
    }

    @Override
    public void close() {
        server.close();
        threads.shutdownNow();
    }

    private CompletableFuture<Response> handle(Request request) {
        String[] parts = request.target().replaceFirst("^https?://[^/]*", "").split("\\?", 2);
        String path = parts[0].replaceAll("/{2,}", "/"); // The Helm chart's exporter asks for //varz.
        String query = parts.length == 1 ? "" : parts[1];
        AuthRequest authRequest =
                new AuthRequest(credentials(request.authorization()), "", List.of(), false, ConnectionType.STANDARD);
        return readers.authenticate(authRequest)
                .thenCompose(authResult ->
                        authResult instanceof AuthResult.Admitted ? build(path, query) : refuse(path, query))
                .thenApply(Monitoring::response);
    }

    private static Credentials credentials(String authorization) {
        String[] words = authorization.strip().split(" +", 2);
        if (words.length == 2 && words[0].equalsIgnoreCase("Bearer")) {
            return new Credentials("", "", words[1], "", "", "");
        }
        boolean isBasic = words.length == 2
                && words[0].equalsIgnoreCase("Basic")
                && words[1].matches("[A-Za-z0-9+/]+={0,2}")
                && words[1].length() % 4 == 0;
        String[] login = isBasic
                ? new String(Base64.getDecoder().decode(words[1]), StandardCharsets.UTF_8).split(":", 2)
                : new String[0];
        return login.length == 2
                ? new Credentials(login[0], login[1], "", "", "", "")
                : new Credentials("", "", "", "", "", "");
    }

    /**
     * Rejects a request without valid credentials, except for a health probe, which gets the status of the whole node
     * and no names.
     */
    private CompletableFuture<Result> refuse(String path, String query) {
        boolean isProbe =
                path.equals(basePath + HEALTH) && query.matches("(js-(enabled|server|meta)-only=\\w+&?){0,3}");
        return isProbe
                ? build(path, query)
                        .thenApply(health -> new Result(
                                health.status(),
                                "application/json",
                                Json.object(
                                        json -> json.text("status", health.status() == 200 ? "ok" : "unavailable"))))
                : CompletableFuture.completedFuture(
                        new Result(401, TEXT, Bytes.utf8("credentials are needed: see http_authorization\n")));
    }

    private CompletableFuture<Result> build(String path, String query) {
        Executor builder = path.equals(basePath + HEALTH) ? threads : monitoringExecutor;
        return held.getOrDefault(path, CompletableFuture.completedFuture(null)).thenCompose(ready -> {
            try {
                return CompletableFuture.supplyAsync(() -> answer(path, query), builder);
            } catch (RejectedExecutionException busy) {
                return CompletableFuture.completedFuture(
                        new Result(503, TEXT, Bytes.utf8("too many requests are waiting")));
            }
        });
    }

    private static Response response(Result answer) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Content-Type", answer.contentType());
        headers.put("X-Content-Type-Options", "nosniff");
        headers.put("Access-Control-Allow-Origin", "*");
        if (answer.status() == 401) {
            headers.put("WWW-Authenticate", "Basic realm=\"monitoring\"");
        }
        return new Response(answer.status(), headers, answer.body());
    }

    private Result answer(String path, String query) {
        if (!path.startsWith(basePath)) {
            return notFound();
        }
        String inner = path.substring(basePath.length());
        String name = inner.isEmpty() && !basePath.isEmpty() ? "/" : inner;
        Endpoint page = inner.equals("/") && !basePath.isEmpty() ? null : endpoints.get(name);
        if (page == null) {
            return notFound();
        }
        requests.computeIfAbsent(name, key -> new LongAdder()).increment();
        try {
            return page.answer(query(query));
        } catch (BadQueryException bad) {
            return new Result(400, TEXT, Bytes.utf8(String.valueOf(bad.getMessage())));
        } catch (RuntimeException failed) {
            LOG.error("page {} failed", path, failed);
            return new Result(500, TEXT, Bytes.utf8(String.valueOf(failed.getMessage())));
        }
    }

    private static Result notFound() {
        return new Result(404, TEXT, Bytes.wrap(NOT_FOUND));
    }

    private static Query query(String raw) {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : raw.isEmpty() ? new String[0] : raw.split("&", -1)) {
            String[] sides = pair.split("=", 2);
            try {
                parameters.putIfAbsent(
                        URLDecoder.decode(sides[0], StandardCharsets.UTF_8),
                        sides.length == 1 ? "" : URLDecoder.decode(sides[1], StandardCharsets.UTF_8));
            } catch (IllegalArgumentException malformed) {
                throw new BadQueryException("invalid URL escape in \"" + pair + "\"");
            }
        }
        return new Query(parameters);
    }
}
