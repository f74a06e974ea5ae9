package io.tidemark.gateway.api.template;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.StreamClient;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.config.StreamTemplate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the streams of templates that have been empty and unused for the template's {@code inactive_threshold}. The
 * node that leads a stream looks at it once per threshold. The stream closes itself in its own log before it is deleted,
 * so a message that arrives meanwhile either keeps the stream or goes to the next one. Owned by one thread.
 */
public final class UnusedStreams {
    private static final Logger LOG = LoggerFactory.getLogger(UnusedStreams.class);
    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final int MAX_LOOKS_AT_ONCE = 100;

    private final Supplier<MetaImage> images;
    private final TemplateCatalog catalog;
    private final TemplateStreams deleter;
    private final StreamClient streams;
    private final Predicate<StreamAssignment> isLedHere;
    private Map<Integer, Look> looks = Map.of();

    /**
     * The last look at a stream.
     *
     * @param revision the stream's, which changes when a consumer comes or goes
     * @param emptyAt the stream's last sequence if it was empty; otherwise empty
     */
    private record Look(long atNanos, long revision, CompletableFuture<OptionalLong> emptyAt) {}

    public UnusedStreams(
            Supplier<MetaImage> images,
            TemplateCatalog catalog,
            TemplateStreams deleter,
            StreamClient streams,
            Predicate<StreamAssignment> isLedHere) {
        this.images = images;
        this.catalog = catalog;
        this.deleter = deleter;
        this.streams = streams;
        this.isLedHere = isLedHere;
    }

    /** Call about once a second. */
    public void tick(long nowNanos) {
        Map<Integer, Look> next = new HashMap<>();
        int begun = 0;
        for (StreamTemplate template : catalog.current().all()) {
            if (template.inactiveThresholdNanos() == 0) {
                continue;
            }
            for (StreamAssignment stream : images.get()
                    .streams()
                    .ofTemplate(template.account(), template.name())
                    .values()) {
                if (!stream.consumers().isEmpty() || !isLedHere.test(stream)) {
                    continue;
                }
                Look last = looks.get(stream.number());
                boolean isValid = last != null && last.revision == stream.revision();
                if (begun < MAX_LOOKS_AT_ONCE && (last == null || !isValid || isOver(last, template, nowNanos))) {
                    begun++;
                    OptionalLong before = last != null && isValid ? last.emptyAt.join() : OptionalLong.empty();
                    next.put(stream.number(), new Look(nowNanos, stream.revision(), look(stream, before)));
                } else if (last != null) {
                    next.put(stream.number(), last);
                }
            }
        }
        looks = next;
    }

    private static boolean isOver(Look last, StreamTemplate template, long nowNanos) {
        return last.emptyAt.isDone() && nowNanos - last.atNanos >= template.inactiveThresholdNanos();
    }

    private CompletableFuture<OptionalLong> look(StreamAssignment stream, OptionalLong before) {
        return streams.ask(
                        new StreamRequest.DescribeStream(stream.number(), stream.revision(), false, null, 0), DEADLINE)
                .thenCompose(response -> {
                    OptionalLong now = response instanceof StreamResponse.StreamStatus status
                                    && status.state().messages() == 0
                            ? OptionalLong.of(status.state().lastSequence())
                            : OptionalLong.empty();
                    return now.isPresent() && now.equals(before) && !isCopied(stream)
                            ? closeAndDelete(stream, now.getAsLong()).thenApply(done -> now)
                            : CompletableFuture.completedFuture(now);
                })
                .exceptionally(failure -> {
                    LOG.debug(
                            "an unused stream isn't deleted yet stream={} cause={}",
                            stream.config().name(),
                            failure.toString());
                    return before;
                });
    }

    /**
     * Mirrors and sources read without a consumer, and a mirror would skip a new stream's first sequences. An origin of
     * this name in another account counts too, whichever account that is.
     */
    private boolean isCopied(StreamAssignment stream) {
        return images.get().streams().values().stream()
                .anyMatch(copy -> copy.config().origins().all().stream()
                        .anyMatch(origin -> origin.name().equals(stream.config().name())
                                && (origin.external() != null || copy.account().equals(stream.account()))));
    }

    private CompletableFuture<Void> closeAndDelete(StreamAssignment stream, long lastSequence) {
        return streams.ask(
                        new StreamRequest.Propose(stream.number(), new StreamCommand.CloseIfUnused(lastSequence)),
                        DEADLINE)
                .thenCompose(response -> response instanceof StreamResponse.Replied replied
                                && replied.reply() instanceof StreamReply.Done
                        ? deleter.delete(stream)
                        : CompletableFuture.completedFuture(null));
    }
}
