package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.Json;
import io.tidemark.stream.model.ApiLevel;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import java.util.List;

/** What an account uses and may use: the answer to {@code $JS.API.INFO}. */
public final class AccountInfoJson {
    private AccountInfoJson() {}

    /** What an account's streams take: bytes held and reserved, and how many streams and consumers there are. */
    public record AccountUse(
            long memory, long storage, long reservedMemory, long reservedStorage, int streams, int consumers) {}

    /** An account's limits. -1 means unlimited. */
    public record AccountCaps(
            long maxMemory,
            long maxStorage,
            long maxStreams,
            long maxConsumers,
            long maxAckPending,
            long memoryMaxStreamBytes,
            long storageMaxStreamBytes,
            boolean maxBytesRequired) {
        public static final AccountCaps UNLIMITED = new AccountCaps(-1, -1, -1, -1, -1, -1, -1, false);
        /** Shown where each tier has its own. */
        public static final AccountCaps NONE = new AccountCaps(0, 0, 0, 0, 0, 0, 0, false);

        /** Bytes of that storage. */
        public long bytes(Storage storage) {
            return switch (storage) {
                case MEMORY -> maxMemory;
                case FILE -> maxStorage;
            };
        }
    }

    /** How often the account used the API since the server's start. */
    public record ApiUse(long total, long errors) {}

    /** What streams of so many replicas take and may take together. */
    public record TierUse(int replicas, AccountUse use, AccountCaps caps) {}

    /** Writes the account's fields into the response; the domain is empty where there is none. */
    public static void write(
            Json json, AccountUse use, AccountCaps caps, List<TierUse> tiers, String domain, ApiUse api) {
        write(json, use, caps);
        json.textIfAny("domain", domain)
                .object(
                        "api",
                        fields -> fields.number("level", ApiLevel.SERVER_LEVEL)
                                .number("total", api.total())
                                .number("errors", api.errors()));
        if (!tiers.isEmpty()) {
            json.object(
                    "tiers",
                    fields -> tiers.forEach(
                            tier -> fields.object("R" + tier.replicas(), one -> write(one, tier.use(), tier.caps()))));
        }
    }

    private static void write(Json json, AccountUse use, AccountCaps caps) {
        json.number("memory", use.memory())
                .number("storage", use.storage())
                .number("reserved_memory", use.reservedMemory())
                .number("reserved_storage", use.reservedStorage())
                .number("streams", use.streams())
                .number("consumers", use.consumers())
                .object(
                        "limits",
                        limits -> limits.number("max_memory", caps.maxMemory())
                                .number("max_storage", caps.maxStorage())
                                .number("max_streams", caps.maxStreams())
                                .number("max_consumers", caps.maxConsumers())
                                .number("max_ack_pending", caps.maxAckPending())
                                .number("memory_max_stream_bytes", caps.memoryMaxStreamBytes())
                                .number("storage_max_stream_bytes", caps.storageMaxStreamBytes())
                                .flag("max_bytes_required", caps.maxBytesRequired()));
    }
}
