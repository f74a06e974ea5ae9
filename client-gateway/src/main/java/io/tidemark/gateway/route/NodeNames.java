package io.tidemark.gateway.route;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver that resolves a node's address once per link stream. gRPC's own resolver rejects names with an
 * underscore, which Docker gives to containers.
 */
final class NodeNames extends NameResolverProvider {
    private static final String SCHEME = "tidemark-node";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new NodeNames());
    }

    private NodeNames() {}

    /** The gRPC target for host:port. */
    static String target(String address) {
        return SCHEME + ":///" + URLEncoder.encode(address, StandardCharsets.UTF_8);
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        return SCHEME.equals(target.getScheme())
                ? new LookUp(target.getPath().substring(1), Objects.requireNonNull(arguments.getOffloadExecutor()))
                : null;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return 0;
    }

    private static final class LookUp extends NameResolver {
        private final String address;
        private final Executor blocking;

        LookUp(String address, Executor blocking) {
            this.address = address;
            this.blocking = blocking;
        }

        @Override
        public String getServiceAuthority() {
            return address.replace('_', '-');
        }

        @Override
        public void start(Listener2 listener) {
            blocking.execute(() -> {
                try {
                    listener.onResult(ResolutionResult.newBuilder()
                            .setAddressesOrError(StatusOr.fromValue(found()))
                            .build());
                } catch (UnknownHostException | IllegalArgumentException unknown) {
                    listener.onError(Status.UNAVAILABLE
                            .withDescription("Unable to resolve host " + address)
                            .withCause(unknown));
                }
            });
        }

        private List<EquivalentAddressGroup> found() throws UnknownHostException {
            int colon = address.lastIndexOf(':');
            int port = Integer.parseInt(address.substring(colon + 1));
            return Arrays.stream(InetAddress.getAllByName(address.substring(0, colon)))
                    .map(one -> new EquivalentAddressGroup(new InetSocketAddress(one, port)))
                    .toList();
        }

        @Override
        public void shutdown() {
            // A lookup can't be cancelled and holds no resources.
        }
    }
}
