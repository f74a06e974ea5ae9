package io.tidemark.gateway.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.listener.ProxyHeader;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.info.SessionInfo;
import io.tidemark.gateway.session.info.SessionStats;
import io.tidemark.gateway.session.limit.ResponsePermissions;
import io.tidemark.gateway.session.limit.SessionLimits;
import io.tidemark.gateway.session.loop.FlushBarrier;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.session.loop.LargeInput;
import io.tidemark.gateway.session.loop.ProtocolTrace;
import io.tidemark.gateway.session.loop.ReadGate;
import io.tidemark.gateway.session.loop.SessionOutput;
import io.tidemark.gateway.session.loop.SessionOutput.Fill;
import io.tidemark.gateway.session.loop.SessionOutput.FlushSignal;
import io.tidemark.gateway.subject.Backpressure;
import io.tidemark.gateway.subject.Burst;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.MessageTrace;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.gateway.subject.latency.ClientInfo;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.NatsDecoder;
import io.tidemark.gateway.wire.ProtocolError;
import io.tidemark.gateway.wire.ServerInfo;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a connection that clients and leaf nodes have in common: its life cycle, its input and its output. The event loop
 * owns it. Other threads may call {@link #deliver} and read it for monitoring.
 */
abstract sealed class Session extends ChannelInboundHandlerAdapter implements Receiver.Forwarding
        permits ClientSession, LeafSession {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);
    /** Leaf nodes need longer control lines: they send JWTs and lists of queue groups. */
    private static final int LEAF_CONTROL_LINE = 64 << 10;

    /**
     * Limit for input buffered during authentication. Reads are paused then, but data already read may decompress to a
     * thousand times its size.
     */
    private static final int BEFORE_LOGIN_BYTES = 8 << 20;

    private static final int BEFORE_LOGIN_BYTES_IF_FULL = 128 << 10;

    private final long id;
    private final long connectedAtNanos;

    final Channel channel;
    final GatewayLoop loop;
    final SessionSetup setup;
    private final NatsDecoder decoder;
    final SessionOutput output;
    final PingTimer pings;
    private final Admission admission;
    final ClientState client;
    private final SessionDescription description;
    private final ProtocolTrace trace = new ProtocolTrace(this);
    final ProtocolWriter writer;
    private final ReadGate gate;
    private final LargeInput large;
    private final SessionSubscriptions subscriptions;
    final SessionPublisher publishing;
    private final FlushBarrier flushes;
    final Login login;

    private final SessionStats stats = new SessionStats();

    private volatile @Nullable CloseReason closed;

    private boolean toldConnectInfo;
    private boolean decoding;

    /** Bytes of the decoder's incomplete message, plus input that waits for authentication to finish. */
    private volatile int unfinishedBytes;

    private final HeapBudget.Meter unfinished;
    private final Deque<ByteBuffer> unread = new ArrayDeque<>(1);
    private final Runnable decodeUnread = this::decodeUnread;

    Session(Channel channel, GatewayLoop loop, SessionSetup setup, BoundListener boundListener) {
        this.id = setup.sessions().nextId();
        connectedAtNanos = setup.nanoTime().getAsLong();
        this.channel = channel;

        this.loop = loop;
        this.setup = setup;
        SessionLimits limits = setup.limits(boundListener.listener());
        output = new SessionOutput(
                channel, loop, limits, setup.memory(), () -> close(CloseReason.SLOW_CONSUMER_DEADLINE));
        admission = new Admission(id, channel, loop.eventLoop(), setup, boundListener);
        decoder = admission.isLeafListener()
                ? NatsDecoder.ofLeafs(maxControlLine(), setup.limits().maxPayload())
                : new NatsDecoder(maxControlLine(), setup.limits().maxPayload());
        unfinished = setup.memory().inputs().meter();
        client = new ClientState(setup, loop, admission.isLeafListener());
        writer = new ProtocolWriter(output, this::react, client, trace, this);
        pings = new PingTimer(
                loop.eventLoop(),
                limits,
                setup.nanoTime(),
                writer::ping,
                () -> fail("Stale Connection", CloseReason.STALE));
        gate = new ReadGate(channel, loop, stats);
        large = new LargeInput(setup.memory().largeInputs(), decoder, gate, loop, this::sendsTooSlowly);
        subscriptions = new SessionSubscriptions(this, client, writer, setup, loop, output);
        flushes = new FlushBarrier(loop, this::pong);
        publishing = new SessionPublisher(id, this, client, writer, gate, flushes, large, loop, setup.router());
        login = new Login(this, admission, client, loop, setup);
        description = new SessionDescription(id, channel, admission, client, stats, output, subscriptions, setup);
    }

    private int maxControlLine() {
        return Math.max(
                admission.isLeafListener() ? LEAF_CONTROL_LINE : 0,
                setup.limits().maxControlLine());
    }

    long id() {
        return id;
    }

    /** Null until the user is known. Any thread. */
    @Nullable
    User user() {
        return client.user();
    }

    Channel channel() {
        return channel;
    }

    ConnectionType type() {
        return admission.type();
    }

    boolean usesListener(ListenerConfig listener) {
        return type() == listener.type();
    }

    SessionStats stats() {
        return stats;
    }

    /** The bytes that closing the session would free: pending output and incomplete input. Any thread. */
    long heldBytes() {
        return output.pendingBytes() + unfinishedBytes;
    }

    /** Any thread. */
    boolean belongsTo(String account) {
        return client.account().equals(account);
    }

    // --- life cycle

    @Override
    public void channelActive(ChannelHandlerContext context) {
        boolean tooMany = setup.sessions().count() >= setup.limits().maxConnections();
        setup.sessions().add(this);
        LOG.debug("{} - Client connection created", this);
        sendInfo(false);
        if (tooMany) {
            fail("maximum connections exceeded", CloseReason.TOO_MANY_CONNECTIONS);
            return;
        }
        login.begin();
        context.fireChannelActive();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        output.writable();
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end(CloseReason.CLIENT_CLOSED);
        output.drop();
        setup.sessions().drained(this);
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end(ConnectionFailure.report(this, cause));
        channel.close();
    }

    boolean isClosed() {
        return closed != null;
    }

    /** Call only after the session has closed. */
    CloseReason closeReason() {
        return Objects.requireNonNull(closed);
    }

    /** Sends -ERR and closes the connection. */
    void fail(String text, CloseReason reason) {
        writer.error(text);
        close(reason);
    }

    /** Sends -ERR with {@code text}, logs {@code logged}, and closes the connection. */
    void fail(String text, String logged, CloseReason reason) {
        writer.error(text, logged);
        close(reason);
    }

    /**
     * Closes the connection without an error message. Pending output is written first, except to a slow consumer. Any
     * thread.
     */
    void close(CloseReason reason) {
        if (!loop.eventLoop().inEventLoop()) {
            loop.execute(() -> close(reason));
            return;
        }
        if (closed != null) {
            return;
        }
        boolean slow = reason == CloseReason.SLOW_CONSUMER_PENDING || reason == CloseReason.SLOW_CONSUMER_DEADLINE;
        if (slow) {
            LOG.info("slow consumer cid={} reason=\"{}\" pending_bytes={}", id, reason.text(), output.pendingBytes());
        }
        end(reason);
        if (slow) {
            output.drop();
            channel.close();
        } else {
            setup.sessions().draining(this);
            output.endWhenWritten(channel::close);
            loop.schedule(channel::close, setup.limits().times().writeDeadline().toNanos());
        }
    }

    /** Closes the connection for a shutdown, then calls {@code done}. Any thread. */
    void dismiss(Runnable done) {
        loop.execute(() -> {
            close(CloseReason.SERVER_SHUTDOWN);
            done.run();
        });
    }

    /**
     * Closes a connection that reads or sends too slowly, to free memory. {@code done} is called when its buffers are
     * released. Any thread.
     */
    void closeToMakeRoom(Runnable done) {
        loop.execute(() -> {
            boolean isSending = unfinishedBytes > output.pendingBytes();
            if (isSending) {
                LOG.warn("{} - Closed for lack of memory, in the middle of a message bytes={}", this, unfinishedBytes);
            }
            close(isSending ? CloseReason.READ_ERROR : CloseReason.SLOW_CONSUMER_PENDING);
            output.drop();
            channel.close();
            done.run();
        });
    }

    private void sendsTooSlowly() {
        LOG.warn(
                "{} - Closed for sending a large message too slowly while others wait bytes={}",
                this,
                decoder.awaitedBytes());
        close(CloseReason.READ_ERROR);
    }

    /** Closes the connection because {@code max_connections} was lowered. Any thread. */
    void tooMany() {
        loop.execute(() -> fail("maximum connections exceeded", CloseReason.TOO_MANY_CONNECTIONS));
    }

    private void end(CloseReason cause) {
        if (closed != null) {
            return;
        }
        CloseReason reason = reasonToReport(cause);
        SessionInfo last = describe(reason);
        closed = reason;
        LOG.debug("{} - Client connection closed: {}", this, reason.text());
        output.shut();
        pings.stop();
        large.release();
        login.stop();
        subscriptions.drop();
        onClosed();
        client.leaveAccount();

        setup.sessions().remove(this, last, reason);
        if (!decoding) {
            decodeUnread();
        }
        if (login.isAuthenticated()) {
            setup.listener().disconnected(last);
        }
    }

    // --- reading

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        stats.lastActivityMillis = setup.wallMillis().getAsLong();
        trace.tick();
        pings.active();
        if (closed != null) {
            ReferenceCountUtil.release(message);
            return;
        }
        unread.addLast(bytes((ByteBuf) message));
        Burst.of(decodeUnread);
        gate.applyBackpressure();
    }

    private static ByteBuffer bytes(ByteBuf read) {
        byte[] bytes = ByteBufUtil.getBytes(read);
        read.release();
        return ByteBuffer.wrap(bytes);
    }

    /** Decodes buffered input. Pauses during asynchronous authentication; {@link Login} resumes it afterwards. */
    void decodeUnread() {
        decoding = true;
        try {
            while (!login.isAuthenticating() && !unread.isEmpty()) {
                ByteBuffer in = unread.getFirst();
                ClientOp op = closed == null ? decoder.decode(in) : null;
                if (op != null) {
                    handle(op);
                    large.release();
                } else {
                    unread.removeFirst();
                }
            }
        } finally {
            decoding = false;
            countUnfinished();
        }
    }

    private void countUnfinished() {
        long waiting = 0;
        for (ByteBuffer bytes : unread) {
            waiting += bytes.capacity();
        }
        if (waiting > (setup.memory().isExceeded() ? BEFORE_LOGIN_BYTES_IF_FULL : BEFORE_LOGIN_BYTES)) {
            fail("maximum data before the end of the login exceeded", CloseReason.PROTOCOL_VIOLATION);
            return;
        }
        if (closed == null) {
            large.reserve();
        }
        int held = closed == null ? decoder.heldBytes() + (int) waiting : 0;
        if (held != unfinishedBytes) {
            unfinishedBytes = held;
            unfinished.holds(held);
        }
    }

    /** True if more input has been received after the current operation. */
    boolean hasUnread() {
        return unread.stream().anyMatch(ByteBuffer::hasRemaining);
    }

    private void handle(ClientOp received) {
        if (trace.isOn()) {
            trace.in(received);
        }
        ClientOp op = intercept(received);
        if ((op instanceof ClientOp.Publish || op instanceof ClientOp.Subscribe) && !login.mayAct()) {
            return;
        }
        if (op instanceof ClientOp.Publish publish) {
            stats.in(publish.headers().size() + publish.payload().size());
            publishing.publish(publish);
        } else if (op instanceof ClientOp.Ping) {
            flushes.ping();
        } else if (op instanceof ClientOp.Subscribe subscribe) {
            subscriptions.subscribe(subscribe);
            onSubscribed();
        } else if (op instanceof ClientOp.Unsubscribe unsubscribe) {
            subscriptions.unsubscribe(unsubscribe);
        } else if (op instanceof ClientOp.Connect connect) {
            estimateRoundTrip();
            login.connect(connect);
        } else if (op instanceof ClientOp.Pong) {
            stats.rttNanos = pings.pong();
        } else if (op instanceof ClientOp.Malformed malformed) {
            malformed(malformed.error());
        }
    }

    /** The first estimate holds until the first PONG. It should not include the time that authentication takes. */
    private void estimateRoundTrip() {
        if (stats.rttNanos == 0) {
            stats.rttNanos = Math.max(1, setup.nanoTime().getAsLong() - connectedAtNanos);
        }
    }

    private void malformed(ProtocolError error) {
        if (!error.text().isEmpty()) {
            writer.error(error.text());
        } else {
            LOG.error("{} - {}", this, error.reason());
        }
        close(CloseReason.of(error.reason()));
    }

    /**
     * Answers a PING. A client that receives this PONG has also received everything that another client published
     * before its own PONG, because those messages were written to this output first.
     */
    private void pong() {
        writer.pong();
        if (login.isAuthenticated() && !toldConnectInfo && client.options().protocol() >= 1) {
            toldConnectInfo = true;
            sendInfo(true);
        }
    }

    // --- state changed by the login

    ReadGate gate() {
        return gate;
    }

    SessionSubscriptions subscriptions() {
        return subscriptions;
    }

    /** Restricts the decoder to the login until the client has sent credentials. */
    void credentialsNeeded() {
        decoder.credentialsNeeded(true);
    }

    /** Called when the client's user is set or the user's limits have changed. */
    void userKnown() {
        decoder.maxPayload(client.maxPayload());
        decoder.credentialsNeeded(false);
        pings.start();
    }

    /** Called when the client's CONNECT has been accepted. */
    void admitted() {
        pings.loggedIn();
        estimateRoundTrip();

        decoder.headersAllowed(client.options().delivery().headers());
        writer.ok();
    }

    /**
     * Applies changed settings. {@code reauthenticates} is true if the client's access or permissions may have changed.
     * Any thread.
     */
    void settingsChanged(boolean reauthenticates) {
        loop.execute(() -> {
            decoder.maxControlLine(maxControlLine());
            if (reauthenticates) {
                login.reauthenticate();
            } else if (client.user() != null) {
                decoder.maxPayload(client.maxPayload());
            }
        });
    }

    /** Sends the current INFO if the client supports asynchronous INFO. Any thread. */
    void announceInfo() {
        loop.execute(() -> {
            if (closed == null && login.isAuthenticated() && client.options().protocol() >= 1) {
                sendInfo(false);
            }
        });
    }

    void sendInfo(boolean connectInfo) {
        String account = client.account();
        ServerInfo info = admission
                .info(client.user() == null ? setup.limits().maxPayload() : client.maxPayload())
                .forClient(new ServerInfo.Client(
                        id,
                        ProxyHeader.isAwaited(channel) ? "" : description.address(),
                        connectInfo,
                        account,
                        setup.authenticator().isSystemAccount(account)));
        writeInfo(info);
    }

    // --- differences between clients and leaf nodes

    abstract void writeInfo(ServerInfo info);

    /** Handles an operation that only this kind of session knows. Returns the operation to handle as usual, or null. */
    @Nullable
    ClientOp intercept(ClientOp op) {
        return op;
    }

    void onSubscribed() {}

    /** Called once, while the session still belongs to its account. */
    void onClosed() {}

    CloseReason reasonToReport(CloseReason cause) {
        return cause;
    }

    /** Takes a message that can't be written any more. Returns false if the message is dropped. Any thread. */
    boolean keepUndelivered(Subscription subscription, String to, Message message) {
        return false;
    }

    // --- message delivery

    @Override
    public boolean maySee(Subscription subscription, String subject) {
        return client.maySee(subscription, subject);
    }

    @Override
    public MessageTrace.Connection connection() {
        return new MessageTrace.Connection(
                MessageTrace.Kind.CLIENT, id, client.options().software().name());
    }

    @Override
    public ClientInfo clientInfo() {
        return clientInfo(setup.sessions().info().identity().serverName());
    }

    /** {@code server} is this node for a client, and the other side for a leaf node connection. */
    ClientInfo clientInfo(String server) {
        return description.clientInfo(server);
    }

    @Override
    public boolean wantsEcho() {
        return client.options().delivery().echo();
    }

    @Override
    public boolean deliver(Subscription subscription, String to, Message message) {
        Bytes headers = client.options().delivery().headers() ? message.headers() : Bytes.EMPTY;
        int size = headers.size() + message.payload().size();
        Fill fill;
        FlushSignal flushSignal;
        boolean last;
        synchronized (output) {
            if (output.isShut() || !subscription.count()) {
                return keepUndelivered(subscription, to, message);
            }
            fill = output.message(message, subscription.sid(), headers);
            flushSignal = output.flushSignal();
            last = subscription.isOver();
            stats.out(size);
            client.replies().delivered(message.reply());
        }
        if (trace.isOn()) {
            trace.out(subscription, message, headers);
        }
        loop.flushSoon(output, flushSignal);
        if (last) {
            loop.execute(() -> subscriptions.forget(subscription));
        }
        react(fill);
        return true;
    }

    /** Writes a run of messages under one lock. Takes none if each message needs individual handling. */
    @Override
    public void take(Subscription subscription, MessageRun run) {
        if (trace.isOn()
                || client.replies() != ResponsePermissions.NONE
                || !client.options().delivery().headers()) {
            return;
        }
        Fill fill = Fill.FINE;
        FlushSignal flushSignal = FlushSignal.NONE;
        synchronized (output) {
            long before = subscription.delivered();
            while (!output.isShut() && !subscription.isOver() && subscription.max() == 0 && run.next()) {
                subscription.count();
                fill = output.message(run, subscription.sid());
                stats.out(run.headers().size() + run.payload().size());
            }
            if (subscription.delivered() > before) {
                flushSignal = output.flushSignal();
            }
        }
        loop.flushSoon(output, flushSignal);
        react(fill);
    }

    @Override
    public boolean hasRoom() {
        return output.hasRoom();
    }

    private void react(Fill fill) {
        switch (fill) {
            case FINE -> {}
            case NEARLY_FULL -> Backpressure.slow();
            case OVERFLOWN -> close(CloseReason.SLOW_CONSUMER_PENDING);
        }
    }

    // --- monitoring

    /** A snapshot for monitoring. Any thread; values may be slightly stale. */
    SessionInfo describe() {
        return description.describe(null);
    }

    /** The final snapshot of a closing session. */
    SessionInfo describe(CloseReason reason) {
        return description.describe(reason);
    }

    /** The log prefix: remote address, connection ID and user. */
    @Override
    public String toString() {
        return description.toString();
    }
}
