package io.tidemark.gateway.session;

import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.ClientLimits;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.session.limit.AccountConnections;
import io.tidemark.gateway.session.limit.AccountUse;
import io.tidemark.gateway.session.limit.GatewayReply;
import io.tidemark.gateway.session.limit.ResponsePermissions;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.gateway.wire.ConnectOptions;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The state of one client: its CONNECT options, its authenticated user, and the resulting permissions and limits.
 * Written by its event loop; any thread may read unless a member says otherwise.
 */
final class ClientState {
    private final SessionSetup setup;
    private final GatewayLoop loop;
    private final boolean isLeaf;
    private volatile ConnectOptions options = ConnectOptions.DEFAULT;
    private volatile @Nullable User user;
    private volatile ResponsePermissions replies = ResponsePermissions.NONE;

    // Read only by the event loop.
    private ClientLimits account = ClientLimits.NONE;
    private @Nullable AccountUse use;
    private @Nullable RouteCache routes;

    ClientState(SessionSetup setup, GatewayLoop loop, boolean isLeaf) {
        this.isLeaf = isLeaf;
        this.setup = setup;
        this.loop = loop;
    }

    ConnectOptions options() {
        return options;
    }

    void options(ConnectOptions received) {
        options = received;
    }

    /** Null until the user is known. */
    @Nullable
    User user() {
        return user;
    }

    /** Empty until the user is known. */
    String userName() {
        User me = user;
        return me == null ? "" : me.name();
    }

    /** Empty until the user is known. */
    String account() {
        User me = user;
        return me == null ? "" : me.account();
    }

    /** The subject with the account's default JetStream domain, if one applies. */
    String inDefaultDomain(String subject) {
        return setup.defaultDomains().qualify(account(), subject, setup.authenticator());
    }

    /** The reply subjects that the client may respond to. */
    ResponsePermissions replies() {
        return replies;
    }

    /** The event loop's route cache for the account. Call on that loop, after the user is known. */
    RouteCache routes() {
        return Objects.requireNonNull(routes);
    }

    /** Sets the client's user and counts the connection against the user's account. On the event loop. */
    void actAs(User known) {
        if (!known.equals(user)) {
            replies = ResponsePermissions.of(known.responses(), setup.nanoTime());
        }
        user = known;
        account = limitsOf(known);
        AccountUse entered = setup.sessions().accounts().use(key(known));
        entered.limited(maxConnections(account) >= 0);
        if (entered != use) {
            leaveAccount();
            use = entered;
            entered.connections(1);
        }
        routes = loop.cacheFor(known.account());
    }

    private ClientLimits limitsOf(User known) {
        return setup.authenticator()
                .account(known.account())
                .map(Account::limits)
                .orElse(ClientLimits.NONE);
    }

    private String key(User known) {
        return AccountConnections.key(known.account(), isLeaf);
    }

    private long maxConnections(ClientLimits limits) {
        return isLeaf ? limits.maxLeafs() : limits.maxConnections();
    }

    /** See {@link AccountConnections#settled}. */
    CompletableFuture<Void> countSettled(User known) {
        return setup.sessions().accounts().settled(key(known), maxConnections(limitsOf(known)));
    }

    /**
     * If this node alone exceeds the account's connection limit, removes this connection from the count and returns
     * true. On the event loop.
     */
    boolean leavesAsSurplus() {
        long max = maxConnections(account);
        if (max < 0 || use == null || !use.leaveIfAbove(max)) {
            return false;
        }
        use = null;
        return true;
    }

    /** Removes this connection from the account's connection count. On the event loop. */
    void leaveAccount() {
        if (use != null) {
            use.connections(-1);
            use = null;
        }
    }

    /** True if the account exceeds its connection limit across the cluster. On the event loop. */
    boolean isOneTooMany() {
        long max = maxConnections(account);
        return max >= 0
                && use != null
                && setup.sessions().accounts().inCluster(key(Objects.requireNonNull(user))) > max;
    }

    /** Whether the client may add a subscription to the {@code present} ones. On the event loop. */
    boolean maySubscribeMore(int present) {
        int max = setup.limits().maxSubscriptions();
        return (max <= 0 || present < max)
                && !hasTooMany(present + 1)
                && setup.router().hasRoom(present);
    }

    /** True if this number of subscriptions exceeds the user's or the account's limit. On the event loop. */
    boolean hasTooMany(int subscriptions) {
        long max = ClientLimits.least(
                Objects.requireNonNull(user).bounds().maxSubscriptions(), account.maxSubscriptions());
        return max >= 0 && subscriptions > max;
    }

    /** The largest message that the client may publish, headers included. On the event loop. */
    long maxPayload() {
        long own = Objects.requireNonNull(user).bounds().maxPayload();
        return ClientLimits.least(setup.limits().maxPayload(), ClientLimits.least(own, account.maxPayload()));
    }

    /**
     * Whether the client may publish to the subject. If only a response permission allows it, one response is counted.
     * On the event loop.
     */
    boolean mayPublish(String subject) {
        return Objects.requireNonNull(user).publish().permitsPublish(GatewayReply.strip(subject))
                || replies.permit(subject);
    }

    /** The client's subscribe permissions. Call after the user is known. */
    SubjectPermissions subscribing() {
        return Objects.requireNonNull(user).subscribe();
    }

    /** Whether the permissions allow delivery of a message on this subject to the subscription. */
    boolean maySee(Subscription subscription, String subject) {
        User me = user;
        return !subscription.isFiltered()
                || me != null && me.subscribe().permitsDelivery(subject, subscription.queue());
    }
}
