package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.refused;
import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.gateway.subject.SubjectMappings;
import io.tidemark.gateway.subject.SubjectMappings.Destination;
import io.tidemark.gateway.subject.SubjectMappings.Mapping;
import io.tidemark.gateway.subject.latency.LatencySettings;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.syntax.ConfigValue.Entry;
import io.tidemark.node.config.syntax.ConfigValue.ListValue;
import io.tidemark.node.config.syntax.ConfigValue.MapValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parses an account's {@code exports}, {@code imports} and {@code mappings}. */
final class SharingKeys {
    private SharingKeys() {}

    /** An entry of {@code exports}. */
    static final class ExportDraft {
        String stream = "";
        String service = "";

        @Nullable
        List<String> accounts;

        String responseType = "Singleton";
        int accountPosition;
        Duration threshold = Duration.ofMinutes(2);

        @Nullable
        LatencySettings latency;
    }

    /** An entry of {@code imports}. */
    static final class ImportDraft {
        @Nullable
        SourceDraft stream;

        @Nullable
        SourceDraft service;

        String to = "";
        String prefix = "";
        boolean share;
    }

    /** The account and subject that an import names. */
    static final class SourceDraft {
        String account = "";
        String subject = "";
    }

    private static final class DestinationDraft {
        String subject = "";
        int weight = 100;
    }

    static ExportDraft export(Cell cell) {
        ExportDraft export = new ExportDraft();
        new ConfigSection<ExportDraft>(
                        "exports",
                        List.of(
                                used("stream", "", "", (draft, value) -> draft.stream = value.word()),
                                used("service", "", "", (draft, value) -> draft.service = value.word()),
                                used(
                                        "accounts",
                                        "",
                                        "",
                                        (draft, value) -> draft.accounts = value.list().stream()
                                                .map(Cell::word)
                                                .toList()),
                                used(
                                        "response/response_type",
                                        "",
                                        "",
                                        (draft, value) -> draft.responseType = responseType(value)),
                                used(
                                        "threshold/response_threshold/response_max_time/response_time",
                                        "",
                                        "",
                                        (draft, value) -> draft.threshold = value.duration()),
                                used("latency", "", "", (draft, value) -> draft.latency = latency(value)),
                                used(
                                        "account_token_position",
                                        "",
                                        "",
                                        (draft, value) -> draft.accountPosition = value.count()),
                                refused("allow_trace")))
                .read(cell, export);
        String[] tokens = (export.stream + export.service).split("\\.", -1);
        if (export.accountPosition > 0
                && (export.accountPosition > tokens.length || !tokens[export.accountPosition - 1].equals("*"))) {
            throw cell.problems().at(cell.place(), "account_token_position must be that of a \"*\" in the subject");
        }
        if (export.latency != null && !export.stream.isEmpty()) {
            throw cell.problems().at(cell.place(), "latency tracking needs a service");
        }
        return export;
    }

    /** A subject, or a map in which nats-server ignores unknown keys. */
    private static LatencySettings latency(Cell cell) {
        try {
            return cell.value() instanceof MapValue
                    ? new LatencySettings(
                            field(cell, "sampling").map(SharingKeys::sampling).orElse(LatencySettings.ALL),
                            field(cell, "subject").map(Cell::text).orElse(""))
                    : new LatencySettings(LatencySettings.ALL, cell.text());
        } catch (IllegalArgumentException invalid) {
            throw cell.problems().at(cell.place(), String.valueOf(invalid.getMessage()));
        }
    }

    private static Optional<Cell> field(Cell map, String key) {
        return Optional.ofNullable(map.map().entries().get(key))
                .map(entry -> new Cell(entry.place(), key, entry.value(), map.problems()));
    }

    private static int sampling(Cell cell) {
        String word = cell.word();
        if (word.strip().equalsIgnoreCase(LatencySettings.HEADERS)) {
            return 0;
        }
        if (!word.matches("\\+?0*([1-9][0-9]?|100)%?")) {
            throw cell.problems().at(cell.place(), "latency sampling must be from 1 to 100 percent, or \"headers\"");
        }
        return Integer.parseInt(word.replace("%", ""));
    }

    private static String responseType(Cell cell) {
        String word = cell.word().toLowerCase(Locale.ROOT);
        return word.startsWith("single") ? "Singleton" : word.startsWith("chunk") ? "Chunked" : "Stream";
    }

    static ImportDraft importFrom(Cell cell) {
        ImportDraft wanted = new ImportDraft();
        new ConfigSection<ImportDraft>(
                        "imports",
                        List.of(
                                used("stream", "", "", (draft, value) -> draft.stream = source(value)),
                                used("service", "", "", (draft, value) -> draft.service = source(value)),
                                used("to", "", "", (draft, value) -> draft.to = value.word()),
                                used("prefix", "", "", (draft, value) -> draft.prefix = value.word()),
                                used("share", "", "", (draft, value) -> draft.share = value.flag()),
                                refused("allow_trace")))
                .read(cell, wanted);
        return wanted;
    }

    private static SourceDraft source(Cell cell) {
        SourceDraft source = new SourceDraft();
        new ConfigSection<SourceDraft>(
                        "imports",
                        List.of(
                                used("account", "", "", (draft, value) -> draft.account = value.word()),
                                used("subject", "", "", (draft, value) -> draft.subject = value.word())))
                .read(cell, source);
        return source;
    }

    static SubjectMappings mappings(Cell cell) {
        List<Mapping> mappings = new ArrayList<>();
        for (Entry entry : cell.map().entries().values()) {
            Cell value = new Cell(entry.place(), entry.key(), entry.value(), cell.problems());
            List<Destination> destinations = new ArrayList<>();
            int sum = 0;
            for (Cell each : value.list()) {
                Destination destination = destination(entry.key(), each);
                destinations.add(destination);
                sum += destination.weight();
            }
            if (sum > 100 || destinations.isEmpty()) {
                throw mistake(value, "total weight needs to be <= 100");
            }
            mappings.add(new Mapping(entry.key(), destinations));
        }
        return new SubjectMappings(mappings);
    }

    private static Destination destination(String source, Cell cell) {
        DestinationDraft draft = new DestinationDraft();
        if (cell.value() instanceof MapValue || cell.value() instanceof ListValue) {
            new ConfigSection<DestinationDraft>(
                            "mappings",
                            List.of(
                                    used("dest/destination", "", "", (parts, value) -> parts.subject = value.word()),
                                    used("weight", "", "", (parts, value) -> parts.weight = percent(value)),
                                    refused("cluster")))
                    .read(cell, draft);
        } else {
            draft.subject = cell.word();
        }
        try {
            return Destination.of(source, draft.subject, draft.weight);
        } catch (IllegalArgumentException unusable) {
            throw mistake(cell, String.valueOf(unusable.getMessage()));
        }
    }

    private static int percent(Cell cell) {
        String text = cell.word().replaceFirst("%$", "").strip();
        if (!text.matches("[0-9]{1,3}") || Integer.parseInt(text) > 100) {
            throw cell.problems().at(cell.place(), "Invalid weight \"" + cell.word() + "\" for mapping destination");
        }
        return Integer.parseInt(text);
    }

    private static RuntimeException mistake(Cell cell, String what) {
        return cell.problems().at(cell.place(), "Error adding mapping for \"" + cell.key() + "\" : " + what);
    }
}
