package io.tidemark.stream.leader;

import io.tidemark.stream.command.StreamRequest.GiveBack;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.ConsumerConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The ordered consumers that a stream's leader has lent to the nodes of their clients, which serve them from their own replicas
 * ({@link BorrowedConsumer}). One node serves a consumer at a time: pulls that come meanwhile wait here. Where a loan isn't given
 * back, the leader goes on where it lent, so messages may come twice, as after its own death, and none is skipped. Owned by the
 * leader's thread.
 */
public final class Loans {
    /** Far beyond {@link BorrowedConsumer#SERVED_NANOS}. */
    private static final long OVERDUE_NANOS = 1_000_000_000L;

    /** Less than this is read before a loan would pay. */
    private static final long MIN_PENDING = 5 * BorrowedConsumer.LEFT_TO_LEADER;

    private final ServedConsumers consumers;
    private final SplittableRandom random;

    /** By the consumer's name, oldest first. */
    private final Map<String, Loan> open = new LinkedHashMap<>();

    private static final class Loan {
        private final UnrecordedConsumer consumer;
        private final long id;
        private final long overdueAtNanos;
        private final List<Runnable> waits = new ArrayList<>(0);

        /** Null once the borrower has its answer. */
        private @Nullable Consumer<StreamResponse> borrower;

        private long resets;

        private Loan(UnrecordedConsumer consumer, long id, long overdueAtNanos, Consumer<StreamResponse> borrower) {
            this.consumer = consumer;
            this.id = id;
            this.overdueAtNanos = overdueAtNanos;
            this.borrower = borrower;
        }
    }

    Loans(ServedConsumers consumers, SplittableRandom random) {
        this.consumers = consumers;
        this.random = random;
    }

    /** Whether the node whose pull has just come should ask for the consumer. */
    public boolean isOffered(String name) {
        return consumers.named(name) instanceof UnrecordedConsumer consumer
                && consumer.appetite.isKeen()
                && consumer.source.lastCounted() >= MIN_PENDING
                && isLendable(consumer)
                && !open.containsKey(name);
    }

    /** Only what clients make for reading in order: they notice a message that comes twice, and begin anew. */
    private static boolean isLendable(UnrecordedConsumer consumer) {
        ConsumerConfig config = consumer.config;
        return config.ackPolicy() == ConsumerConfig.AckPolicy.NONE
                && config.memoryStorage()
                && !config.isDurable()
                && config.replayPolicy() == ConsumerConfig.ReplayPolicy.INSTANT
                && config.priority().policy() == ConsumerConfig.PriorityPolicy.NONE
                && !consumer.scope.retainsByAcks()
                && !consumer.isPaused()
                && consumer.source.isBehindSnapshot();
    }

    /** Answers once the pulls that came before are served: with the loan, or that there is none. */
    public void lend(String name, long nowNanos, Consumer<StreamResponse> borrower) {
        if (isOffered(name) && consumers.named(name) instanceof UnrecordedConsumer consumer) {
            open.put(name, new Loan(consumer, random.nextLong(), nowNanos + OVERDUE_NANOS, borrower));
        } else {
            borrower.accept(new StreamResponse.Accepted());
        }
    }

    /** Ignored where the loan has ended otherwise, or is another leader's. */
    public void takeBack(GiveBack back, long nowNanos) {
        Loan loan = open.get(back.consumer());
        if (loan != null && loan.id == back.loan()) {
            boolean counts = loan.consumer.resets == loan.resets;
            end(loan, counts ? back.delivered() : 0, back.last(), nowNanos);
        }
    }

    /** Runs {@code then} once the present loans of the consumers with such a name have ended; at once where there are none. */
    public void whenBack(Predicate<String> names, Runnable then) {
        List<Loan> awaited = open.isEmpty()
                ? List.of()
                : open.values().stream()
                        .filter(loan -> names.test(loan.consumer.config.name()))
                        .toList();
        if (awaited.isEmpty()) {
            then.run();
            return;
        }
        int[] left = {awaited.size()};
        awaited.forEach(loan -> loan.waits.add(() -> {
            if (--left[0] == 0) {
                then.run();
            }
        }));
    }

    /** Behind the serving of consumers: grants or refuses what was asked for, and ends what is overdue. */
    void advance(RunView view, boolean isServing, long nowNanos) {
        if (open.isEmpty()) {
            return;
        }
        for (Loan loan : List.copyOf(open.values())) {
            Consumer<StreamResponse> borrower = loan.borrower;
            UnrecordedConsumer consumer = loan.consumer;
            if (loan.overdueAtNanos <= nowNanos || borrower != null && !(isServing && mayGrant(consumer, view))) {
                end(loan, 0, 0, nowNanos);
            } else if (borrower != null && consumer.pulls.isEmpty()) {
                loan.borrower = null;
                loan.resets = consumer.resets;
                borrower.accept(grant(loan, view));
            }
        }
    }

    /** True while the loan can be granted, now or when the waiting pulls have been served. */
    private boolean mayGrant(UnrecordedConsumer consumer, RunView view) {
        HeldBlocks blocks = consumer.scope.blocks();
        return consumers.find(consumer.id()) == consumer
                && isLendable(consumer)
                && (consumer.pulls.isEmpty() || consumer.hasMore)
                && !blocks.holdsDoomed(view)
                && !blocks.awaitsRepair(view);
    }

    private static StreamResponse grant(Loan loan, RunView view) {
        UnrecordedConsumer consumer = loan.consumer;
        consumer.lend();
        return new StreamResponse.Lent(
                loan.id,
                consumer.scope.account(),
                consumer.scope.config().name(),
                consumer.config,
                consumer.consumerSequence,
                consumer.source.cursor(),
                consumer.scope.blocks().last(),
                consumer.source.numPending(view),
                view.reader().gone());
    }

    private void end(Loan loan, long delivered, long last, long nowNanos) {
        UnrecordedConsumer consumer = loan.consumer;
        open.remove(consumer.config.name());
        if (delivered > 0 && consumer.pulls.isEmpty()) {
            consumer.appetite.fed(nowNanos);
        } else {
            consumer.appetite.rest(nowNanos);
        }
        consumer.takeBack(delivered, last, nowNanos);
        consumers.ready(consumer);
        if (loan.borrower != null) {
            loan.borrower.accept(new StreamResponse.Accepted());
        }
        loan.waits.forEach(Runnable::run);
    }

    long nextDeadlineNanos() {
        return open.isEmpty() ? Long.MAX_VALUE : open.values().iterator().next().overdueAtNanos;
    }

    /** The leader ends: nobody waits for a loan any more. */
    void stop(long nowNanos) {
        List.copyOf(open.values()).forEach(loan -> end(loan, 0, 0, nowNanos));
    }
}
