package io.tidemark.gateway.api.account;

import io.tidemark.gateway.api.request.JetStreamAccounts;
import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.meta.AccountBudgets;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks streams against their account's limits on stream count and storage. Each stream reserves its {@code max_bytes}
 * for every replica that counts toward the limit.
 */
public final class AccountReservations {
    private AccountReservations() {}

    /**
     * The check that the meta leader runs. It accepts an account that it doesn't know, relying on the gateway that
     * received the request.
     */
    public static AccountBudgets of(JetStreamAccounts accounts) {
        return (account, present, config) -> {
            AccountLimits all = accounts.limits(account);
            AccountLimits limits = all == null ? null : all.of(config.replicas());
            return limits == null
                    || haveRoom(limits, present, config, config.limits().maxBytes());
        };
    }

    /**
     * The account's maximum total number of streams: the limit plus the streams of other tiers. An unlimited value is
     * returned unchanged.
     */
    public static int maxStreams(AccountLimits limits, Collection<StreamAssignment> streams) {
        int max = limits.maxStreams();
        return max <= 0 ? max : max + streams.size() - covered(limits, streams);
    }

    /** Whether the stream allows more consumers than the account does. */
    public static boolean hasTooManyConsumers(AccountLimits limits, StreamConfig config) {
        return limits.maxConsumers() > 0 && config.limits().maxConsumers() > limits.maxConsumers();
    }

    /** Why the account can't have this stream in addition to {@code present}. */
    public static Optional<Rejected> refuseNew(
            AccountLimits limits, Collection<StreamAssignment> present, StreamConfig config) {
        if (!mayHaveAnother(limits, present)) {
            return Optional.of(JetStreamApiError.MAXIMUM_STREAMS.rejected());
        }
        return haveRoomForNew(limits, present, config)
                ? Optional.empty()
                : Optional.of(StoreLimits.exceeded(config.storage()));
    }

    /** False if the account has reached the stream limit of this tier. */
    public static boolean mayHaveAnother(AccountLimits limits, Collection<StreamAssignment> streams) {
        return limits.maxStreams() <= 0 || covered(limits, streams) < limits.maxStreams();
    }

    private static int covered(AccountLimits limits, Collection<StreamAssignment> streams) {
        return (int) streams.stream()
                .filter(stream -> limits.weight(stream.config().replicas()) > 0)
                .count();
    }

    /**
     * Checks the storage for a stream that isn't in {@code streams}. A stream without {@code max_bytes} needs one byte
     * per replica.
     */
    public static boolean haveRoomForNew(
            AccountLimits limits, Collection<StreamAssignment> streams, StreamConfig config) {
        return haveRoom(
                limits,
                streams.stream().map(StreamAssignment::config),
                config,
                config.limits().maxBytes() < 0 ? 1 : config.limits().maxBytes());
    }

    /** Checks the storage for a config whose stream may already be in {@code streams}. */
    public static boolean haveRoom(AccountLimits limits, Collection<StreamAssignment> streams, StreamConfig config) {
        return haveRoom(
                limits,
                streams.stream().map(StreamAssignment::config),
                config,
                Math.max(0, config.limits().maxBytes()));
    }

    private static boolean haveRoom(
            AccountLimits limits, Stream<StreamConfig> streams, StreamConfig config, long bytes) {
        long cap = limits.caps().bytes(config.storage());
        if (cap < 0) {
            return true;
        }
        double reserved = streams.filter(other ->
                        other.storage() == config.storage() && !other.name().equals(config.name()))
                .mapToDouble(other -> (double) Math.max(0, other.limits().maxBytes()) * limits.weight(other.replicas()))
                .sum();
        return reserved + (double) bytes * limits.weight(config.replicas()) <= cap;
    }
}
