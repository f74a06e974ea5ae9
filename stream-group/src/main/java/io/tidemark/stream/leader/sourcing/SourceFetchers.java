package io.tidemark.stream.leader.sourcing;

import io.tidemark.stream.command.StreamResponse.OriginStatus;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.LeaderLog;
import io.tidemark.stream.leader.context.LeaderScope;
import io.tidemark.stream.model.config.StreamOrigins;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.state.table.SourcePositions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The fetchers of a stream's mirror or sources. Replaced when that configuration changes. Owned by the leader's thread.
 */
public final class SourceFetchers {
    public static final SourceFetchers NONE = new SourceFetchers(StreamOrigins.NONE, List.of());

    private final StreamOrigins origins;
    private final List<SourceFetcher> feeds;

    private SourceFetchers(StreamOrigins origins, List<SourceFetcher> feeds) {
        this.origins = origins;
        this.feeds = feeds;
    }

    /**
     * Creates fetchers for the current config, resuming from the positions in the log. Returns this instance if nothing
     * changed.
     */
    public SourceFetchers following(
            LeaderScope scope, LeaderLog log, SourceReader reader, LazyView view, LongSupplier nowNanos) {
        StreamOrigins desired = scope.config().origins();
        if (desired.equals(origins)) {
            return this;
        }
        close();
        List<SourceFetcher> feeds = new ArrayList<>();
        StreamSource mirror = desired.mirror();
        if (mirror != null) {
            long last = view.reader().lastSequence();
            feeds.add(new SourceFetcher(scope, log, reader, mirror, true, last, nowNanos));
        }
        for (StreamSource source : desired.sources()) {
            long last = SourcePositions.read(view.view(), scope.stream(), source.key(), "");
            feeds.add(new SourceFetcher(scope, log, reader, source, false, last, nowNanos));
        }
        return new SourceFetchers(desired, feeds);
    }

    public boolean isEmpty() {
        return feeds.isEmpty();
    }

    public void close() {
        feeds.forEach(SourceFetcher::close);
    }

    public void advance(long now) {
        feeds.forEach(feed -> feed.advance(now));
    }

    /** Called when messages were removed from this stream. */
    public void madeRoom(long now) {
        feeds.forEach(feed -> feed.madeRoom(now));
    }

    public long nextDeadlineNanos() {
        long deadline = Long.MAX_VALUE;
        for (SourceFetcher feed : feeds) {
            deadline = Math.min(deadline, feed.nextDeadlineNanos());
        }
        return deadline;
    }

    public List<OriginStatus> status() {
        return feeds.stream().map(SourceFetcher::status).toList();
    }
}
