package io.tidemark.gateway.session.info;

import io.tidemark.gateway.session.info.SessionInfo.SubscriptionInfo;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.Collection;
import java.util.stream.Stream;

/** A live view of an open connection's subscriptions. Any thread. */
public record OpenSubscriptions(Collection<Subscription> all) implements SessionInfo.Subscriptions {
    @Override
    public int count() {
        return all.size();
    }

    @Override
    public Stream<SubscriptionInfo> stream() {
        return all.stream().map(SubscriptionInfo::of);
    }
}
