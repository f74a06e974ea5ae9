package io.tidemark.gateway.session.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.session.loop.GatewayLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/** Runs one {@link HubLink} for each enabled remote. Any thread. */
public final class HubLinks {
    /** Lets a hub notice that a connection has closed. It could otherwise take the replacement for a loop. */
    private static final Duration REPLACEMENT_DELAY = Duration.ofMillis(500);

    /** Creates the session of an outgoing connection. */
    public interface SessionFactory {
        ChannelHandler create(Channel channel, GatewayLoop loop, HubAttempt attempt);
    }

    /** The settings whose change needs a new connection. */
    private record Key(LeafRemote remote, boolean isolatesInterest) {}

    private final IntFunction<GatewayLoop> loops;
    private final SessionFactory sessions;
    private final Map<Key, HubLink> links = new HashMap<>();
    private volatile LeafSettings settings = LeafSettings.DEFAULT;
    private int started;

    /** {@code loops} returns an event loop for any number. */
    public HubLinks(IntFunction<GatewayLoop> loops, SessionFactory sessions) {
        this.loops = loops;
        this.sessions = sessions;
    }

    /** Connects to these remotes and disconnects from all others. An unchanged remote keeps its connection. */
    public synchronized void apply(List<LeafRemote> remotes, LeafSettings changed, BooleanSupplier isChosen) {
        settings = changed;
        List<Key> wanted = remotes.stream()
                .filter(remote -> !remote.has(LeafRemote.Option.DISABLED))
                .map(remote -> new Key(remote, changed.isolatesInterest()))
                .toList();
        links.forEach((key, link) -> {
            if (!wanted.contains(key)) {
                link.stop();
            }
        });
        boolean hasRemoved = links.keySet().retainAll(wanted);
        for (Key key : wanted) {
            if (!links.containsKey(key)) {
                HubLink link = new HubLink(key.remote(), () -> settings, isChosen, sessions, loops.apply(started++));
                links.put(key, link);
                link.start(hasRemoved ? REPLACEMENT_DELAY : Duration.ZERO);
            }
        }
    }
}
