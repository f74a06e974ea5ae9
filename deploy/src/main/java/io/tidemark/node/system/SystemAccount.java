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
 * This node's part in the system account: it answers what operators ask there, and tells of its clients and of itself. Made
 * before the gateway, which tells it of its sessions; nothing happens before {@link #start}.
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

    /** {@code threads} build the pages that are asked for. */
    public SystemAccount(MonitoringExecutor threads) {
        this.threads = threads;
    }

    /** From here on the node is heard there. {@code reload} reads the configuration again, and says what is wrong with it. */
    public void start(
            Supplier<NodeConfig> configured,
            NodeFacts facts,
            Gateway gateway,
            AccountTraffic use,
            MonitoringEndpoints pages,
            Supplier<Optional<String>> reload) {
        NodeConfig config = configured.get();
        NodeConfig.Cluster cluster = config.cluster();
        ServerIdentity server = new ServerIdentity(
                facts.serverName(),
                facts.serverId(),
                config.client().host(),
                cluster == null ? "" : cluster.name(),
                config.jetStream().domain());
        SystemMessages messages = new SystemMessages(
                gateway,
                server,
                config.authorization().systemAccount(),
                () -> configured.get().jetStream(),
                use);
        SystemRequests requests = new SystemRequests(gateway, messages, pages, threads, reload);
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

    /** A failure is logged, and doesn't end it: by itself the timer would never run the task again. */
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

    /** Says that the node is leaving: {@code LAMEDUCK} or {@code SHUTDOWN}. */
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
