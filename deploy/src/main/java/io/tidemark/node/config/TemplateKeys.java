package io.tidemark.node.config;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.gateway.json.api.TemplateJson;
import io.tidemark.meta.image.Templates;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.syntax.ConfigValue;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ServerLimits;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The key {@code templates}, whose entries have the fields of the API's stream templates. */
final class TemplateKeys {
    /** The fields that the API gives in nanoseconds, and the file as a duration such as {@code 1h}. */
    private static final Set<String> DURATIONS =
            Set.of("max_age", "duplicate_window", "subject_delete_marker_ttl", "inactive_threshold");

    private TemplateKeys() {}

    /** The templates of all accounts. Throws {@code ConfigException}. */
    static Templates of(ConfigDraft draft, Problems problems) {
        Map<String, List<Cell>> byAccount = new LinkedHashMap<>(Map.of("$G", draft.jetStream.templates));
        draft.sharing.forEach((name, account) -> byAccount.put(name, account.templates));
        ServerLimits limits = new ServerLimits(
                0,
                0,
                draft.jetStream.duplicateWindow.toNanos(),
                draft.cluster == null ? "" : draft.cluster.name,
                ServerLimits.AccountLimits.NONE);
        Templates templates = Templates.NONE;
        for (Map.Entry<String, List<Cell>> account : byAccount.entrySet()) {
            for (Cell cell : account.getValue()) {
                templates = withValid(templates, cell, account.getKey(), limits);
            }
        }
        problems.check();
        return templates;
    }

    private static Templates withValid(Templates templates, Cell cell, String account, ServerLimits limits) {
        try {
            return templates.with(read(cell, account, limits, templates));
        } catch (Problems.Noted noted) {
            // The error is already recorded; go on to check the remaining templates.
            return templates;
        }
    }

    private static StreamTemplate read(Cell cell, String account, ServerLimits limits, Templates others) {
        Bytes json = Json.object(fields -> write(fields, cell));
        Checked<StreamTemplate> read = TemplateJson.read(JsonBody.strict(json), account, replicas -> limits);
        if (read instanceof Checked.Refused<StreamTemplate> refused) {
            throw invalid(cell, refused.reason());
        }
        StreamTemplate template = ((Checked.Accepted<StreamTemplate>) read).config();
        others.refuse(template).ifPresent(reason -> {
            throw invalid(cell, reason);
        });
        return template;
    }

    private static Problems.Noted invalid(Cell cell, Rejected reason) {
        return cell.problems().at(cell.place(), "invalid stream template: " + reason.description());
    }

    private static void write(Json json, Cell map) {
        for (ConfigValue.Entry entry : map.map().entries().values()) {
            Cell cell = new Cell(entry.place(), entry.key(), entry.value(), map.problems());
            boolean isMetadata = map.key().equalsIgnoreCase("metadata");
            String key = isMetadata ? entry.key() : entry.key().toLowerCase(Locale.ROOT);
            if (cell.value() instanceof ConfigValue.MapValue) {
                json.object(key, inner -> write(inner, cell));
            } else if (isMetadata) {
                json.text(key, cell.word());
            } else if (DURATIONS.contains(key)) {
                // As written, because the grammar reads 30m as thirty million.
                Cell written = new Cell(entry.place(), key, new ConfigValue.TextValue(cell.word()), map.problems());
                json.number(key, written.duration().toNanos());
            } else if (cell.value() instanceof ConfigValue.ListValue || key.equals("subjects")) {
                json.texts(key, cell.list().stream().map(Cell::word).toList());
            } else if (cell.value() instanceof ConfigValue.NumberValue) {
                json.number(key, cell.number());
            } else if (cell.value() instanceof ConfigValue.BoolValue) {
                json.flag(key, cell.flag());
            } else {
                json.text(key, cell.word());
            }
        }
    }
}
