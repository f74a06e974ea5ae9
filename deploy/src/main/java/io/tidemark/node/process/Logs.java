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

/** Configures logging: lines in nats-server's format, written to standard error or a file. */
public final class Logs {
    private Logs() {}

    /**
     * Configures or reconfigures logging; an open log file is closed first. Throws {@link ConfigException} if the file
     * can't be written.
     */
    public static synchronized void configure(NodeConfig.Logging logging) {
        check(logging.file());
        Wiring wiring = new Wiring(logging);
        LoggerContext context = Configurator.initialize(wiring);
        if (context.getConfiguration() != wiring) {
            // Log4j shares a file between configurations that name it, and reopens it only after all of them have
            // released it.
            context.reconfigure(new DefaultConfiguration());
            context.reconfigure(wiring);
        }
    }

    /** Logs only errors, to standard error. */
    public static void configureForCommand() {
        configure(new NodeConfig.Logging(false, false, true, false, null));
        Configurator.setRootLevel(Level.ERROR);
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

    /**
     * Reports logged memory errors, because libraries and event loops catch every throwable, log it and continue.
     * Filters nothing out.
     */
    private static final class MemoryErrorsReported extends AbstractFilter {
        @Override
        public Result filter(LogEvent event) {
            MemoryErrors.report(event.getThrown());
            return Result.NEUTRAL;
        }
    }

    /**
     * A Log4j configuration built in code: plugin discovery by reflection would take a tenth of a node's startup time.
     */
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
                // Their warnings aren't logged, only checked for memory errors.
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
