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
 * Finds the streams that others copy. One of another account is found where nats-server would reach it: by a request to
 * create a consumer there, which must get through the accounts' exports and imports.
 */
final class SourceResolver {
    private static final String CREATE = "CONSUMER.CREATE.";
    private static final String RESET = "CONSUMER.RESET.";

    private final SubjectRouter router;
    private final List<String> apis;

    /** @param domain of this server's store; empty for none */
    SourceResolver(SubjectRouter router, String domain) {
        this.router = router;
        apis = domain.isEmpty() ? List.of("$JS.API.") : List.of("$JS.API.", "$JS." + domain + ".API.");
    }

    /**
     * Throws {@link IllegalStateException} with the reason where there is none.
     *
     * @param account of the stream that copies
     */
    StreamAssignment find(MetaImage image, String account, StreamSource source) {
        StreamSource.External external = source.external();
        Optional<StreamAssignment> found = external == null
                ? image.stream(account, source.name())
                : findExported(image, account, external.api(), source);
        return found.orElseThrow(() -> new IllegalStateException("stream not found"));
    }

    /** The export has to allow that verb, for that stream, with that filter or that consumer. */
    private Optional<StreamAssignment> findExported(MetaImage image, String account, String api, StreamSource source) {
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
                        return image.stream(end.account(), tokens[0]);
                    }
                }
            }
        }
        throw new IllegalStateException("no account offers its API as \"" + api + "\"");
    }

    /** What follows the stream's name begins with a dot, or is empty. */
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
