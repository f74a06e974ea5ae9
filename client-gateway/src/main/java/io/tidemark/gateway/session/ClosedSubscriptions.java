package io.tidemark.gateway.session;

import io.tidemark.gateway.session.SessionInfo.SubscriptionInfo;
import io.tidemark.gateway.subject.Subscription;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** What a connection subscribed to when it was closed. Of very many only some are kept. */
record ClosedSubscriptions(int count, List<SubscriptionInfo> kept) implements SessionInfo.Subscriptions {
    private static final int MAX_KEPT = 100;

    static ClosedSubscriptions of(Collection<Subscription> all) {
        return new ClosedSubscriptions(
                all.size(),
                all.stream().limit(MAX_KEPT).map(SubscriptionInfo::of).toList());
    }

    @Override
    public Stream<SubscriptionInfo> stream() {
        return kept.stream();
    }
}
