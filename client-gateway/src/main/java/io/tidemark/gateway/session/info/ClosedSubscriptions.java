package io.tidemark.gateway.session.info;

import io.tidemark.gateway.session.info.SessionInfo.SubscriptionInfo;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The subscriptions of a connection at the time it closed. All are counted, but only the first {@code MAX_KEPT} are
 * kept.
 */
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
