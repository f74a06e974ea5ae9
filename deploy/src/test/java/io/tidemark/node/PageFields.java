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
 * A monitoring response as a list of fields and values; values that vary between runs are replaced by their type. In a
 * recorded response each field has a prefix: a space if nats-server 2.15.1 shows the same, {@code -} if only
 * nats-server shows it, {@code +} if only Tidemark does.
 */
public record PageFields(Map<String, String> values) {
    /** This field counts the requests of other tests too. */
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

    /** The recorded response: the fields that nats-server showed and those expected from Tidemark. */
    public static List<String> recorded(String name) throws IOException {
        return Files.readAllLines(file(name));
    }

    public static Path file(String name) {
        return Path.of("src", "test", "resources", "pages", name + ".txt");
    }

    /** Compares this response with nats-server's, in the recorded format. */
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

    /** Extracts nats-server's response from a recording. */
    public static PageFields original(List<String> recorded) {
        return new PageFields(recorded.stream()
                .filter(line -> !line.startsWith("+ "))
                .map(line -> line.substring(2).split(" ", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1])));
    }
}
