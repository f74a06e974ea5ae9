package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.ignored;
import static io.tidemark.node.config.ConfigSection.refused;
import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.node.config.ConfigDraft.JetStreamDraft;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.config.syntax.ConfigValue.BoolValue;
import io.tidemark.node.config.syntax.ConfigValue.MapValue;
import io.tidemark.node.config.syntax.ConfigValue.TextValue;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The {@code jetstream} block. */
final class JetStreamKeys {
    private JetStreamKeys() {}

    /** The {@code jetstream} block. */
    static ConfigSection<JetStreamDraft> block() {
        return new ConfigSection<>(
                "jetstream",
                List.of(
                        used(
                                "enabled/enable",
                                "true",
                                "Whether JetStream is enabled.",
                                (draft, value) -> draft.enabled = value.flag()),
                        used(
                                "store_dir/store/storedir",
                                "a directory for temporary files",
                                "Data directory. The node stores its data in the subdirectory `jetstream`.",
                                (draft, value) -> draft.storeDirectory = Path.of(value.text())),
                        used(
                                "max_memory_store/max_mem_store/max_mem",
                                "75 % of memory",
                                "Maximum total bytes of the memory streams on this node. Always limits"
                                        + " stored messages; if set explicitly, also limits the streams' reservations"
                                        + " (`max_bytes`).",
                                (draft, value) -> draft.maxMemory = value.size()),
                        used(
                                "max_file_store/max_file",
                                "75 % of free disk",
                                "Maximum total bytes of the file streams on this node; applied like"
                                        + " `max_memory_store`.",
                                (draft, value) -> draft.maxFile = value.size()),
                        used(
                                "strict",
                                "true",
                                "Reject API requests that contain unknown fields.",
                                (draft, value) -> draft.strict = value.flag()),
                        used(
                                "limits",
                                "",
                                "Limits for stream and consumer settings: see `jetstream.limits`.",
                                (draft, value) -> limits().read(value, draft)),
                        used(
                                "domain",
                                "",
                                "JetStream domain. The API is then also served at `$JS.NAME.API`, with the"
                                        + " domain as `NAME`.",
                                (draft, value) -> {
                                    draft.domain = value.word();
                                    if (draft.domain.matches(".*[.*>\\s].*")) {
                                        throw new ConfigException("invalid domain name: may not contain ., * or >");
                                    }
                                }),
                        used(
                                "unique_tag",
                                "",
                                "Tag prefix, such as `az:`. The replicas of a stream are placed on nodes"
                                        + " that have different tags with this prefix.",
                                (draft, value) -> draft.uniqueTag = value.word().toLowerCase(Locale.ROOT)),
                        used(
                                "max_buffered_msgs",
                                "publishers are slowed down",
                                "Maximum number of messages in flight from this node to one stream. Further"
                                        + " publishes are rejected with status 429.",
                                (draft, value) -> draft.maxBufferedMessages = value.count()),
                        used(
                                "max_buffered_size",
                                "publishers are slowed down",
                                "Like `max_buffered_msgs`, in bytes.",
                                (draft, value) -> draft.maxBufferedBytes = value.size()),
                        used(
                                "request_queue_limit",
                                "unlimited",
                                "Maximum number of unanswered API requests on this node. Further requests"
                                        + " are rejected with error 10008.",
                                (draft, value) -> draft.maxRequests = value.count()),
                        used(
                                "+templates",
                                "none",
                                "[Stream templates](streams.md#stream-templates) of the default account. Other accounts have this key in their own `jetstream` block.",
                                (draft, value) -> draft.templates = value.list()),
                        ignored("sync_interval/sync", ""),
                        ignored("max_outstanding_catchup", ""),
                        ignored("info_queue_limit", ""),
                        ignored("meta_compact", ""),
                        ignored("meta_compact_size", ""),
                        ignored("meta_compact_sync", ""),
                        ignored("max_concurrent_io", ""),
                        refused("extension_hint"),
                        refused("key/ek/encryption_key"),
                        refused("prev_key/prev_ek/prev_encryption_key"),
                        refused("cipher"),
                        refused("tpm")));
    }

    /** The {@code jetstream.limits} block. */
    static ConfigSection<JetStreamDraft> limits() {
        return new ConfigSection<>(
                "jetstream.limits",
                List.of(
                        used(
                                "max_ack_pending",
                                "unlimited",
                                "Highest `max_ack_pending` that a consumer may set.",
                                (draft, value) -> draft.maxAckPending = value.count()),
                        used(
                                "max_request_batch",
                                "unlimited",
                                "Highest `max_batch` (messages per pull request) that a consumer may set;"
                                        + " also its default.",
                                (draft, value) -> draft.maxRequestBatch = value.count()),
                        used(
                                "duplicate_window",
                                "unlimited",
                                "Longest `duplicate_window` that a stream may set.",
                                (draft, value) -> draft.duplicateWindow = value.duration()),
                        used(
                                "+default_max_consumers",
                                "unlimited",
                                "Maximum number of consumers of a stream if neither it nor its account has a limit.",
                                (draft, value) -> draft.defaultMaxConsumers = value.count()),
                        ignored("max_ha_assets", ""),
                        ignored("batch", "")));
    }

    static void read(JetStreamDraft draft, Cell cell) {
        draft.given = true;
        if (cell.value() instanceof MapValue) {
            draft.enabled = true;
            block().read(cell, draft);
        } else {
            draft.enabled = isEnabled(cell);
        }
    }

    /** Parses the short form: a boolean, {@code enabled} or {@code disabled}. */
    static boolean isEnabled(Cell cell) {
        if (cell.value() instanceof BoolValue bool) {
            return bool.value();
        }
        if (cell.value() instanceof TextValue text) {
            return switch (text.text().toLowerCase(Locale.ROOT)) {
                case "enabled", "enable" -> true;
                case "disabled", "disable" -> false;
                default ->
                    throw cell.problems()
                            .at(
                                    cell.place(),
                                    "Expected 'enabled' or 'disabled' for string value, got '" + text.text() + "'");
            };
        }
        throw cell.problems()
                .at(
                        cell.place(),
                        "Expected map, bool or string to define JetStream, got "
                                + cell.value().typeName());
    }
}
