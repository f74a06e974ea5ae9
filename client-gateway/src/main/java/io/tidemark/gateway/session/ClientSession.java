package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.subject.ReplyForwarder;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.gateway.wire.ServerInfo;
import org.jspecify.annotations.Nullable;

/** The connection of a NATS client. Owned by its event loop. */
final class ClientSession extends Session {
    /** Null until the node begins to shut down. */
    private volatile @Nullable ClientDrain drain;

    ClientSession(Channel channel, GatewayLoop loop, SessionSetup setup, BoundListener boundListener) {
        super(channel, loop, setup, boundListener);
    }

    /** Closes the connection for a shutdown, with a {@link ClientDrain} if the client can move to another node. Any thread. */
    @Override
    void dismiss(Runnable done) {
        loop.execute(() -> {
            if (!isClosed() && login.isAuthenticated() && setup.router().hasOtherNodes()) {
                ClientDrain begun = new ClientDrain(
                        this,
                        loop,
                        new ReplyForwarder(
                                setup.router(), client.account(), setup.memory().outputs()));
                drain = begun;
                begun.begin(output, done);
            } else {
                close(CloseReason.SERVER_SHUTDOWN);
                done.run();
            }
        });
    }

    @Override
    void writeInfo(ServerInfo info) {
        writer.info(info);
    }

    @Override
    void onSubscribed() {
        if (drain != null) {
            drain.subscribed();
        }
    }

    @Override
    CloseReason reasonToReport(CloseReason cause) {
        return drain == null ? cause : CloseReason.SERVER_SHUTDOWN;
    }

    @Override
    boolean keepUndelivered(Subscription subscription, String to, Message message) {
        return drain != null && drain.keep(subscription, to, message);
    }
}
