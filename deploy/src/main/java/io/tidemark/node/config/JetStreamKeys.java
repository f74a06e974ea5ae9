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
                                "Whether the store is on.",
                                (draft, value) -> draft.enabled = value.flag()),
                        used(
                                "store_dir/store/storedir",
                                "a directory for temporary files",
                                "Where data lies, under jetstream.",
                                (draft, value) -> draft.storeDirectory = Path.of(value.text())),
                        used(
                                "max_memory_store/max_mem_store/max_mem",
                                "75 % of memory",
                                "Bytes of all memory streams: for reservations (`max_bytes`) where it is set, for"
                                        + " messages always.",
                                (draft, value) -> draft.maxMemory = value.size()),
                        used(
                                "max_file_store/max_file",
                                "75 % of free disk",
                                "Bytes of all file streams, likewise.",
                                (draft, value) -> draft.maxFile = value.size()),
                        used(
                                "strict",
                                "true",
                                "Refuse unknown fields in requests.",
                                (draft, value) -> draft.strict = value.flag()),
                        used("limits", "", "Limits of assets.", (draft, value) -> limits().read(value, draft)),
                        used("domain", "", "Name of the store: its API is at `$JS.NAME.API`, too.", (draft, value) -> {
                            draft.domain = value.word();
                            if (draft.domain.matches(".*[.*>\\s].*")) {
                                throw new ConfigException("invalid domain name: may not contain ., * or >");
                            }
                        }),
                        used(
                                "unique_tag",
                                "",
                                "What a server's tag begins with (`az:`) that no two replicas of a stream have in"
                                        + " common.",
                                (draft, value) -> draft.uniqueTag = value.word().toLowerCase(Locale.ROOT)),
                        used(
                                "max_buffered_msgs",
                                "publishers are slowed down",
                                "With so many messages on their way from this node to a stream, more are refused (429).",
                                (draft, value) -> draft.maxBufferedMessages = value.count()),
                        used(
                                "max_buffered_size",
                                "publishers are slowed down",
                                "The same in bytes.",
                                (draft, value) -> draft.maxBufferedBytes = value.size()),
                        used(
                                "request_queue_limit",
                                "unlimited",
                                "With so many API requests unanswered on this node, more are refused (10008).",
                                (draft, value) -> draft.maxRequests = value.count()),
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
                                "Cap of consumers.",
                                (draft, value) -> draft.maxAckPending = value.count()),
                        used(
                                "max_request_batch",
                                "unlimited",
                                "Cap of a pull.",
                                (draft, value) -> draft.maxRequestBatch = value.count()),
                        used(
                                "duplicate_window",
                                "unlimited",
                                "Cap of streams.",
                                (draft, value) -> draft.duplicateWindow = value.duration()),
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

    /** A store that is told to be on or off in one word. */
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
