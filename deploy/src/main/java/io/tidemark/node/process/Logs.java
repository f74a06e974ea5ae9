package io.tidemark.node.process;

import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.storage.runtime.MemoryErrors;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Filter;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.OutputStreamAppender;
import org.apache.logging.log4j.core.config.AbstractConfiguration;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.filter.AbstractFilter;
import org.apache.logging.log4j.core.filter.LevelMatchFilter;

/** Configures logging: lines in nats-server's format, written to standard error, a file or syslog. */
public final class Logs {
    private Logs() {}

    /**
     * Configures or reconfigures logging; a log file is opened anew. Throws {@link ConfigException}, and changes nothing,
     * if the file can't be written or syslog can't be reached.
     */
    public static synchronized void configure(NodeConfig.Logging logging) {
        Wiring wiring = new Wiring(logging, appender(logging));
        LoggerContext context = Configurator.initialize(wiring);
        if (context.getConfiguration() != wiring) {

            context.reconfigure(wiring);
        }
    }

    /** Logs only errors, to standard error. */
    public static void configureForCommand() {
        configure(new NodeConfig.Logging(false, false, true, false, null));
        Configurator.setRootLevel(Level.ERROR);
    }

    private static Appender appender(NodeConfig.Logging logging) {
        LogLayout layout = new LogLayout(logging);
        if (logging.file() != null) {
            return new LogFileAppender(logging.file(), logging.rotation(), layout);
        }
        return logging.syslog() != null
                ? new SyslogAppender(logging.syslog())
                : OutputStreamAppender.createAppender(layout, null, System.err, "out", true, true);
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
        private final Appender appender;

        private Wiring(NodeConfig.Logging logging, Appender appender) {
            super(null, ConfigurationSource.NULL_SOURCE);
            this.logging = logging;
            this.appender = appender;
            isShutdownHookEnabled = false;
        }

        @Override
        protected void doConfigure() {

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
    }
}
