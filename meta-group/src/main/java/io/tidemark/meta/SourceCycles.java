package io.tidemark.meta;

import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.MetaResponse;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamOriginRules;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a stream whose mirror or sources would form a cycle with existing or proposed streams. The check runs before
 * the proposal, because logs hold entries from builds that accepted such streams. Thread-safe.
 */
final class SourceCycles {
    private final Supplier<MetaImage> images;
    private final ProposedStreams coming = new ProposedStreams();

    SourceCycles(Supplier<MetaImage> images) {
        this.images = images;
    }

    /** Runs the proposal of a stream with this config, or returns the rejection. */
    CompletableFuture<MetaResponse> propose(
            String account, StreamConfig config, Supplier<CompletableFuture<MetaResponse>> proposal) {
        return config.origins().isEmpty() ? proposal.get() : proposeCopy(account, config, proposal);
    }

    private synchronized CompletableFuture<MetaResponse> proposeCopy(
            String account, StreamConfig config, Supplier<CompletableFuture<MetaResponse>> proposal) {
        MetaImage image = images.get();
        List<StreamConfig> inFlight = coming.beyond(image, account);
        Optional<Rejected> cycle = StreamOriginRules.refuseCycle(config, name -> find(inFlight, image, account, name));
        if (cycle.isPresent()) {
            return CompletableFuture.completedFuture(new MetaResponse.Replied(new MetaReply.Refused(cycle.get())));
        }
        return coming.add(account, config, proposal.get());
    }

    private static @Nullable StreamConfig find(
            List<StreamConfig> inFlight, MetaImage image, String account, String name) {
        for (StreamConfig each : inFlight) {
            if (each.name().equals(name)) {
                return each;
            }
        }
        return image.stream(account, name).map(StreamAssignment::config).orElse(null);
    }
}
