package io.tidemark.gateway.api.account;

import io.tidemark.gateway.api.request.JetStreamAccounts;
import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.meta.AccountBudgets;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.Collection;
import java.util.stream.Stream;

/** What an account's streams reserve of its limits: each its {@code max_bytes}, for every replica that counts. */
public final class AccountReservations {
    private AccountReservations() {}

    /** For the meta group's leader. It leaves an account that it doesn't know to the gateway that does. */
    public static AccountBudgets of(JetStreamAccounts accounts) {
        return (account, present, config) -> {
            AccountLimits all = accounts.limits(account);
            AccountLimits limits = all == null ? null : all.of(config.replicas());
            return limits == null
                    || haveRoom(limits, present, config, config.limits().maxBytes());
        };
    }

    /** How many streams the account may have, so that it has no more of those that the limits are for; unlimited as there. */
    public static int maxStreams(AccountLimits limits, Collection<StreamAssignment> streams) {
        int max = limits.maxStreams();
        return max <= 0 ? max : max + streams.size() - covered(limits, streams);
    }

    /** False where the account has as many of those that the limits are for as it may. */
    public static boolean mayHaveAnother(AccountLimits limits, Collection<StreamAssignment> streams) {
        return limits.maxStreams() <= 0 || covered(limits, streams) < limits.maxStreams();
    }

    private static int covered(AccountLimits limits, Collection<StreamAssignment> streams) {
        return (int) streams.stream()
                .filter(stream -> limits.weight(stream.config().replicas()) > 0)
                .count();
    }

    /** For a stream that isn't among these; one without {@code max_bytes} asks for a single byte of each replica. */
    public static boolean haveRoomForNew(
            AccountLimits limits, Collection<StreamAssignment> streams, StreamConfig config) {
        return haveRoom(
                limits,
                streams.stream().map(StreamAssignment::config),
                config,
                config.limits().maxBytes() < 0 ? 1 : config.limits().maxBytes());
    }

    /** For the config of one that may be among these. */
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
