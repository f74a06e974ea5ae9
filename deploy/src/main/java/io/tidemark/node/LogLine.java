package io.tidemark.node;

import io.tidemark.node.config.NodeConfig;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.apache.logging.log4j.core.Core;
import org.apache.logging.log4j.core.Layout;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.config.plugins.Plugin;
import org.apache.logging.log4j.core.layout.AbstractStringLayout;
import org.jspecify.annotations.Nullable;

/**
 * nats-server's lines: {@code [PID] 2026/12/17 20:06:06.123456 [INF] text}.
 *
 * <p>Written by hand, because Log4j's pattern or a {@code DateTimeFormatter} takes a tenth of the time until a node is ready.
 *
 * <p>In the distribution this is Log4j's only plugin: it would load all two hundred of its own at each start.
 */
@Plugin(name = "LogLine", category = Core.CATEGORY_NAME, elementType = Layout.ELEMENT_TYPE)
final class LogLine extends AbstractStringLayout {
    private static final int NANOS_PER_MICRO = 1_000;

    private final String process = "[" + ProcessHandle.current().pid() + "] ";
    private final @Nullable ZoneId zone;

    LogLine(NodeConfig.Logging logging) {
        super(StandardCharsets.UTF_8);
        zone = !logging.time() ? null : logging.utc() ? ZoneOffset.UTC : ZoneId.systemDefault();
    }

    @Override
    public String toSerializable(LogEvent event) {
        StringBuilder line = new StringBuilder(process);
        if (zone != null) {
            Instant instant = Instant.ofEpochSecond(
                    event.getInstant().getEpochSecond(), event.getInstant().getNanoOfSecond());
            time(line, LocalDateTime.ofInstant(instant, zone));
        }
        line.append('[').append(level(event)).append("] ");
        text(line, event.getMessage().getFormattedMessage());
        line.append(System.lineSeparator());
        Throwable thrown = event.getThrown();
        if (thrown != null) {
            StringWriter trace = new StringWriter();
            thrown.printStackTrace(new PrintWriter(trace, true));
            line.append(trace);
        }
        return line.toString();
    }

    /** A message may hold a client's words. Its further lines are indented, so that none of them passes for an entry. */
    private static void text(StringBuilder line, String message) {
        for (int i = 0; i < message.length(); i++) {
            char next = message.charAt(i);
            if (next == '\n') {
                line.append(System.lineSeparator()).append('\t');
            } else {
                line.append(Character.isISOControl(next) && next != '\t' ? '?' : next);
            }
        }
    }

    private static void time(StringBuilder line, LocalDateTime time) {
        line.append(time.getYear());
        number(line.append('/'), time.getMonthValue(), 2);
        number(line.append('/'), time.getDayOfMonth(), 2);
        number(line.append(' '), time.getHour(), 2);
        number(line.append(':'), time.getMinute(), 2);
        number(line.append(':'), time.getSecond(), 2);
        number(line.append('.'), time.getNano() / NANOS_PER_MICRO, 6);
        line.append(' ');
    }

    private static void number(StringBuilder line, int value, int digits) {
        String text = Integer.toString(value);
        line.append("0".repeat(digits - text.length())).append(text);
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
