package io.tidemark.node.backend;

import io.tidemark.meta.MetaLink;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.meta.bootstrap.Neighbours;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.port.LeaderLink;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Replaces the routes if no cluster is configured: reports that there are no other nodes. */
final class StandaloneNode implements Neighbours, MetaLink, LeaderLink, SnapshotTransport {
    @Override
    public void announce(Announcement mine) {}

    @Override
    public Collection<Announcement> present() {
        return List.of();
    }

    @Override
    public int routesToOthers() {
        return 0;
    }

    @Override
    public void watch(Runnable changed) {}

    @Override
    public CompletableFuture<Bytes> call(PeerId node, Bytes request) {
        return CompletableFuture.failedFuture(
                new UnavailableException(UnavailableException.Reason.UNREACHABLE, "no link to " + node));
    }

    @Override
    public Set<String> connected() {
        return Set.of();
    }

    @Override
    public boolean isAlive(PeerId node) {
        return false;
    }

    @Override
    public Set<String> storing() {
        return Set.of();
    }

    @Override
    public List<PeerId> reachable() {
        return List.of();
    }

    @Override
    public CompletableFuture<Bytes> ask(PeerId donor, Bytes request) {
        return call(donor, request);
    }
}
