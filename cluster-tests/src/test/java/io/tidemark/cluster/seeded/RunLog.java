package io.tidemark.cluster.seeded;

import java.nio.file.Path;
import java.util.Map;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.FileAppender;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.layout.PatternLayout;

/** Sends what all nodes, Ratis and the schedule log during one run to one file. */
final class RunLog {
    /** Ratis' lines name their member; those on roles, votes and members are the evidence for most violations. */
    private static final Map<String, Level> LEVELS = Map.of(
            "io.tidemark", Level.INFO,
            "io.netty", Level.WARN,
            "org.apache.ratis", Level.WARN,
            "org.apache.ratis.server.RaftServer$Division", Level.INFO,
            "org.apache.ratis.server.impl.LeaderElection", Level.INFO);

    private final LoggerContext context = (LoggerContext) LogManager.getContext(false);
    private final FileAppender appender;

    RunLog(Path file) {
        appender = FileAppender.newBuilder()
                .setName("seeded")
                .withFileName(file.toString())
                .setImmediateFlush(false)
                .setLayout(PatternLayout.newBuilder()
                        .withPattern("%d{HH:mm:ss.SSS} %-5p [%t] %c{1}: %m%n%ex{12}")
                        .build())
                .build();
        appender.start();
        LEVELS.forEach((name, level) -> {
            LoggerConfig logger = new LoggerConfig(name, level, false);
            logger.addAppender(appender, null, null);
            context.getConfiguration().addLogger(name, logger);
        });
        context.updateLoggers();
    }

    void close() {
        LEVELS.keySet().forEach(context.getConfiguration()::removeLogger);
        context.updateLoggers();
        appender.stop();
    }
}
