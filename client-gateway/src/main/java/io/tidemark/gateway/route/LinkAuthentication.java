package io.tidemark.gateway.route;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.tidemark.raft.ClusterSecret;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Mutual authentication of links by the cluster's {@link ClusterSecret}. The proofs are sent in call headers, so that a
 * node reads no message from an unauthenticated peer. A first, empty call returns the accepting node's nonce and proof;
 * the link's own call carries the dialling node's proof.
 *
 * <p>The accepting node keeps no state between the two calls. Its nonce contains a timestamp and a MAC over that
 * timestamp, the peer's nonce and the connection's address, under a random key generated at startup.
 */
final class LinkAuthentication implements ServerInterceptor {
    static final String REFUSED = "the nodes don't share cluster.name and cluster.authorization";

    private static final Metadata.Key<byte[]> DIALLING_NONCE = key("tidemark-dialling-nonce");
    private static final Metadata.Key<byte[]> ACCEPTING_NONCE = key("tidemark-accepting-nonce");
    private static final Metadata.Key<byte[]> PROOFS = key("tidemark-proofs");
    private static final Metadata.Key<byte[]> ANSWER = key("tidemark-answer");

    /** The maximum time between the two calls. */
    private static final long TIMEOUT_SECONDS = 5;

    static final MethodDescriptor<byte[], byte[]> GREET = MethodDescriptor.<byte[], byte[]>newBuilder()
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(MethodDescriptor.generateFullMethodName("tidemark.route", "Greet"))
            .setRequestMarshaller(new Nothing())
            .setResponseMarshaller(new Nothing())
            .build();

    private final ClusterSecret secret;
    private final ClusterSecret own = ClusterSecret.drawn();

    LinkAuthentication(ClusterSecret secret) {
        this.secret = secret;
    }

    // ---- the accepting side

    /** Answers {@link #GREET}. */
    ServerCall.Listener<byte[]> greet(ServerCall<byte[], byte[]> call, Metadata headers) {
        byte[] theirs = headers.get(DIALLING_NONCE);
        if (theirs == null || theirs.length != ClusterSecret.NONCE_BYTES) {
            call.close(Status.UNAUTHENTICATED.withDescription("no nonce"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        byte[] nonce = nonce(System.nanoTime(), theirs, call);
        Metadata answer = new Metadata();
        answer.put(ACCEPTING_NONCE, nonce);
        answer.put(PROOFS, secret.acceptingProofs(theirs, nonce));
        call.sendHeaders(answer);
        call.close(Status.OK, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (call.getMethodDescriptor().getFullMethodName().equals(GREET.getFullMethodName())
                || isProved(call, headers)) {
            return next.startCall(call, headers);
        }
        call.close(Status.UNAUTHENTICATED.withDescription(REFUSED), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private boolean isProved(ServerCall<?, ?> call, Metadata headers) {
        byte[] theirs = headers.get(DIALLING_NONCE);
        byte[] nonce = headers.get(ACCEPTING_NONCE);
        byte[] answer = headers.get(ANSWER);
        if (theirs == null || nonce == null || answer == null || nonce.length != ClusterSecret.NONCE_BYTES) {
            return false;
        }
        long atNanos = ByteBuffer.wrap(nonce).getLong();
        return System.nanoTime() - atNanos < TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)
                && Arrays.equals(nonce, nonce(atNanos, theirs, call))
                && secret.isProved(theirs, nonce, answer);
    }

    private byte[] nonce(long atNanos, byte[] theirs, ServerCall<?, ?> call) {
        byte[] connection = String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                .getBytes(StandardCharsets.UTF_8);
        byte[] time = ByteBuffer.allocate(Long.BYTES).putLong(atNanos).array();
        byte[] code = own.acceptingProofs(
                theirs,
                ByteBuffer.allocate(time.length + connection.length)
                        .put(time)
                        .put(connection)
                        .array());
        return ByteBuffer.allocate(ClusterSecret.NONCE_BYTES)
                .put(time)
                .put(code, 0, ClusterSecret.NONCE_BYTES - time.length)
                .array();
    }

    // ---- the dialling side

    /** Thrown if the other node doesn't know the secret. */
    static final class WrongSecretException extends RuntimeException {
        private static final long serialVersionUID = 1;

        WrongSecretException() {
            super(REFUSED, null, false, false);
        }
    }

    /** The exception for a link call that closed before the other node had responded. */
    static RuntimeException failure(Status status) {
        return REFUSED.equals(status.getDescription()) ? new WrongSecretException() : status.asRuntimeException();
    }

    ClientInterceptor dialling() {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel channel) {
                return channel.newCall(method, options.withCallCredentials(new Proving(channel)));
            }
        };
    }

    /** Verifies the other node's proof, then adds this node's proof to the link's call. */
    private final class Proving extends CallCredentials {
        private final Channel channel;

        Proving(Channel channel) {
            this.channel = channel;
        }

        @Override
        public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier link) {
            byte[] nonce = ClusterSecret.nonce();
            Metadata headers = new Metadata();
            headers.put(DIALLING_NONCE, nonce);
            ClientCall<byte[], byte[]> hello =
                    channel.newCall(GREET, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            hello.start(
                    new ClientCall.Listener<>() {
                        private boolean answered;

                        @Override
                        public void onHeaders(Metadata theirs) {
                            answered = true;
                            Optional<Metadata> proof = prove(nonce, theirs);
                            proof.ifPresentOrElse(
                                    link::apply, () -> link.fail(Status.UNAUTHENTICATED.withDescription(REFUSED)));
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            if (!answered) {
                                link.fail(status.isOk() ? Status.UNAUTHENTICATED : status);
                            }
                        }
                    },
                    headers);
            hello.request(1);
            hello.halfClose();
        }

        private Optional<Metadata> prove(byte[] nonce, Metadata theirs) {
            byte[] theirNonce = theirs.get(ACCEPTING_NONCE);
            byte[] proofs = theirs.get(PROOFS);
            if (theirNonce == null || proofs == null) {
                return Optional.empty();
            }
            return secret.answer(nonce, theirNonce, proofs).map(answer -> {
                Metadata headers = new Metadata();
                headers.put(DIALLING_NONCE, nonce);
                headers.put(ACCEPTING_NONCE, theirNonce);
                headers.put(ANSWER, answer);
                return headers;
            });
        }
    }

    private static Metadata.Key<byte[]> key(String name) {
        return Metadata.Key.of(name + Metadata.BINARY_HEADER_SUFFIX, Metadata.BINARY_BYTE_MARSHALLER);
    }

    /** The marshaller of the {@code Greet} call, which has no messages. */
    private static final class Nothing implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            return new byte[0];
        }
    }
}
