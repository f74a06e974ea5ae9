package io.tidemark.meta;

import io.tidemark.meta.command.MetaResponse;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The configs of the creates, updates and moves that the meta leader has proposed but that its image doesn't show yet.
 * Guarded by its owner.
 */
final class ProposedStreams {
    private final List<InFlight> inFlight = new ArrayList<>();

    private record InFlight(String account, StreamConfig config, CompletableFuture<MetaResponse> answer) {
        /** Whether the proposal was rejected, has failed, or is visible in the image. */
        private boolean isOver(MetaImage image) {
            if (!answer.isDone() || answer.isCompletedExceptionally()) {
                return answer.isDone();
            }
            return !(answer.join() instanceof MetaResponse.Replied replied)
                    || replied.reply().revision() <= image.revision();
        }
    }

    /** Returns {@code answer}. */
    CompletableFuture<MetaResponse> add(String account, StreamConfig config, CompletableFuture<MetaResponse> answer) {
        inFlight.add(new InFlight(account, config, answer));
        return answer;
    }

    /** The account's configs that the image may not show yet, oldest first. */
    List<StreamConfig> beyond(MetaImage image, String account) {
        inFlight.removeIf(each -> each.isOver(image));
        return inFlight.stream()
                .filter(each -> each.account.equals(account))
                .map(InFlight::config)
                .toList();
    }
}
