package io.tidemark.node.process;

import io.tidemark.node.config.NodeConfig;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.layout.AbstractStringLayout;
import org.jspecify.annotations.Nullable;

/** The layout of nats-server's log lines: {@code [PID] 2026/12/17 20:06:06.123456 [INF] text}. */
final class LogLayout extends AbstractStringLayout {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu/MM/dd HH:mm:ss.SSSSSS ", Locale.ROOT);

    private final String process = "[" + ProcessHandle.current().pid() + "] ";
    private final @Nullable ZoneId zone;

    LogLayout(NodeConfig.Logging logging) {
        super(StandardCharsets.UTF_8);
        zone = !logging.time() ? null : logging.utc() ? ZoneOffset.UTC : ZoneId.systemDefault();
    }

    @Override
    public String toSerializable(LogEvent event) {
        StringBuilder line = new StringBuilder(process);
        if (zone != null) {
            Instant instant = Instant.ofEpochSecond(
                    event.getInstant().getEpochSecond(), event.getInstant().getNanoOfSecond());
            TIME.formatTo(instant.atZone(zone), line);
        }
        return line.append('[')
                .append(level(event))
                .append("] ")
                .append(text(event))
                .toString();
    }

    /** The message and its stack trace, with a line end. */
    static String text(LogEvent event) {
        StringBuilder line = new StringBuilder();
        indent(line, event.getMessage().getFormattedMessage());
        line.append(System.lineSeparator());
        Throwable thrown = event.getThrown();
        if (thrown != null) {
            StringWriter trace = new StringWriter();
            thrown.printStackTrace(new PrintWriter(trace, true));
            line.append(trace);
        }
        return line.toString();
    }

    /**
     * A message may contain text from a client. Continuation lines are indented, so that they can't pass for log
     * entries.
     */
    private static void indent(StringBuilder line, String message) {
        for (int i = 0; i < message.length(); i++) {
            char next = message.charAt(i);
            if (next == '\n') {
                line.append(System.lineSeparator()).append('\t');
            } else {
                line.append(Character.isISOControl(next) && next != '\t' ? '?' : next);
            }
        }
    }

    private static String level(LogEvent event) {
        return switch (event.getLevel().getStandardLevel()) {
            case TRACE, ALL -> "TRC";
            case DEBUG -> "DBG";
            case INFO -> "INF";
            case WARN -> "WRN";
            case ERROR -> "ERR";
            case FATAL, OFF -> "FTL";
        };
    }
}
