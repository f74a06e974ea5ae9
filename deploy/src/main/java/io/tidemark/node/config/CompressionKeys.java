package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.gateway.wire.LeafCompression;
import io.tidemark.gateway.wire.LeafCompression.Mode;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.syntax.ConfigValue.BoolValue;
import io.tidemark.node.config.syntax.ConfigValue.MapValue;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The {@code compression} of the leaf node listener or of a remote: a mode, or a block with one. */
final class CompressionKeys {
    private Mode mode = Mode.S2_AUTO;
    private Duration threshold = LeafCompression.OFF.autoThreshold();

    private CompressionKeys() {}

    static LeafCompression read(Cell cell) {
        CompressionKeys keys = new CompressionKeys();
        if (cell.value() instanceof MapValue) {
            new ConfigSection<CompressionKeys>(
                            "compression",
                            List.of(
                                    used("mode", "", "", (draft, value) -> draft.mode = mode(value)),
                                    used(
                                            "rtt_thresholds/thresholds/rtts/rtt",
                                            "",
                                            "",
                                            (draft, value) -> draft.threshold = value.list().stream()
                                                    .findFirst()
                                                    .map(Cell::duration)
                                                    .orElse(draft.threshold))))
                    .read(cell, keys);
        } else {
            keys.mode = mode(cell);
        }
        return new LeafCompression(keys.mode, keys.threshold);
    }

    private static Mode mode(Cell cell) {
        String text = cell.value() instanceof BoolValue
                ? String.valueOf(cell.flag())
                : cell.text().toLowerCase(Locale.ROOT);
        return switch (text) {
            case "true", "on", "enabled" -> Mode.S2_AUTO;
            case "false", "disabled", "not supported", "not_supported" -> Mode.OFF;
            default ->
                Mode.of(text)
                        .or(() -> Mode.of("s2_" + text))
                        .orElseThrow(() ->
                                cell.problems().at(cell.place(), "unsupported compression mode \"" + text + "\""));
        };
    }
}
