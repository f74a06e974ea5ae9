package io.tidemark.gateway.sourcing;

import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.SubjectRouter.Destination;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.model.config.StreamSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the origin stream of a mirror or source. A stream in another account is found the way nats-server reaches it: a
 * consumer create request for it must pass through the accounts' imports and exports.
 */
final class SourceResolver {
    private static final String CREATE = "CONSUMER.CREATE.";
    private static final String RESET = "CONSUMER.RESET.";

    private final SubjectRouter router;
    private final List<String> apis;

    /** @param domain this server's JetStream domain; empty for none */
    SourceResolver(SubjectRouter router, String domain) {
        this.router = router;
        apis = domain.isEmpty() ? List.of("$JS.API.") : List.of("$JS.API.", "$JS." + domain + ".API.");
    }

    /**
     * Throws {@link IllegalStateException} with the reason if there is no such stream.
     *
     * @param account the account of the mirroring or sourcing stream
     */
    StreamAssignment find(MetaImage image, String account, StreamSource source) {
        StreamSource.External external = source.external();
        Optional<StreamAssignment> found = external == null
                ? image.stream(account, source.name())
                : findExported(account, external.api(), source)
                        .flatMap(exported -> image.stream(exported.account, exported.stream));
        return found.orElseThrow(() -> new IllegalStateException("stream not found"));
    }

    /** Whether the source has an API prefix that doesn't lead to this cluster's API. */
    boolean isRemote(String account, StreamSource source) {
        StreamSource.External external = source.external();
        return external != null && findExported(account, external.api(), source).isEmpty();
    }

    private record Exported(String account, String stream) {}

    /** The export must allow the API verb for this stream, with this filter or consumer. */
    private Optional<Exported> findExported(String account, String api, StreamSource source) {
        for (Request request : requests(source)) {
            Destination end = router.destination(
                    account, api + "." + request.verb + source.name() + request.name + request.filter);
            for (String prefix : apis) {
                if (end.subject().startsWith(prefix + request.verb)) {
                    String[] tokens = end.subject()
                            .substring((prefix + request.verb).length())
                            .split("\\.", 3);
                    if (request.isAllowedBy(
                            tokens.length > 1 ? "." + tokens[1] : "", tokens.length > 2 ? "." + tokens[2] : "")) {
                        return Optional.of(new Exported(end.account(), tokens[0]));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /**
     * An API request that gives access to the origin. {@code name} and {@code filter} each begin with a dot or are
     * empty.
     */
    private record Request(String verb, String name, String filter) {
        boolean isAllowedBy(String arrivedName, String arrivedFilter) {
            return verb.equals(RESET)
                    ? arrivedName.equals(name) && arrivedFilter.isEmpty()
                    : arrivedFilter.isEmpty() || arrivedFilter.equals(filter);
        }
    }

    private static List<Request> requests(StreamSource source) {
        List<Request> requests = new ArrayList<>(List.of(new Request(CREATE, "", ""), new Request(CREATE, ".C", "")));
        StreamSource.SourceConsumer consumer = source.consumer();
        if (consumer != null) {
            requests.add(new Request(RESET, "." + consumer.name(), ""));
        } else if (source.subjects().size() == 1) {
            requests.add(new Request(CREATE, ".C", "." + source.subjects().get(0)));
        }
        return requests;
    }
}
