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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The interest of this node's receivers, by account, and what other nodes have to hear of it. Any thread. */
final class InterestTable {
    private static final long SUBSCRIPTION_BYTES = 700;

    /** A client with fewer subscriptions may use the reserve: it isn't the one that has filled the memory. */
    private static final int FEW_SUBSCRIPTIONS = 100;

    private final Map<String, AccountSubjects> accounts = new ConcurrentHashMap<>();
    private final Map<LocalInterest, Integer> local = new ConcurrentHashMap<>();
    private final AtomicInteger subscriptions = new AtomicInteger();
    private final HeapBudget.Share memory;

    /** They are in every account. Guarded by itself, as is the making of an account. */
    private final List<Service> services = new ArrayList<>();

    /** Each once, whatever the number of its subjects. */
    private volatile List<InternalService> distinctServices = List.of();

    private volatile Links links = Links.NONE;

    /** {@code memory} is what subscriptions may take. */
    InterestTable(HeapBudget.Share memory) {
        this.memory = memory;
    }

    private record Service(String subject, InternalService service) {}

    /** From here on other nodes hear of every change. */
    void links(Links imports) {
        links = imports;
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

    /** Every account has the service at this subject, which may hold wildcards. */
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
        subjects.interest().join(subscription.subject(), subscription);
        count(kind(account, subscription), 1);
        subjects.changed(subscription.subject(), subscription.queue());
    }

    /** Nothing happens where the subscription isn't there any more. */
    void unsubscribe(String account, Subscription subscription) {
        AccountSubjects subjects = account(account);
        if (subjects.interest().leave(subscription.subject(), subscription)) {
            count(kind(account, subscription), -1);
            subjects.changed(subscription.subject(), subscription.queue());
        }
    }

    /** What a leaf node connection tells of its subscribers: in order, from one thread. A count of 0 ends it. */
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

    /** What another node announced. A count of 0 ends it. */
    void remote(String node, LocalInterest theirs, int count) {
        if (theirs.queue().equals(Links.Delivery.STREAMS)) {
            remoteStreams(new RemoteStreams(node), theirs, count);
            return;
        }
        AccountSubjects subjects = account(theirs.account());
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

    /** Counts subscriptions and their memory, by an estimate that was measured with a million of them. */
    private void counted(String subject, int difference) {
        subscriptions.addAndGet(difference);
        memory.add(difference * (SUBSCRIPTION_BYTES + 2L * subject.length()));
    }

    /** How many subscriptions there are in all accounts, here and announced. */
    int subscriptionCount() {
        return subscriptions.get();
    }

    /** How many subscriptions of this kind this node's clients have. */
    int count(LocalInterest kind) {
        return local.getOrDefault(kind, 0);
    }

    void eachLocal(Consumer<LocalInterest> action) {
        local.keySet().forEach(action);
    }

    /** Whether there is memory for another subscription of a client that has so many. */
    boolean hasRoom(int present) {
        return present < FEW_SUBSCRIPTIONS ? memory.hasReserve() : !memory.isFull();
    }
}
