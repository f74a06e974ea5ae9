package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.Json;
import io.tidemark.stream.model.ApiLevel;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import java.util.List;

/** The response to {@code $JS.API.INFO}: an account's usage and limits. */
public final class AccountInfoJson {
    private AccountInfoJson() {}

    /** An account's usage: bytes stored and reserved, and the number of streams and consumers. */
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
        /** Shown as the overall limits if each tier has its own. */
        public static final AccountCaps NONE = new AccountCaps(0, 0, 0, 0, 0, 0, 0, false);

        /** The byte limit for the storage type. */
        public long bytes(Storage storage) {
            return switch (storage) {
                case MEMORY -> maxMemory;
                case FILE -> maxStorage;
            };
        }
    }

    /** The account's API request and error counts since the server started. */
    public record ApiUse(long total, long errors) {}

    /** The usage and limits of all streams with this replica count. */
    public record TierUse(int replicas, AccountUse use, AccountCaps caps) {}

    /** Writes the account's fields into the response. {@code domain} is empty for none. */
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
