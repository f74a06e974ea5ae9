package io.tidemark.raft.ratis.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.proto.Introduction;
import io.tidemark.raft.ratis.proto.TermAnswer;
import io.tidemark.raft.ratis.proto.TermQuestion;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outbound connection to one other node, opened on demand, over which this node sends its requests. The connection
 * is dropped if it stays silent while a response is outstanding, because after a pause or partition TCP would retry at
 * ever longer intervals.
 */
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final long TICK_MILLIS = 20;
    private static final long SILENCE_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long PING_AFTER_NANOS = SILENCE_MAX_NANOS / 2;
    private static final long RECONNECT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CROSSING_BYTES_MAX = 4 << 20;
    private static final int ADDRESSES_MAX = 4;

    /** The callback for a request. Exactly one of its methods is called, once, on the link's event loop. */
    interface Answer {
        void arrived(byte[] payload) throws IOException;

        /** If the connection broke, the other node may still have handled the request. */
        void failed(String reason);
    }

    private record Parked(ByteBuf frame, Answer answer) {}

    private record PendingRequest(GroupId group, LongConsumer term) {}

    private final RaftPeerId peer;
    private final EventLoop loop;
    private final Bootstrap bootstrap;
    private final Executor blockingExecutor;
    private final TransportConfig config;
    private final Set<FollowerAppender> appenders = new CopyOnWriteArraySet<>();
    private volatile @Nullable FrameWriter frameWriter;

    /** The number and size of the frames being handed to the event loop. Later frames must not overtake them. */
    private final AtomicInteger crossing = new AtomicInteger();

    private final AtomicLong crossingBytes = new AtomicLong();

    // The remaining fields are owned by the event loop.
    /**
     * The node's known addresses, in the order in which they are tried. Different groups' configurations may have
     * different addresses.
     */
    private final Deque<String> addresses = new ArrayDeque<>();

    private final LongObjectMap<Answer> awaited = new LongObjectHashMap<>();
    private final List<Parked> parked = new ArrayList<>();
    private final List<PendingRequest> questions = new ArrayList<>();
    private final CoalescedHeartbeats coalescedHeartbeats = new CoalescedHeartbeats(this);
    private long lastNumber;
    private long waitingSinceNanos;
    private long pingedAtNanos = System.nanoTime();
    private long connectAgainNanos = System.nanoTime();
    private boolean connecting;
    private boolean ticking;
    private boolean closed;

    PeerLink(RaftPeerId peer, String address, EventLoop loop, Bootstrap bootstrap, TransportConfig config) {
        this.peer = peer;
        addresses.add(address);
        this.loop = loop;
        this.bootstrap = bootstrap;
        this.blockingExecutor = config.blockingExecutor();
        this.config = config;
    }

    RaftPeerId peer() {
        return peer;
    }

    boolean isOpen() {
        return frameWriter != null;
    }

    /** Whether the connection accepts more data before the pending data has been sent. */
    boolean isWritable() {
        FrameWriter current = frameWriter;
        return current != null
                && crossingBytes.get() < CROSSING_BYTES_MAX
                && current.channel().isWritable();
    }

    /**
     * Adds an address at which the node may be reachable. Old configurations supply addresses too, so a working address
     * is kept. Any thread.
     */
    void address(String another) {
        later(() -> {
            if (!addresses.contains(another)) {
                addresses.addFirst(another);
                if (addresses.size() > ADDRESSES_MAX) {
                    addresses.removeLast();
                }
            }
        });
    }

    /** Any thread. */
    void send(FrameKind kind, MessageLite message, Answer answer) {
        send(Frames.encode(kind, message), answer);
    }

    /**
     * Asks for the term of the node's member of a group. Requests of one burst share a frame. Any thread.
     *
     * @param term called on the event loop; receives -1 if there is no trustworthy answer
     */
    void askTerm(GroupId group, LongConsumer term) {
        PendingRequest question = new PendingRequest(group, term);
        try {
            loop.execute(() -> {
                questions.add(question);
                if (questions.size() == 1) {
                    later(this::sendQuestions);
                }
            });
        } catch (RejectedExecutionException e) {
            term.accept(-1);
        }
    }

    /**
     * Exchanges {@link HandshakeListener#progress} and reads the other node's clock. Also runs on each new connection.
     * Any thread.
     */
    void tellProgress() {
        if (!isOpen()) {
            connectIfDue();
            return;
        }
        long askedAtNanos = System.nanoTime();
        send(
                Frames.encode(
                        FrameKind.PROGRESS,
                        config.handshakeListener().progress().toByteArray()),
                new Answer() {
                    @Override
                    public void arrived(byte[] payload) throws IOException {
                        Introduction theirs = Introduction.parseFrom(payload);
                        config.handshakeListener().heard(theirs);
                        config.timing().heardClock(peer.toString(), theirs.getClock(), askedAtNanos);
                    }

                    @Override
                    public void failed(String reason) {
                        LOG.debug("can't send a progress frame peer={} cause={}", peer, reason);
                    }
                });
    }

    /** The term for which the node has confirmed its leadership of the group; -1 if it hasn't. Any thread. */
    CompletableFuture<Long> askForProof(GroupId group) {
        CompletableFuture<Long> term = new CompletableFuture<>();
        TermQuestion question = TermQuestion.newBuilder()
                .setPeer(peer.toString())
                .addGroups(Frames.bytes(group))
                .build();
        send(Frames.encode(FrameKind.PROVE, question.toByteArray()), new Answer() {
            @Override
            public void arrived(byte[] payload) throws IOException {
                term.complete(TermAnswer.parseFrom(payload).getTermsList().stream()
                        .findFirst()
                        .orElse(-1L));
            }

            @Override
            public void failed(String reason) {
                term.complete(-1L);
            }
        });
        return term;
    }

    private void sendQuestions() {
        List<PendingRequest> asked = List.copyOf(questions);
        questions.clear();
        if (frameWriter == null && !isConnectDue()) {
            asked.forEach(one -> one.term().accept(-1));
            return;
        }
        TermQuestion.Builder question = TermQuestion.newBuilder().setPeer(peer.toString());
        asked.forEach(one -> question.addGroups(Frames.bytes(one.group())));
        send(Frames.encode(FrameKind.TERM_QUERY, question.build().toByteArray()), new Answer() {
            @Override
            public void arrived(byte[] payload) throws IOException {
                TermAnswer answer = TermAnswer.parseFrom(payload);
                if (answer.getTermsCount() != asked.size()) {
                    throw new IOException(answer.getTermsCount() + " terms of " + asked.size() + " groups");
                }
                for (int i = 0; i < asked.size(); i++) {
                    asked.get(i).term().accept(answer.getTerms(i));
                }
            }

            @Override
            public void failed(String reason) {
                asked.forEach(one -> one.term().accept(-1));
            }
        });
    }

    /** Any thread. */
    void send(ByteBuf frame, Answer answer) {
        if (loop.inEventLoop() && crossing.get() == 0) {
            sendNow(frame, answer);
            return;
        }
        int bytes = frame.readableBytes();
        crossing.incrementAndGet();
        crossingBytes.addAndGet(bytes);
        try {
            loop.execute(() -> {
                crossing.decrementAndGet();
                crossingBytes.addAndGet(-bytes);
                sendNow(frame, answer);
            });
        } catch (RejectedExecutionException e) {
            frame.release();
            answer.failed("the transport is closed");
        }
    }

    private void sendNow(ByteBuf frame, Answer answer) {
        if (closed) {
            frame.release();
            answer.failed("the transport is closed");
            return;
        }
        FrameWriter current = frameWriter;
        if (current == null) {
            parked.add(new Parked(frame, answer));
            connect();
        } else {
            write(current, frame, answer);
        }
    }

    private void write(FrameWriter current, ByteBuf frame, Answer answer) {
        long number = ++lastNumber;
        if (awaited.isEmpty()) {
            waitingSinceNanos = System.nanoTime();
        }
        awaited.put(number, answer);
        current.write(Frames.number(frame, number));
        tickSoon();
    }

    /**
     * Registers an appender, which is notified when the connection opens or becomes writable, and at least every
     * {@value TICK_MILLIS} ms. Any thread.
     */
    void attach(FollowerAppender appender) {
        appenders.add(appender);
        later(this::tickSoon);
    }

    void detach(FollowerAppender appender) {
        appenders.remove(appender);
    }

    private void tickSoon() {
        if (!ticking && !closed && !(appenders.isEmpty() && awaited.isEmpty())) {
            ticking = true;
            loop.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        ticking = false;
        long now = System.nanoTime();
        if (!awaited.isEmpty() && now - waitingSinceNanos > SILENCE_MAX_NANOS) {
            drop("no answer for " + TimeUnit.NANOSECONDS.toMillis(now - waitingSinceNanos) + " ms");
        } else if (!awaited.isEmpty()
                && now - waitingSinceNanos > PING_AFTER_NANOS
                && now - pingedAtNanos > PING_AFTER_NANOS) {
            pingedAtNanos = now;
            tellProgress(); // A ping that needs no disk I/O, so a slow vote doesn't drop the connection.
        }
        if (frameWriter != null) {
            coalescedHeartbeats.beat(appenders, now);
        }
        for (FollowerAppender appender : appenders) {
            appender.guarded(() -> appender.tick(now));
        }
        tickSoon();
    }

    /** Opens the connection, unless an attempt has just failed. Any thread. */
    void connectIfDue() {
        later(() -> {
            if (isConnectDue()) {
                connect();
            }
        });
    }

    private boolean isConnectDue() {
        return System.nanoTime() - connectAgainNanos >= 0;
    }

    private void connect() {
        if (connecting || closed || frameWriter != null) {
            return;
        }
        connecting = true;
        String target = addresses.getFirst();
        try {
            blockingExecutor.execute(() -> {
                try {
                    InetSocketAddress resolved = Transport.socketAddress(target); // The name lookup may block.
                    later(() -> connect(resolved));
                } catch (RuntimeException e) {
                    later(() -> notConnected(target + ": " + e));
                }
            });
        } catch (RejectedExecutionException e) {
            connecting = false;
            failParked("the transport is closed");
        }
    }

    /** Runs the task on the event loop. Callable from any thread. */
    void later(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("closing, nothing more is asked peer={}", peer);
        }
    }

    /** Like {@link #later}, after a delay. */
    void after(long millis, Runnable task) {
        try {
            loop.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closing, nothing more is sent peer={}", peer);
        }
    }

    private void connect(InetSocketAddress resolved) {
        bootstrap
                .clone(loop)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        config.encrypt(channel, true);
                        channel.pipeline().addLast(new Inlet(new FrameWriter(channel)));
                    }
                })
                .connect(resolved)
                .addListener((ChannelFuture done) -> {
                    if (!done.isSuccess()) {
                        notConnected(String.valueOf(done.cause()));
                    }
                });
    }

    /** Called once the handshake has authenticated the other node. */
    private void connected(FrameWriter opened) {
        if (closed) {
            opened.channel().close();
            return;
        }
        connecting = false;
        frameWriter = opened;
        List<Parked> now = List.copyOf(parked);
        parked.clear();
        now.forEach(request -> write(opened, request.frame(), request.answer()));
        tellProgress();
        appenders.forEach(FollowerAppender::notifyLogAppender);
    }

    private void notConnected(String reason) {
        connecting = false;
        connectAgainNanos = System.nanoTime() + RECONNECT_PAUSE_NANOS;
        addresses.addLast(addresses.removeFirst());
        failParked(reason);
    }

    private void failParked(String reason) {
        List<Parked> now = List.copyOf(parked);
        parked.clear();
        for (Parked request : now) {
            request.frame().release();
            request.answer().failed(reason);
        }
    }

    private void drop(String reason) {
        FrameWriter current = frameWriter;
        if (current == null) {
            return;
        }
        frameWriter = null;
        connectAgainNanos = System.nanoTime() + RECONNECT_PAUSE_NANOS;
        LOG.info("raft connection dropped peer={} cause={}", peer, reason);
        current.channel().close();
        List<Answer> lost = new ArrayList<>(awaited.values());
        awaited.clear();
        lost.forEach(answer -> answer.failed(reason));
    }

    /** Closes the link permanently and fails all pending requests. */
    void close() {
        later(() -> {
            closed = true;
            drop("the transport is closed");
            failParked("the transport is closed");
        });
    }

    /** Reads the other node's responses. */
    private final class Inlet extends FrameReader {
        private final FrameWriter opened;
        private final Handshake.Dialling handshake;

        Inlet(FrameWriter opened) {
            this(
                    opened,
                    new Handshake.Dialling(
                            config.secret(),
                            config.handshakeListener(),
                            HandshakeListener.digest(peer.toString()),
                            opened::write));
        }

        private Inlet(FrameWriter opened, Handshake.Dialling handshake) {
            super(handshake);
            this.opened = opened;
            this.handshake = handshake;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            handshake.begin();
            loop.schedule(
                    () -> {
                        if (!isGreeted()) {
                            context.close();
                        }
                    },
                    SILENCE_MAX_NANOS,
                    TimeUnit.NANOSECONDS);
        }

        @Override
        void handshakeDone() {
            connected(opened);
        }

        /** Delays the reconnect after a failed handshake: a node of another cluster would fail it again. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            super.exceptionCaught(context, cause);
            if (!isGreeted()) {
                connectAgainNanos = System.nanoTime() + SILENCE_MAX_NANOS;
            }
        }

        @Override
        void frame(FrameKind kind, long number, byte[] payload) throws IOException {
            waitingSinceNanos = System.nanoTime();
            Answer answer = awaited.remove(number);
            if (answer == null) {
                throw new IOException("an answer to nothing that was asked");
            }
            try {
                switch (kind) {
                    case ANSWER -> answer.arrived(payload);
                    case REFUSAL -> answer.failed(Frames.text(payload));
                    default -> throw new IOException("a frame of kind " + kind + " isn't an answer");
                }
            } catch (IOException e) {
                answer.failed(e.toString());
                throw e;
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (context.channel().isWritable()) {
                appenders.forEach(FollowerAppender::notifyLogAppender);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            FrameWriter current = frameWriter;
            if (!isGreeted()) {
                notConnected("not greeted by the node at its address");
            } else if (current != null && current.channel() == context.channel()) {
                drop("closed by the other side");
            }
        }
    }
}
