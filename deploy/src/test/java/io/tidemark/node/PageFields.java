package io.tidemark.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A page as a list of fields with their values; what differs from run to run is shown as its type. A recorded page has a mark
 * before each field: a blank where nats-server 2.15.1 shows the same, {@code -} for what only nats-server shows, {@code +} for
 * what only Tidemark shows.
 */
public record PageFields(Map<String, String> values) {
    /** Counts what other tests have asked for. */
    private static final String ASKED = "http_req_stats";

    private static final Pattern LINE = Pattern.compile("^( *)(?:\"([^\"]+)\": )?(.*?),?$");
    private static final Pattern VARYING = Pattern.compile(
            ".*(server_id|now|start|last_activity|uptime|idle|rtt|mem|cpu|"
                    + "cores|gomaxprocs|port|http_port|go|git_commit|tidemark_version|store_dir|max_memory|max_storage|config_digest|"
                    + "config_load_time|created|ts|first_ts|last_ts|last_active|cid|[a-z_]*connections|update_time|sync_interval|"
                    + "subscriptions|total|num_[a-z]+|[a-z_]*_msgs|[a-z_]*_bytes|msgs|bytes|cache_hit_rate|[a-z]+_fanout|sid|stop)");

    /** @param pretty JSON with a field on each line */
    public static PageFields of(String pretty) {
        Map<String, String> values = new LinkedHashMap<>();
        Deque<String> path = new ArrayDeque<>();
        pretty.lines().forEach(line -> {
            Matcher parts = LINE.matcher(line);
            if (!parts.matches() || line.isBlank()) {
                return;
            }
            int depth = parts.group(1).length() / 2;
            while (path.size() > depth) {
                path.removeLast();
            }
            String value = parts.group(3);
            String name = parts.group(2) == null ? "[]" : parts.group(2);
            if (value.equals("{") || value.equals("[")) {
                path.addLast(name);
            } else if (!value.startsWith("}") && !value.startsWith("]") && !path.contains(ASKED)) {
                String field = String.join(".", path) + "." + name;
                values.put(
                        field.replaceFirst("^\\[]\\.", ""),
                        VARYING.matcher(field).matches() ? type(value) : value);
            }
        });
        return new PageFields(values);
    }

    private static String type(String value) {
        return value.startsWith("\"") ? "text" : value.matches("-?[0-9.E]+") ? "number" : value;
    }

    /** The recorded page, as nats-server showed it and as Tidemark is to show it. */
    public static List<String> recorded(String name) throws IOException {
        return Files.readAllLines(file(name));
    }

    public static Path file(String name) {
        return Path.of("src", "test", "resources", "pages", name + ".txt");
    }

    /** This page beside that of nats-server, in the form that is recorded. */
    public List<String> beside(PageFields original) {
        Map<String, String> lines = new TreeMap<>();
        original.values.forEach((field, value) -> {
            boolean isSame = value.equals(values.get(field));
            lines.put(field + " " + value, isSame ? "  " : "- ");
        });
        values.forEach((field, value) -> lines.putIfAbsent(field + " " + value, "+ "));
        return lines.entrySet().stream()
                .map(line -> line.getValue() + line.getKey())
                .toList();
    }

    /** What nats-server showed when the page was recorded. */
    public static PageFields original(List<String> recorded) {
        return new PageFields(recorded.stream()
                .filter(line -> !line.startsWith("+ "))
                .map(line -> line.substring(2).split(" ", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1])));
    }
}
