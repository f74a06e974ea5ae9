package io.tidemark.gateway.subject;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.interest.Interest;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.LeafInterest;
import io.tidemark.gateway.subject.interest.Links;
import io.tidemark.gateway.subject.interest.LocalInterest;
import io.tidemark.gateway.subject.interest.RemoteInterest;
import io.tidemark.gateway.subject.interest.RemoteStreams;
import io.tidemark.gateway.subject.interest.ServiceInterest;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The interest of all accounts as known to this node. Announces changes in local interest to the other nodes. Any
 * thread.
 */
final class InterestTable {
    private static final long SUBSCRIPTION_BYTES = 700;

    /**
     * A client with fewer subscriptions than this may use the memory reserve, since it isn't the cause of the shortage.
     */
    private static final int FEW_SUBSCRIPTIONS = 100;

    private final Map<String, AccountSubjects> accounts = new ConcurrentHashMap<>();
    private final Map<LocalInterest, Integer> local = new ConcurrentHashMap<>();
    private final AtomicInteger subscriptions = new AtomicInteger();
    private final HeapBudget.Share memory;
    private final Deliveries.Loss losses;

    /** The services, which exist in every account. Guarded by itself; the same lock guards account creation. */
    private final List<Service> services = new ArrayList<>();

    /** Each service once, regardless of its number of subjects. */
    private volatile List<InternalService> distinctServices = List.of();

    private volatile Links links = Links.NONE;

    /** {@code memory} is the budget for subscriptions. */
    InterestTable(HeapBudget.Share memory, Deliveries.Loss losses) {
        this.losses = losses;
        this.memory = memory;
    }

    private record Service(String subject, InternalService service) {}

    /** Sets the links over which later changes are announced. */
    void links(Links newLinks) {
        links = newLinks;
    }

    Links links() {
        return links;
    }

    AccountSubjects account(String name) {
        AccountSubjects known = accounts.get(name);
        return known == null ? newAccount(name) : known;
    }

    private AccountSubjects newAccount(String name) {
        synchronized (services) {
            return accounts.computeIfAbsent(name, missing -> {
                AccountSubjects account = new AccountSubjects(name);
                services.forEach(each -> add(account, each));
                return account;
            });
        }
    }

    private static void add(AccountSubjects account, Service service) {
        account.interest().add(service.subject(), new ServiceInterest(service.service()));
    }

    /** Registers the service in every account. The subject may contain wildcards. */
    void addService(String subject, InternalService service) {
        synchronized (services) {
            Service added = new Service(subject, service);
            services.add(added);
            distinctServices =
                    services.stream().map(Service::service).distinct().toList();
            accounts.values().forEach(account -> add(account, added));
        }
    }

    List<InternalService> services() {
        return distinctServices;
    }

    void subscribe(String account, Subscription subscription) {
        AccountSubjects subjects = account(account);
        subjects.interest().addMember(subscription.subject(), subscription);
        count(kind(account, subscription), 1);
        subjects.changed(subscription.subject(), subscription.queue());
    }

    /** Does nothing if the subscription was already removed. */
    void unsubscribe(String account, Subscription subscription) {
        AccountSubjects subjects = account(account);
        if (subjects.interest().removeMember(subscription.subject(), subscription)) {
            count(kind(account, subscription), -1);
            subjects.changed(subscription.subject(), subscription.queue());
        }
    }

    /**
     * Records interest received over a leaf node connection. Call in order, from one thread. A count of 0 removes the
     * interest.
     */
    void behind(Leaf leaf, String account, String subject, String queue, int count) {
        AccountSubjects subjects = account(account);
        Predicate<Interest> former = other -> other instanceof LeafInterest known
                && known.leaf() == leaf
                && known.queue().equals(queue);
        LocalInterest kind = new LocalInterest(account, subject, queue, leaf.origin());
        int[] before = {0};
        subjects.interest().anyAt(subject, other -> {
            before[0] = former.test(other) ? ((LeafInterest) other).count() : before[0];
            return before[0] > 0;
        });
        if (count > 0) {
            subjects.interest().replace(subject, former, new LeafInterest(leaf, queue, count));
        } else {
            subjects.interest().remove(subject, former);
        }
        if (count != before[0]) {
            count(kind, count - before[0]);
            subjects.changed(subject, queue);
        }
    }

    /**
     * Records the rank of this node's connection to a hub, and announces it. A rank of 0 removes the connection. Returns empty
     * if this node has another connection to that hub.
     */
    Optional<SharedHub> hubConnection(String account, Leaf connection, int rank) {
        AccountSubjects subjects = account(account);
        LocalInterest kind = new LocalInterest(account, SharedHub.CONNECTED, "", connection.origin());
        SharedHub hub;
        synchronized (subjects.hubs()) {
            SharedHub known = subjects.hubs().get(kind.leaf());
            if (known != null && known.own() != null && known.own() != connection) {
                return Optional.empty();
            }
            hub = rank(subjects, kind.leaf(), links.node(), rank);
            hub.own(rank == 0 ? null : connection);
            local.compute(kind, (key, before) -> rank == 0 ? null : rank);
        }
        links.announce(kind);
        return Optional.of(hub);
    }

    private SharedHub rank(AccountSubjects account, String origin, String node, int rank) {
        synchronized (account.hubs()) {
            SharedHub hub = account.hubs()
                    .computeIfAbsent(origin, key -> new SharedHub(account.name(), origin, this::links, losses));
            hub.rank(node, rank);
            if (hub.connections() == 0) {
                account.hubs().remove(origin);
            }
            account.topologyChanged();
            return hub;
        }
    }

    private static LocalInterest kind(String account, Subscription subscription) {
        return new LocalInterest(account, subscription.subject(), subscription.queue());
    }

    private void count(LocalInterest kind, int difference) {
        Integer now = local.merge(kind, difference, (old, more) -> old + more == 0 ? null : old + more);
        counted(kind.subject(), difference);
        boolean firstOrLast = now == null || now == difference;
        if (firstOrLast || !kind.queue().isEmpty()) {
            links.announce(kind);
        }
    }

    /** Records interest announced by another node. A count of 0 removes the interest. */
    void remote(String node, LocalInterest theirs, int count) {
        if (theirs.queue().equals(Links.Delivery.STREAMS)) {
            remoteStreams(new RemoteStreams(node), theirs, count);
            return;
        }
        AccountSubjects subjects = account(theirs.account());
        if (theirs.subject().equals(SharedHub.CONNECTED) && theirs.leaf().startsWith(Leaf.HUB)) {
            // The entry also goes into the tree, which invalidates the cached matches.
            rank(subjects, theirs.leaf(), node, count);
        }
        Predicate<Interest> former = other -> other instanceof RemoteInterest remote
                && remote.node().equals(node)
                && remote.queue().equals(theirs.queue())
                && remote.leaf().equals(theirs.leaf());
        if (count == 0) {
            if (subjects.interest().remove(theirs.subject(), former) != null) {
                counted(theirs.subject(), -1);
            }
        } else if (subjects.interest()
                .replace(theirs.subject(), former, new RemoteInterest(node, theirs.queue(), count, theirs.leaf()))) {
            counted(theirs.subject(), 1);
        }
        subjects.changed(theirs.subject(), theirs.queue());
    }

    private void remoteStreams(RemoteStreams streams, LocalInterest theirs, int count) {
        AccountSubjects subjects = account(theirs.account());
        if (count == 0) {
            subjects.interest().remove(theirs.subject(), streams::equals);
        } else {
            subjects.interest().replace(theirs.subject(), streams::equals, streams);
        }
        subjects.changed(theirs.subject(), "");
    }

    /** Counts subscriptions and their memory, using an estimate measured with a million subscriptions. */
    private void counted(String subject, int difference) {
        subscriptions.addAndGet(difference);
        memory.add(difference * (SUBSCRIPTION_BYTES + 2L * subject.length()));
    }

    /** The number of subscriptions in all accounts, local and remote. */
    int subscriptionCount() {
        return subscriptions.get();
    }

    /** The number of local subscriptions of this kind. */
    int count(LocalInterest kind) {
        return local.getOrDefault(kind, 0);
    }

    void eachLocal(Consumer<LocalInterest> action) {
        local.keySet().forEach(action);
    }

    /** Whether there is memory for another subscription of a client that already has {@code present}. */
    boolean hasRoom(int present) {
        return present < FEW_SUBSCRIPTIONS ? memory.hasReserve() : !memory.isFull();
    }
}
