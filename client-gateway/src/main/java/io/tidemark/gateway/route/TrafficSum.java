package io.tidemark.gateway.route;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/** Sums the traffic of links in one direction, closed links included. Any thread. */
final class TrafficSum<L> {
    private final Function<L, RouteTraffic.Amount> carried;
    private final Set<L> open = new HashSet<>();
    private RouteTraffic.Amount ended = RouteTraffic.Amount.NONE;

    TrafficSum(Function<L, RouteTraffic.Amount> carried) {
        this.carried = carried;
    }

    /** Counts the link from now on, and returns it. */
    synchronized L begin(L link) {
        open.add(link);
        return link;
    }

    synchronized void end(L link) {
        if (open.remove(link)) {
            ended = ended.plus(carried.apply(link));
        }
    }

    synchronized RouteTraffic.Amount total() {
        return open.stream().map(carried).reduce(ended, RouteTraffic.Amount::plus);
    }
}
