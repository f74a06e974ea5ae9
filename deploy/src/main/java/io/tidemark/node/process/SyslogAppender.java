package io.tidemark.node.process;

import io.tidemark.gateway.listener.SyslogSocket;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.storage.runtime.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;
import org.jspecify.annotations.Nullable;

/**
 * Sends the log to syslog in nats-server's format. A thread of its own owns the socket, so that a slow daemon blocks no
 * event loop. Lines that don't fit the queue or can't be sent are dropped, and their number is reported.
 */
final class SyslogAppender extends AbstractAppender {
    private static final int MAX_QUEUED = 4096;
    private static final int MAX_LINE_CHARS = 2048;
    private static final long DRAIN_SECONDS = 2;
    private static final int DAEMON_FACILITY = 3 << 3;
    private static final DateTimeFormatter LOCAL_TIME = DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss", Locale.ENGLISH);

    private final String tag = System.getProperty("tidemark.program", "nats-server") + "["
            + ProcessHandle.current().pid() + "]: ";
    private final int facility;
    /** Null for a Unix socket, whose records name no host. */
    private final @Nullable String host;

    private final SyslogSocket socket;
    private final AtomicLong dropped = new AtomicLong();
    private final ExecutorService sender = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_QUEUED),
            DaemonThreads.named("syslog"),
            (line, full) -> dropped.incrementAndGet());

    /** Throws {@link ConfigException} if the daemon can't be reached. */
    SyslogAppender(NodeConfig.Syslog syslog) {
        super("out", null, null, true, Property.EMPTY_ARRAY);
        facility = syslog.isRemote() ? 0 : DAEMON_FACILITY;
        host = syslog.address().network() == SyslogSocket.Network.UNIX ? null : hostName();
        try {
            socket = SyslogSocket.open(syslog.address());
        } catch (IOException failed) {
            throw new ConfigException("error connecting to syslog at " + syslog.address() + ": " + failed.getMessage());
        }
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unresolved) {
            return "localhost";
        }
    }

    @Override
    public void append(LogEvent event) {
        LogLayout.text(event)
                .lines()
                .map(line -> record(event.getLevel(), line))
                .forEach(record -> sender.execute(() -> send(record)));
    }

    private void send(byte[] record) {
        try {
            long missing = dropped.get();
            if (missing > 0) {
                socket.send(
                        record(Level.WARN, missing + " log lines were dropped: syslog was too slow or unreachable"));
                dropped.addAndGet(-missing);
            }
            socket.send(record);
        } catch (IOException unreachable) {
            dropped.incrementAndGet();
        }
    }

    private byte[] record(Level level, String line) {
        OffsetDateTime now = OffsetDateTime.now(ZoneId.systemDefault()).withNano(0);
        String origin =
                host == null ? LOCAL_TIME.format(now) : DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(now) + " " + host;
        String text = line.substring(0, Math.min(line.length(), MAX_LINE_CHARS));
        return ("<" + (facility + severity(level)) + ">" + origin + " " + tag + text + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }

    private static int severity(Level level) {
        return switch (level.getStandardLevel()) {
            case FATAL, OFF -> 2;
            case ERROR -> 3;
            case WARN -> 4;
            case INFO, TRACE, ALL -> 5;
            case DEBUG -> 7;
        };
    }

    /** Waits briefly for the queued lines, because the last ones say why a node has stopped. */
    @Override
    public boolean stop(long timeout, TimeUnit unit) {
        sender.shutdown();
        try {
            sender.awaitTermination(DRAIN_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        sender.shutdownNow();
        socket.close();
        return super.stop(timeout, unit);
    }
}
