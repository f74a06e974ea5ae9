package io.tidemark.node.system;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.session.info.SessionInfo;
import io.tidemark.gateway.session.info.SessionListener;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.monitor.AccountTraffic;
import io.tidemark.node.monitor.MonitoringEndpoints;
import io.tidemark.node.monitor.MonitoringExecutor;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.storage.runtime.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's services in the system account: answers operators' requests, and publishes events about the node and its
 * clients. Created before the gateway, which reports its sessions to it; inactive until {@link #start}.
 */
public final class SystemAccount implements SessionListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SystemAccount.class);
    private static final Duration STATUS_EVERY = Duration.ofSeconds(10);
    private static final Duration COUNTS_EVERY = Duration.ofSeconds(30);

    private final MonitoringExecutor threads;
    private final ScheduledExecutorService ticker =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("system-events"));
    private volatile @Nullable Parts parts;

    private record Parts(AccountTraffic use, SystemMessages messages, SystemRequests requests, SystemEvents events) {}

    /** {@code threads} builds the responses to monitoring requests. */
    public SystemAccount(MonitoringExecutor threads) {
        this.threads = threads;
    }

    /**
     * Starts answering requests and publishing events. {@code reload} reloads the configuration and returns the error,
     * if any.
     */
    public void start(
            Supplier<NodeConfig> configured,
            NodeFacts facts,
            Gateway gateway,
            AccountTraffic use,
            MonitoringEndpoints endpoints,
            Supplier<Optional<String>> reload) {
        NodeConfig config = configured.get();

        ServerIdentity server = new ServerIdentity(
                facts.serverName(),
                facts.serverId(),
                config.client().host(),
                config.clusterName(),
                config.jetStream().domain());
        SystemMessages messages = new SystemMessages(
                gateway,
                server,
                config.authorization().systemAccount(),
                () -> configured.get().jetStream(),
                use);
        SystemRequests requests = new SystemRequests(gateway, messages, endpoints, threads, reload);
        SystemEvents events = new SystemEvents(messages, use);
        requests.start();
        gateway.router().description(messages::server);
        gateway.router().addService(UserInfoService.SUBJECT, new UserInfoService(gateway.sessions(), messages));
        parts = new Parts(use, messages, requests, events);
        String status = "$SYS.SERVER." + facts.serverId() + ".STATSZ";
        repeat(() -> messages.publish(status, requests::statsz), Duration.ofSeconds(1), STATUS_EVERY);
        repeat(
                () -> use.now().forEach((account, counts) -> {
                    if (counts.connections() > 0) {
                        events.counts(account);
                    }
                }),
                COUNTS_EVERY,
                COUNTS_EVERY);
    }

    /**
     * Runs the task periodically. Failures are caught and logged, because the scheduler would otherwise cancel the
     * task.
     */
    private void repeat(Runnable task, Duration first, Duration every) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("can't tell the system account of this node", e);
            }
        };
        ticker.scheduleWithFixedDelay(guarded, first.toNanos(), every.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Announces that the node is leaving: {@code LAMEDUCK} or {@code SHUTDOWN}. */
    public void leaving(String how) {
        Parts all = parts;
        if (all != null) {
            all.messages.publish(
                    "$SYS.SERVER." + all.messages.serverId() + "." + how, () -> Json.object(all.messages::server));
        }
    }

    @Override
    public void connected(SessionInfo session) {
        Parts all = parts;
        if (all != null) {
            all.requests.serve(session.account());
            all.events.connected(session);
        }
    }

    @Override
    public void disconnected(SessionInfo session) {
        Parts all = parts;
        if (all != null) {
            all.use.ended(session);
            all.events.disconnected(session);
        }
    }

    @Override
    public void authenticationFailed(SessionInfo session) {
        Parts all = parts;
        if (all != null) {
            all.events.authenticationFailed(session);
        }
    }

    @Override
    public void close() {
        ticker.shutdownNow();
    }
}
