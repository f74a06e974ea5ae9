package io.tidemark.stream.state;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.FrameOperation.Purge;
import io.tidemark.stream.command.Rules;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.command.StreamReply.FrameOutcome.Purged;
import io.tidemark.stream.model.Subject;
import io.tidemark.stream.model.SubjectFilter;
import io.tidemark.stream.state.SubjectSummary.Place;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Carries out a purge or a roll-up. It is done at once where little goes, or the oldest of all subjects. Otherwise a part goes, and
 * what is left is said: by that purge it goes on.
 */
final class Purging {
    /** Passing over so many subjects costs about as much as removing a message. */
    private static final int VISITS_PER_REMOVED = 5;

    private final StreamContent content;
    private final Position position;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;
    private final Cause cause;
    private final long limit;

    /** @param limit how many messages go at once; more where no more than that stay */
    Purging(
            StreamContent content,
            Position position,
            WriteBatch batch,
            List<StreamEffect> effects,
            Cause cause,
            long limit) {
        this.content = content;
        this.position = position;
        this.batch = batch;
        this.effects = effects;
        this.cause = cause;
        this.limit = limit;
    }

    Purged carryOut(Purge purge) {
        if (!purge.filter().isEmpty() && !Subject.isValid(purge.filter())) {
            return done(0);
        }
        Totals totals = content.totals;
        SubjectFilter filter = SubjectFilter.of(purge.filter());
        boolean isAll = totals.isEverything(filter, content.config);
        boolean isBeyond = Long.compareUnsigned(purge.beforeSequence(), totals.lastSequence + 1) > 0;
        if (isAll && purge.keep() == 0 && (purge.beforeSequence() == 0 || isBeyond)) {
            boolean raises = filter.isAll() && purge.beforeSequence() > 0;
            return done(removal().removeAll(cause, raises ? purge.beforeSequence() : totals.lastSequence + 1));
        }
        long end = purge.beforeSequence() == 0 || isBeyond ? totals.lastSequence + 1 : purge.beforeSequence();
        if (purge.keep() != 0) {
            return isAll && end > totals.lastSequence
                    ? below(purge, content.blocks.newest(batch, purge.keep()))
                    : butNewest(purge, filter, end);
        }
        return isAll ? below(purge, end) : subjects(purge, filter, end);
    }

    private Removal removal() {
        return new Removal(content, position, batch, effects);
    }

    private static Purged done(long count) {
        return new Purged(count);
    }

    private static Purge rest(Purge purge, long end, long keep, String fromSubject) {
        return new Purge(purge.filter(), end, keep, purge.inSteps(), fromSubject);
    }

    /** Purges all subjects below {@code end}. */
    private Purged below(Purge purge, long end) {
        if (end <= content.totals.firstSequence) {
            return done(0);
        }
        Removal removal = removal();
        long staying = content.blocks.countFrom(batch, end, limit + 1);
        if (content.totals.messages - staying > limit && staying <= limit) {
            return done(removal.keepFrom(cause, end));
        }
        long cut = new Cut(content, position, batch, effects).below(end, cause);
        boolean isWhole = removal.markBelow(end, limit);
        return new Purged(cut + removal.commit(cause), isWhole ? null : rest(purge, end, 0, ""));
    }

    /** The oldest of some subjects, all of them together counted. */
    private Purged butNewest(Purge purge, SubjectFilter filter, long end) {
        if (content.follows(Rules.FORMAT_6) && Long.compareUnsigned(purge.keep(), limit) <= 0) {
            long kept = oldestKept(filter, end, purge.keep());
            return kept == 0 ? done(0) : subjects(purge, filter, kept);
        }
        StreamReader reader = new StreamReader(batch, content.stream);
        long count = reader.count(filter, 1) - reader.count(filter, end);
        if (Long.compareUnsigned(purge.keep(), count) >= 0) {
            return done(0);
        }
        long excess = count - purge.keep();
        Removal removal = removal();
        boolean isWhole = excess <= limit;
        for (long sequence : reader.oldest(filter, (int) Math.min(limit, excess))) {
            if (removal.isFull(limit)) {
                isWhole = false;
                break;
            }
            removal.mark(sequence);
        }
        return new Purged(removal.commit(cause), isWhole ? null : rest(purge, end, purge.keep(), ""));
    }

    /** The lowest of the {@code keep} highest sequences below {@code end}; 0 where there are fewer. */
    private long oldestKept(SubjectFilter filter, long end, long keep) {
        Highest kept = new Highest(keep);
        try (SubjectMatches matches = new SubjectMatches(batch, content.stream, content.totals, filter, Bytes.EMPTY)) {
            while (matches.next()) {
                if (matches.last().sequence() > kept.bound()) {
                    SubjectIndex.newest(
                            batch,
                            content.stream,
                            content.totals,
                            matches.subject(),
                            matches.bounds(),
                            end - 1,
                            kept::offer);
                }
            }
        }
        return kept.bound();
    }

    /** The highest of the sequences that are offered. */
    private static final class Highest {
        private final PriorityQueue<Long> sequences = new PriorityQueue<>();
        private final long count;

        Highest(long count) {
            this.count = count;
        }

        /** The lowest of them; 0 while there are too few. */
        long bound() {
            return sequences.size() < count ? 0 : sequences.element();
        }

        /** Returns whether it is among them. */
        boolean offer(long sequence) {
            sequences.add(sequence);
            return sequences.size() <= count || sequences.remove() != sequence;
        }
    }

    /** One subject after the other. */
    private Purged subjects(Purge purge, SubjectFilter filter, long end) {
        Removal removal = removal();
        removal.fromOldest();
        String next = null;
        try (SubjectMatches matches =
                new SubjectMatches(batch, content.stream, content.totals, filter, Bytes.utf8(purge.fromSubject()))) {
            if (content.follows(Rules.FORMAT_6)) {
                matches.endAfter(VISITS_PER_REMOVED * limit);
            }
            while (next == null && matches.next()) {
                if (removal.isFull(limit) || !mark(removal, matches, end)) {
                    next = matches.subject().utf8();
                }
            }
            if (matches.hasEndedEarly()) {
                next = matches.subject().utf8();
            }
        }
        return new Purged(removal.commit(cause), next == null ? null : rest(purge, end, 0, next));
    }

    /** Returns false where some are left. */
    private boolean mark(Removal removal, SubjectMatches matches, long end) {
        SubjectSummary summary = matches.bounds();
        if (summary.firstBound >= end) {
            return true;
        }
        long wanted = Math.min(summary.count, limit - removal.count() + 1);
        for (Place place : removal.oldest(matches.subject(), summary, wanted)) {
            if (place.sequence() >= end) {
                return true;
            }
            if (removal.isFull(limit)) {
                return false;
            }
            removal.mark(place, matches.subject());
        }
        return true;
    }
}
