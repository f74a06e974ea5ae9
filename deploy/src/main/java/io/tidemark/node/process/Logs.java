package io.tidemark.node.process;

import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.storage.runtime.MemoryErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Filter;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.FileAppender;
import org.apache.logging.log4j.core.appender.OutputStreamAppender;
import org.apache.logging.log4j.core.config.AbstractConfiguration;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.DefaultConfiguration;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.filter.AbstractFilter;
import org.apache.logging.log4j.core.filter.LevelMatchFilter;
import org.jspecify.annotations.Nullable;

/** The log's form: nats-server's lines, on standard error or in a file. */
public final class Logs {
    private Logs() {}

    /** Sets the log up anew; an open log file is closed first. Throws {@link ConfigException} where the file can't be written. */
    public static synchronized void configure(NodeConfig.Logging logging) {
        check(logging.file());
        Wiring wiring = new Wiring(logging);
        LoggerContext context = Configurator.initialize(wiring);
        if (context.getConfiguration() != wiring) {
            // A file that two configurations name is shared, and opened anew only when none of them uses it any more.
            context.reconfigure(new DefaultConfiguration());
            context.reconfigure(wiring);
        }
    }

    private static void check(@Nullable Path file) {
        if (file == null) {
            return;
        }
        try {
            SharedFiles.create(file);
            Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                    .close();
        } catch (IOException failed) {
            throw ConfigException.opening("error opening file: ", file, failed);
        }
    }

    /** Libraries and event loops catch all that is thrown, log it and go on. Lets each line pass. */
    private static final class MemoryErrorsReported extends AbstractFilter {
        @Override
        public Result filter(LogEvent event) {
            MemoryErrors.report(event.getThrown());
            return Result.NEUTRAL;
        }
    }

    /** Built by hand: finding out by reflection what to build took a tenth of a node's start. */
    private static final class Wiring extends AbstractConfiguration {
        private final NodeConfig.Logging logging;

        private Wiring(NodeConfig.Logging logging) {
            super(null, ConfigurationSource.NULL_SOURCE);
            this.logging = logging;
            isShutdownHookEnabled = false;
        }

        @Override
        protected void doConfigure() {
            Appender appender = appender();
            appender.start();
            addAppender(appender);
            if (logging.trace() && !logging.debug()) {
                addFilter(LevelMatchFilter.newBuilder()
                        .setLevel(Level.DEBUG)
                        .setOnMatch(Filter.Result.DENY)
                        .setOnMismatch(Filter.Result.NEUTRAL)
                        .build());
            }
            getRootLogger().addAppender(appender, null, new MemoryErrorsReported());
            getRootLogger().setLevel(logging.trace() ? Level.TRACE : logging.debug() ? Level.DEBUG : Level.INFO);
            for (String library : new String[] {"org.apache.ratis", "io.grpc", "io.netty"}) {
                // Of their warnings, only a lack of memory counts.
                LoggerConfig logger = new LoggerConfig(library, Level.WARN, false);
                logger.addAppender(appender, Level.ERROR, new MemoryErrorsReported());
                addLogger(library, logger);
            }
        }

        private Appender appender() {
            LogLayout layout = new LogLayout(logging);
            @Nullable Path file = logging.file();
            return file == null
                    ? OutputStreamAppender.createAppender(layout, null, System.err, "out", true, true)
                    : FileAppender.newBuilder()
                            .setName("out")
                            .setConfiguration(this)
                            .setLayout(layout)
                            .withFileName(file.toString())
                            .build();
        }
    }
}
