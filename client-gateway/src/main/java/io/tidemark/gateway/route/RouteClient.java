package io.tidemark.gateway.route;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Calls a service of one node over its route port, for command-line tools that know the cluster's secret. */
public final class RouteClient implements AutoCloseable {
    private final LinkPort port;
    private final OutboundLink link;
    private final CompletableFuture<Void> accepted = new CompletableFuture<>();

    /** Starts connecting to {@code host:port}. */
    public RouteClient(RouteConfig config, PeerId self, String address) {
        port = new LinkPort(config);
        link = new OutboundLink(address, port, HeapBudget.ofThisProcess().links(), System.nanoTime(), new Events());
        link.open(Wire.hello(
                config.clusterName(),
                false,
                new Announcement(
                        self,
                        self.toString(),
                        Announcement.Standing.MEMBER,
                        "",
                        "",
                        "",
                        "",
                        "",
                        FeatureLevels.BUILD,
                        false)));
    }

    /** Completes once the node has accepted this client; fails with the reason if it doesn't. */
    public CompletableFuture<Void> accepted() {
        return accepted.copy();
    }

    public CompletableFuture<Bytes> call(RouteService.Kind service, Bytes request) {
        return link.call(service, request);
    }

    @Override
    public void close() {
        link.close("done");
        port.close();
    }

    private final class Events implements OutboundLink.Events {
        @Override
        public void hello(OutboundLink from, Announcement theirs) {
            accepted.complete(null);
        }

        @Override
        public void refused(OutboundLink from, String reason) {
            fail(reason);
        }

        @Override
        public void declaredLost(String reason, long itsGeneration) {
            fail(reason);
        }

        @Override
        public void slow(String account, String subject) {
            // This client sends no messages.
        }

        @Override
        public void down(OutboundLink from, String cause, long unsentBytes) {
            fail(cause);
        }

        private void fail(String reason) {
            accepted.completeExceptionally(new IOException(reason));
        }
    }
}
