package io.tidemark.gateway.session.info;

import io.tidemark.gateway.session.info.SessionInfo.SubscriptionInfo;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** What a connection subscribed to when it was closed. Of very many only some are kept. */
public record ClosedSubscriptions(int count, List<SubscriptionInfo> kept) implements SessionInfo.Subscriptions {
    private static final int MAX_KEPT = 100;

    public static ClosedSubscriptions of(Collection<Subscription> all) {
        return new ClosedSubscriptions(
                all.size(),
                all.stream().limit(MAX_KEPT).map(SubscriptionInfo::of).toList());
    }

    @Override
    public Stream<SubscriptionInfo> stream() {
        return kept.stream();
    }
}
