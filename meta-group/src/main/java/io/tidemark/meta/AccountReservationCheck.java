package io.tidemark.meta;

import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.MetaResponse;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Prevents concurrent stream creations and enlargements from reserving more than their account's limit. Each front end
 * has validated only its own request, against the streams that existed then. Thread-safe.
 */
final class AccountReservationCheck {
    private final Supplier<PeerId> self;
    private final Supplier<MetaImage> images;
    private final ProposedStreams coming = new ProposedStreams();

    private volatile AccountBudgets budgets = AccountBudgets.UNLIMITED;

    AccountReservationCheck(Supplier<PeerId> self, Supplier<MetaImage> images) {
        this.self = self;
        this.images = images;
    }

    void judgeBy(AccountBudgets known) {
        budgets = known;
    }

    /**
     * Runs the proposal of a stream with this config, or returns the rejection. If the result depends on other
     * proposals in flight, it fails with a retryable error.
     */
    CompletableFuture<MetaResponse> propose(
            String account, StreamConfig config, Supplier<CompletableFuture<MetaResponse>> proposal) {
        return config.limits().maxBytes() <= 0 ? proposal.get() : claim(account, config, proposal);
    }

    private synchronized CompletableFuture<MetaResponse> claim(
            String account, StreamConfig config, Supplier<CompletableFuture<MetaResponse>> proposal) {
        MetaImage image = images.get();
        List<StreamConfig> inFlight = coming.beyond(image, account);
        Collection<StreamAssignment> present = image.streams(account);
        if (!budgets.haveRoom(account, configs(present), config)) {
            return CompletableFuture.completedFuture(
                    new MetaResponse.Replied(new MetaReply.Refused(StoreLimits.exceeded(config.storage()))));
        }
        if (!budgets.haveRoom(account, Stream.concat(configs(present), inFlight.stream()), config)) {
            return CompletableFuture.failedFuture(new UnavailableException(
                    UnavailableException.Reason.NOT_HOSTED,
                    "other streams may be taking the account's room",
                    self.get()));
        }
        return coming.add(account, config, proposal.get());
    }

    private static Stream<StreamConfig> configs(Collection<StreamAssignment> streams) {
        return streams.stream().map(StreamAssignment::config);
    }
}
