package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.Deliveries.DeliveryRequest;
import io.tidemark.gateway.subject.InterestView.Watch;
import io.tidemark.gateway.subject.SubjectRouter.Destination;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.Match;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a consumer's messages to the subscribers of a subject, in the consumer's own account and in accounts that
 * import the subject. Any thread.
 */
final class PushSubscribers {
    private final SubjectRouter router;
    private final Deliveries deliveries;
    private final Deliveries retries;
    private final IntUnaryOperator random;

    PushSubscribers(SubjectRouter router, Deliveries deliveries, IntUnaryOperator random) {
        this.router = router;
        this.deliveries = deliveries;
        this.retries = deliveries.uncounted();
        this.random = random;
    }

    /** Returns false if no subscriber received the message. {@code queues} selects the queue groups; null means all. */
    boolean deliver(String account, String to, @Nullable List<String> queues, Message message) {
        Match match = match(account, to);
        boolean taken = match.hasSubscribers()
                && deliveries.deliver(new DeliveryRequest(account, to, message, queues, null, ""), match);
        return match.imports.length > 0 && deliverToImporters(match, to, queues, message) || taken;
    }

    /** Delivers in the accounts that import the matched subject. Returns false if no subscriber received the message. */
    boolean deliverToImporters(Match match, String to, @Nullable List<String> queues, Message message) {
        boolean taken = false;
        for (Destination there : importers(match, to)) {
            Message shown = message.subject().equals(to)
                    ? new Message(there.subject(), message.reply(), message.headers(), message.payload())
                    : message;
            taken |= deliveries.deliver(
                    new DeliveryRequest(there.account(), there.subject(), shown, queues, null, ""),
                    match(there.account(), there.subject()));
        }
        return taken;
    }

    /**
     * Offers a message to the account's plain subscribers. The caller keeps a refused message, so it isn't counted as
     * dropped.
     */
    boolean offer(String account, String to, Message message) {
        return retries.deliver(new DeliveryRequest(account, to, message, List.of(), null, ""), match(account, to));
    }

    /** Whether the queue group has a member or, if {@code queue} is null, the subject has any subscriber. */
    boolean isPresent(String account, String subject, @Nullable String queue) {
        Match match = match(account, subject);
        return listens(match, queue)
                || importers(match, subject).stream()
                        .anyMatch(there -> listens(match(there.account(), there.subject()), queue));
    }

    /**
     * Whether a consumer may send its next message: the only subscriber has room, or else the links to all nodes with
     * subscribers do. One slow subscriber among several is ignored, because it would delay the others.
     */
    boolean hasRoom(String account, String subject) {
        Match match = match(account, subject);
        Subscription only = match.onlyPlain();
        if (only != null && match.isPlainAndHere()) {
            return only.receiver().hasRoom();
        }
        if (!leafsHaveRoom(match)
                || match.imports.length > 0
                        && !importers(match, subject).stream()
                                .allMatch(there -> leafsHaveRoom(match(there.account(), there.subject())))) {
            return false;
        }
        if (!router.links().isBusy()) {
            return true;
        }
        return hasRoom(match)
                && importers(match, subject).stream()
                        .allMatch(there -> hasRoom(match(there.account(), there.subject())));
    }

    /** False if a subscriber is on another node, or may be because another account imports the subject. */
    boolean staysHere(String account, String subject) {
        Match match = match(account, subject);
        return match.imports.length == 0 && match.nodes().findAny().isEmpty();
    }

    /**
     * Whether a subscription has exactly this subject and queue group. In an account that imports exactly this subject,
     * a wildcard counts too, as in nats-server.
     */
    boolean isPresentExactly(String account, String subject, @Nullable String queue) {
        String group = queue == null ? "" : queue;
        if (router.account(account).hasSubscription(subject, group)) {
            return true;
        }
        for (SubjectImport stream : match(account, subject).imports) {
            if (stream.answers() == null) {
                String mapped = stream.mapper().map(subject, random);
                Match there = match(stream.account(), mapped);
                boolean isImportedExactly = router.account(account).interest().anyAt(subject, stream::equals);
                boolean isMatched = queue == null ? there.hasPlainSubscribers() : there.queue(queue) != null;
                if (isImportedExactly
                        ? isMatched
                        : router.account(stream.account()).hasSubscription(mapped, group)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** False if all subscribers are behind leaf node connections that have no room. */
    private static boolean leafsHaveRoom(Match match) {
        return match.leafs.length == 0
                || match.plain.length > 0
                || match.plainNodes.length > 0
                || Arrays.stream(match.leafs).anyMatch(Leaf::hasRoom);
    }

    private boolean hasRoom(Match match) {
        return match.nodes().allMatch(router.links()::hasRoomForConsumers);
    }

    private static boolean listens(Match match, @Nullable String queue) {
        return queue == null ? match.hasSubscribers() : match.queue(queue) != null;
    }

    /** Calls {@code onChange} whenever {@link #isPresent} may have changed, until the result is closed. */
    Watch watch(String account, String subject, Runnable onChange) {
        ImportersWatch importers = new ImportersWatch(new Destination(account, subject), onChange);
        Watch own = router.account(account).watch(subject, () -> {
            importers.renew();
            onChange.run();
        });
        importers.renew();
        return () -> {
            own.close();
            importers.close();
        };
    }

    private Match match(String account, String subject) {
        return router.match(router.cacheHere(account), subject);
    }

    private List<Destination> importers(Match match, String subject) {
        List<Destination> importers = new ArrayList<>(match.imports.length);
        for (SubjectImport subjectImport : match.imports) {
            if (subjectImport.answers() == null) {
                importers.add(new Destination(
                        subjectImport.account(), subjectImport.mapper().map(subject, random)));
            }
        }
        return importers;
    }

    /** Watches an exported subject in the accounts that import it, and follows changes to the imports. */
    private final class ImportersWatch {
        private final Destination exported;
        private final Runnable onChange;
        private final List<Watch> watches = new ArrayList<>(0);
        private boolean isClosed;

        ImportersWatch(Destination exported, Runnable onChange) {
            this.exported = exported;
            this.onChange = onChange;
        }

        synchronized void renew() {
            watches.forEach(Watch::close);
            watches.clear();
            if (!isClosed) {
                for (Destination there : importers(match(exported.account(), exported.subject()), exported.subject())) {
                    watches.add(router.account(there.account()).watch(there.subject(), onChange));
                }
            }
        }

        synchronized void close() {
            isClosed = true;
            renew();
        }
    }
}
