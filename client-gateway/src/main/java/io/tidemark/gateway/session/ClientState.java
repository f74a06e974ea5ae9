package io.tidemark.gateway.session;

import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.ClientLimits;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.session.limit.AccountConnections;
import io.tidemark.gateway.session.limit.AccountUse;
import io.tidemark.gateway.session.limit.ResponsePermissions;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.gateway.wire.ConnectOptions;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What is known of one client: what its CONNECT said, who it acts for, and what that allows. Changed by its event loop; any
 * thread may read where nothing else is said.
 */
final class ClientState {
    private final SessionSetup setup;
    private final GatewayLoop loop;
    private final boolean isLeaf;
    private volatile ConnectOptions options = ConnectOptions.DEFAULT;
    private volatile @Nullable User user;
    private volatile ResponsePermissions replies = ResponsePermissions.NONE;

    // Read by the event loop alone.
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

    void options(ConnectOptions said) {
        options = said;
    }

    /** Null before it is known. */
    @Nullable
    User user() {
        return user;
    }

    /** Empty before it is known. */
    String userName() {
        User me = user;
        return me == null ? "" : me.name();
    }

    /** Empty before it is known. */
    String account() {
        User me = user;
        return me == null ? "" : me.account();
    }

    /** The reply subjects that it may answer. */
    ResponsePermissions replies() {
        return replies;
    }

    /** What the event loop remembers of the account's subjects. On that loop, once the user is known. */
    RouteCache routes() {
        return Objects.requireNonNull(routes);
    }

    /** From here on the client acts for this user. On the event loop. */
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

    /** Leaves the account where this node alone has more of its connections than it may. On the event loop. */
    boolean leavesAsSurplus() {
        long max = maxConnections(account);
        if (max < 0 || use == null || !use.leaveIfAbove(max)) {
            return false;
        }
        use = null;
        return true;
    }

    /** It doesn't count among the account's connections any more. On the event loop. */
    void leaveAccount() {
        if (use != null) {
            use.connections(-1);
            use = null;
        }
    }

    /** True where the account has more connections than it may. On the event loop. */
    boolean isOneTooMany() {
        long max = maxConnections(account);
        return max >= 0
                && use != null
                && setup.sessions().accounts().inCluster(key(Objects.requireNonNull(user))) > max;
    }

    /** False where it may not subscribe to anything beside the {@code present} subscriptions. On the event loop. */
    boolean maySubscribeMore(int present) {
        int max = setup.limits().maxSubscriptions();
        return (max <= 0 || present < max)
                && !hasTooMany(present + 1)
                && setup.router().hasRoom(present);
    }

    /** True if so many subscriptions are more than its user or its account allows. On the event loop. */
    boolean hasTooMany(int subscriptions) {
        long max = ClientLimits.least(
                Objects.requireNonNull(user).bounds().maxSubscriptions(), account.maxSubscriptions());
        return max >= 0 && subscriptions > max;
    }

    /** The largest message that it may publish, headers included. On the event loop. */
    long maxPayload() {
        long own = Objects.requireNonNull(user).bounds().maxPayload();
        return ClientLimits.least(setup.limits().maxPayload(), ClientLimits.least(own, account.maxPayload()));
    }

    /** Whether it may publish to the subject; an answer that is due is counted. On the event loop. */
    boolean mayPublish(String subject) {
        return Objects.requireNonNull(user).publish().permitsPublish(subject) || replies.permit(subject);
    }

    /** What it may subscribe to. Once the user is known. */
    SubjectPermissions subscribing() {
        return Objects.requireNonNull(user).subscribe();
    }

    /** Whether one of its subscriptions gets what is sent to the subject. */
    boolean maySee(Subscription subscription, String subject) {
        User me = user;
        return !subscription.isFiltered()
                || me != null && me.subscribe().permitsDelivery(subject, subscription.queue());
    }
}
