package io.tidemark.gateway.session.link;

import io.netty.util.NetUtil;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.wire.ServerInfo;
import java.util.List;

/** The addresses that this node advertises to its leaf nodes. Any thread. */
public final class LeafUrls {
    private volatile List<String> ofCluster = List.of();

    /** Sets host:port of the cluster's advertised leaf node listeners. Returns true if they have changed. */
    public synchronized boolean update(List<String> urls) {
        boolean isNew = !urls.equals(ofCluster);
        ofCluster = List.copyOf(urls);
        return isNew;
    }

    /** The cluster's addresses. A standalone node has only that of its own listener. */
    public List<String> advertised(ServerInfo.Listening own, LeafSettings settings) {
        List<String> known = ofCluster;
        return !known.isEmpty() || !settings.advertises() || isWildcard(own.host())
                ? known
                : List.of(NetUtil.toSocketAddressString(own.host(), own.port()));
    }

    static boolean isWildcard(String host) {
        return host.equals("0.0.0.0") || host.equals("::");
    }
}
