package io.tidemark.stream.leader;

import io.tidemark.stream.command.StreamResponse.OriginStatus;
import io.tidemark.stream.model.StreamOrigins;
import io.tidemark.stream.model.StreamSource;
import io.tidemark.stream.state.SourcePositions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** The copying of a stream's mirror or sources. Made anew where they change. Owned by the leader's thread. */
final class OriginFeeds {
    static final OriginFeeds NONE = new OriginFeeds(StreamOrigins.NONE, List.of());

    private final StreamOrigins origins;
    private final List<OriginFeed> feeds;

    private OriginFeeds(StreamOrigins origins, List<OriginFeed> feeds) {
        this.origins = origins;
        this.feeds = feeds;
    }

    /** Goes on from what the log holds. Returns this where nothing changed. */
    OriginFeeds following(LeaderScope scope, LeaderLog log, OriginReader reader, RunView view, LongSupplier nowNanos) {
        StreamOrigins wanted = scope.config().origins();
        if (wanted.equals(origins)) {
            return this;
        }
        close();
        List<OriginFeed> feeds = new ArrayList<>();
        StreamSource mirror = wanted.mirror();
        if (mirror != null) {
            long last = view.reader().lastSequence();
            feeds.add(new OriginFeed(scope, log, reader, mirror, true, last, nowNanos));
        }
        for (StreamSource source : wanted.sources()) {
            long last = SourcePositions.read(view.view(), scope.stream(), source.key(), "");
            feeds.add(new OriginFeed(scope, log, reader, source, false, last, nowNanos));
        }
        return new OriginFeeds(wanted, feeds);
    }

    boolean isEmpty() {
        return feeds.isEmpty();
    }

    void close() {
        feeds.forEach(OriginFeed::close);
    }

    void advance(long now) {
        feeds.forEach(feed -> feed.advance(now));
    }

    /** Messages of this stream have gone. */
    void madeRoom(long now) {
        feeds.forEach(feed -> feed.madeRoom(now));
    }

    long nextDeadlineNanos() {
        long deadline = Long.MAX_VALUE;
        for (OriginFeed feed : feeds) {
            deadline = Math.min(deadline, feed.nextDeadlineNanos());
        }
        return deadline;
    }

    List<OriginStatus> status() {
        return feeds.stream().map(OriginFeed::status).toList();
    }
}
