package io.tidemark.gateway.route;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Drainable;
import io.grpc.Grpc;
import io.grpc.KnownLength;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.tidemark.storage.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A link stream on a bidirectional gRPC call. Everything runs on the connection's event loop, to avoid thread handoffs.
 */
abstract class GrpcLinkStream implements LinkStream {
    static final MethodDescriptor<Bytes, Bytes> LINK = MethodDescriptor.<Bytes, Bytes>newBuilder()
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(MethodDescriptor.generateFullMethodName("tidemark.route", "Link"))
            .setRequestMarshaller(new Frames())
            .setResponseMarshaller(new Frames())
            .build();

    /** The number of buffered bytes at which the stream stops being writable. */
    private static final int BUFFERED_BYTES = 1 << 20;

    private final EventLoop loop;
    private @Nullable Handler end;
    private boolean isClosed;

    private GrpcLinkStream(EventLoop loop) {
        this.loop = loop;
    }

    @Override
    public final void execute(Runnable task) {
        if (!loop.isShuttingDown()) {
            loop.execute(task);
        }
    }

    @Override
    public final void write(Bytes frame) {
        if (!isClosed) {
            send(frame);
        }
    }

    @Override
    public final void close() {
        execute(() -> {
            if (!isClosed) {
                hangUp();
                ended("this node closed the connection");
            }
        });
    }

    final void begin(Function<LinkStream, Handler> using) {
        end = using.apply(this);
    }

    /** False until a handler is attached to the stream. */
    final boolean hasBegun() {
        return end != null;
    }

    final void heard(Bytes frame) {
        if (end != null && !isClosed) {
            end.frame(frame);
        }
    }

    final void arriving() {
        if (end != null && !isClosed) {
            end.arriving();
        }
    }

    final void ready() {
        if (end != null && !isClosed) {
            end.writable();
        }
    }

    final void ended(String cause) {
        if (!isClosed) {
            isClosed = true;
            if (end != null) {
                end.closed(cause);
            }
        }
    }

    abstract void send(Bytes frame);

    abstract void hangUp();

    static String host(Attributes call) {
        if (!(call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote)
                || remote.getAddress() == null) {
            return "";
        }
        String host = remote.getAddress().getHostAddress();
        return remote.getAddress() instanceof Inet6Address ? "[" + host + "]" : host;
    }

    /** The server side of a call from another node. */
    static final class Accepted extends GrpcLinkStream {
        private final ServerCall<Bytes, Bytes> call;

        /** On the event loop. */
        Accepted(ServerCall<Bytes, Bytes> call, EventLoop loop, Function<LinkStream, Handler> using) {
            super(loop);
            this.call = call;
            call.setOnReadyThreshold(BUFFERED_BYTES);
            call.sendHeaders(new Metadata());
            call.request(1);
            begin(using);
        }

        ServerCall.Listener<Bytes> listener() {
            return new ServerCall.Listener<>() {
                @Override
                public void onMessage(Bytes frame) {
                    heard(frame);
                    call.request(1);
                }

                @Override
                public void onReady() {
                    ready();
                }

                @Override
                public void onCancel() {
                    ended("the other node closed the connection");
                }

                /**
                 * Closes the stream. Also reached if {@link #onMessage} threw: gRPC has then logged the exception and
                 * closed the call.
                 */
                @Override
                public void onComplete() {
                    ended("this node ended the call");
                }
            };
        }

        @Override
        public boolean isWritable() {
            return call.isReady();
        }

        @Override
        void send(Bytes frame) {
            call.sendMessage(frame);
        }

        @Override
        void hangUp() {
            call.close(Status.UNAVAILABLE.withDescription("this node closes the link"), new Metadata());
        }

        @Override
        public String remoteHost() {
            return host(call.getAttributes());
        }
    }

    /** The client side of a call to another node. */
    static final class Dialled extends GrpcLinkStream {
        private final ManagedChannel channel;
        private final ClientCall<Bytes, Bytes> call;

        Dialled(ManagedChannel channel, EventLoop loop) {
            super(loop);
            this.channel = channel;
            call = channel.newCall(
                    LINK,
                    CallOptions.DEFAULT.withOnReadyThreshold(BUFFERED_BYTES).withStreamTracerFactory(new Arrivals()));
        }

        /** Reports partial frames as they arrive; gRPC's listener reports only complete ones. */
        private final class Arrivals extends ClientStreamTracer.Factory {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new ClientStreamTracer() {
                    @Override
                    public void inboundWireSize(long bytes) {
                        arriving();
                    }
                };
            }
        }

        void start(Function<LinkStream, Handler> using, Consumer<Throwable> failed) {
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onHeaders(Metadata headers) {
                            begin(using);
                        }

                        @Override
                        public void onMessage(Bytes frame) {
                            heard(frame);
                            call.request(1);
                        }

                        @Override
                        public void onReady() {
                            ready();
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            channel.shutdownNow();
                            if (hasBegun()) {
                                ended(String.valueOf(status.getDescription()));
                            } else {
                                failed.accept(LinkAuthentication.failure(status));
                            }
                        }
                    },
                    new Metadata());
            call.request(1);
        }

        @Override
        public boolean isWritable() {
            return call.isReady();
        }

        @Override
        void send(Bytes frame) {
            call.sendMessage(frame);
        }

        @Override
        void hangUp() {
            call.cancel("this node closes the link", null);
            channel.shutdownNow();
        }

        @Override
        public String remoteHost() {
            return host(call.getAttributes());
        }
    }

    /** Passes frames to and from gRPC with a single copy. */
    private static final class Frames implements MethodDescriptor.Marshaller<Bytes> {
        @Override
        public InputStream stream(Bytes frame) {
            return new FrameStream(frame);
        }

        @Override
        public Bytes parse(InputStream stream) {
            try (stream) {
                if (!(stream instanceof KnownLength)) {
                    return Bytes.wrap(stream.readAllBytes());
                }
                byte[] frame = new byte[stream.available()];
                stream.readNBytes(frame, 0, frame.length);
                return Bytes.wrap(frame);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    /** A frame that gRPC can copy in one piece. */
    private static final class FrameStream extends ByteArrayInputStream implements Drainable, KnownLength {
        private FrameStream(Bytes frame) {
            super(frame.array(), frame.offset(), frame.size());
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            int size = available();
            target.write(buf, pos, size);
            pos = count;
            return size;
        }
    }
}
