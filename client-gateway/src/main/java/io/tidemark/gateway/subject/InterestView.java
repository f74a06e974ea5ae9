package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Interest;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.LeafInterest;
import io.tidemark.gateway.subject.interest.RemoteInterest;
import java.util.function.BiConsumer;

/**
 * An account's interest as propagated to one leaf node connection: everything except that connection's own interest.
 * Any thread.
 */
public final class InterestView {
    private final AccountSubjects account;
    private final StreamSubjects streams;
    private final String except;
    private final boolean isIsolated;

    /** A watcher's registration. Closing it throws no checked exception. */
    public interface Watch extends AutoCloseable {
        @Override
        void close();
    }

    /** {@code except} is the {@link Leaf#origin} whose interest is excluded. */
    InterestView(AccountSubjects account, StreamSubjects streams, String except, boolean isIsolated) {
        this.account = account;
        this.streams = streams;
        this.except = except;
        this.isIsolated = isIsolated;
    }

    /**
     * The number of queue group members on exactly this subject. For an empty {@code queue}, 1 if there is any plain
     * interest.
     */
    public int count(String subject, String queue) {
        if (queue.isEmpty()) {
            boolean isTaken = account.interest().anyAt(subject, interest -> weight(interest, queue) > 0)
                    || streams.isTaken(account.name(), subject);
            return isTaken ? 1 : 0;
        }
        int[] sum = {0};
        account.interest().anyAt(subject, interest -> {
            sum[0] += weight(interest, queue);
            return false;
        });
        return sum[0];
    }

    private int weight(Interest interest, String queue) {
        if (!interest.queue().equals(queue)) {
            return 0;
        } else if (interest instanceof RemoteInterest remote) {
            return isExcepted(remote.leaf()) ? 0 : remote.count();
        } else if (interest instanceof LeafInterest behind) {
            return isExcepted(behind.leaf().origin()) ? 0 : behind.count();
        }
        return 1;
    }

    private boolean isExcepted(String leaf) {
        return leaf.equals(except)
                || (isIsolated && !leaf.isEmpty())
                || leaf.startsWith(Leaf.HUB) && except.startsWith(Leaf.HUB);
    }

    /** Visits each subject and queue that may have interest, possibly more than once. */
    public void each(BiConsumer<String, String> found) {
        account.interest().each((subject, interest) -> found.accept(subject, interest.queue()));
        streams.each(account.name(), subject -> found.accept(subject, ""));
    }

    /**
     * Reports each subject and queue whose {@link #count} may have changed, on any thread, until the watch is closed.
     */
    public Watch watch(BiConsumer<String, String> changed) {
        Watch subscriptions = account.watchAll(changed);
        Watch ofStreams = streams.watch(account.name(), subject -> changed.accept(subject, ""));
        return () -> {
            subscriptions.close();
            ofStreams.close();
        };
    }
}
