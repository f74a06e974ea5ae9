package io.tidemark.prelink;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Copies a jar, and links the classes in it that a start runs: {@code Prelink FROM TO}. */
public final class Prelink {
    /** Marks the jar as changed, as the licences of other people's classes ask. */
    private static final String NOTICE = "META-INF/PRELINKED";

    private static final String NOTICE_TEXT = """
            Tidemark's build has changed the classes of Tidemark, Apache Ratis and Apache Log4j in this jar:
            lambdas are classes, and records' equals and hashCode are plain code.
            """;

    /** A start runs few lambdas of the other libraries, or of those that Ratis carries along. */
    private static final Pattern LINKED =
            Pattern.compile("((?:io/tidemark|org/apache/ratis(?!/thirdparty)|org/apache/logging)/.*)\\.class");

    private Prelink() {}

    public static void main(String[] arguments) throws IOException {
        copy(Path.of(arguments[0]), Path.of(arguments[1]));
    }

    static void copy(Path from, Path to) throws IOException {
        Map<String, byte[]> entries = read(from);
        Map<String, byte[]> classes = new LinkedHashMap<>();
        entries.forEach((name, bytes) -> {
            Matcher type = LINKED.matcher(name);
            if (type.matches()) {
                classes.put(type.group(1), bytes);
            }
        });
        JarClasses.linked(classes).forEach((name, bytes) -> entries.put(name + ".class", bytes));
        entries.put(NOTICE, NOTICE_TEXT.getBytes(StandardCharsets.UTF_8));
        write(entries, to);
    }

    private static Map<String, byte[]> read(Path jar) throws IOException {
        Map<String, byte[]> entries = new LinkedHashMap<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                try (InputStream in = zip.getInputStream(entry)) {
                    entries.put(entry.getName(), in.readAllBytes());
                }
            }
        }
        return entries;
    }

    private static void write(Map<String, byte[]> entries, Path jar) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                out.putNextEntry(new ZipEntry(entry.getKey()));
                out.write(entry.getValue());
            }
        }
    }
}
