package io.tidemark.gateway.session.info;

import io.tidemark.gateway.session.info.SessionInfo.SubscriptionInfo;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.Collection;
import java.util.stream.Stream;

/** An open connection's subscriptions, as they are when they are looked at. Any thread. */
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
