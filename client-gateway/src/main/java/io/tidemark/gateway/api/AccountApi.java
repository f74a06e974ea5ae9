package io.tidemark.gateway.api;

import io.tidemark.gateway.api.StatusFetcher.Described;
import io.tidemark.gateway.api.request.ApiCall;
import io.tidemark.gateway.api.request.ApiResponse;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.gateway.api.request.StreamIndex;
import io.tidemark.gateway.json.api.AccountInfoJson;
import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import io.tidemark.gateway.json.api.AccountInfoJson.AccountUse;
import io.tidemark.gateway.json.api.AccountInfoJson.ApiUse;
import io.tidemark.gateway.json.api.AccountInfoJson.TierUse;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/** Handles {@code $JS.API.INFO}, which reports an account's JetStream usage and limits. */
final class AccountApi {
    private final ApiServices services;
    private final StreamIndex index;
    private final StatusFetcher descriptions;
    private final ApiCounters counters;

    AccountApi(ApiServices services, StreamIndex index, StatusFetcher descriptions, ApiCounters counters) {
        this.services = services;
        this.index = index;
        this.descriptions = descriptions;
        this.counters = counters;
    }

    /** Returns the account's usage and limits. Streams whose leader doesn't respond are left out of the sums. */
    CompletableFuture<ApiResponse> info(ApiCall call) {
        ApiUse api = new ApiUse(counters.total(call.account()), counters.errors(call.account()));
        String domain = services.server().domain();
        return descriptions
                .streams(index.all(call.account()))
                .thenApply(streams -> call.success(json -> AccountInfoJson.write(
                        json, use(streams), call.limits().caps(), tiers(streams, call.limits()), domain, api)));
    }

    /** One entry for each tier that the account has limits for or has streams in. */
    private static List<TierUse> tiers(List<Described> streams, AccountLimits limits) {
        if (limits.tiers().isEmpty()) {
            return List.of();
        }
        SortedMap<Integer, List<Described>> byReplicas = new TreeMap<>();
        limits.tiers().keySet().forEach(replicas -> byReplicas.put(replicas, new ArrayList<>()));
        streams.forEach(stream -> byReplicas
                .computeIfAbsent(stream.stream().config().replicas(), replicas -> new ArrayList<>())
                .add(stream));
        return byReplicas.entrySet().stream()
                .map(tier -> new TierUse(
                        tier.getKey(),
                        use(tier.getValue()),
                        limits.tiers().getOrDefault(tier.getKey(), AccountCaps.NONE)))
                .toList();
    }

    private static AccountUse use(List<Described> streams) {
        return new AccountUse(
                sum(streams, Storage.MEMORY, AccountApi::heldBytes),
                sum(streams, Storage.FILE, AccountApi::heldBytes),
                sum(streams, Storage.MEMORY, AccountApi::reservedBytes),
                sum(streams, Storage.FILE, AccountApi::reservedBytes),
                streams.size(),
                streams.stream()
                        .mapToInt(described -> described.stream().consumers().size())
                        .sum());
    }

    private static long sum(List<Described> streams, Storage storage, ToLongFunction<Described> bytes) {
        return streams.stream()
                .filter(described -> described.stream().config().storage() == storage)
                .mapToLong(bytes)
                .sum();
    }

    /** Counts the bytes of every replica. */
    private static long heldBytes(Described described) {
        long bytes = described.status().map(status -> status.state().bytes()).orElse(0L);
        return bytes * described.stream().config().replicas();
    }

    private static long reservedBytes(Described described) {
        return Math.max(0, described.stream().config().limits().maxBytes());
    }
}
