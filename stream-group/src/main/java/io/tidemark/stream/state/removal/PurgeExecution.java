package io.tidemark.stream.state.removal;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation.Purge;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.command.StreamReply.FrameOutcome.Purged;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.PurgeRequests;
import io.tidemark.stream.state.table.SubjectMatches;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.SubjectSummary.Location;
import io.tidemark.stream.state.table.Totals;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes a purge or a rollup. The purge completes in one step if it removes few messages or an unfiltered prefix of
 * the stream. Otherwise one part is removed, and the result contains the purge request that continues the work.
 */
final class PurgeExecution {
    /** Skipping this many subjects costs about as much as removing one message. */
    private static final int VISITS_PER_REMOVED = 5;

    private final StreamContent content;
    private final Position position;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;
    private final Cause cause;
    private final long limit;

    /** @param limit the number of messages removed per step; more are removed if at most this many would remain */
    PurgeExecution(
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
            return isAll
                            && end > totals.lastSequence
                            && content.pendingDeletes(batch).isEmpty()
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

    /**
     * Records a step that removed {@code count} messages below {@code end}. {@code next} is the subject to resume at,
     * or null if the purge is complete.
     */
    private Purged step(Purge purge, long end, long count, @Nullable String next) {
        if (purge.inSteps() && content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
            new PurgeRequests(content.stream, position, batch, effects).stepped(purge.filter(), end, next == null);
        }
        return new Purged(count, next == null ? null : rest(purge, end, 0, next));
    }

    /** Purges all subjects below {@code end}. */
    private Purged below(Purge purge, long end) {
        if (end <= content.totals.firstSequence) {
            return step(purge, end, 0, null);
        }
        Removal removal = removal();
        long staying = content.blocks.countFrom(batch, end, limit + 1);
        if (content.totals.messages - staying > limit && staying <= limit) {
            return step(purge, end, removal.keepFrom(cause, end), null);
        }
        long cut = new PrefixTruncation(content, position, batch, effects).below(end, cause);
        boolean isWhole = removal.markBelow(end, limit);
        return step(purge, end, cut + removal.commit(cause), isWhole ? null : "");
    }

    /** A purge with {@code keep}: removes the oldest matching messages, counted across all matching subjects. */
    private Purged butNewest(Purge purge, SubjectFilter filter, long end) {
        if (!content.appliesAtLeast(ApplyVersion.FORMAT_6) || content.totals.mayOverlap()) {
            // Counting cannot distinguish messages pending deletion. If there are any, the purge waits for the block
            // repair.
            return content.pendingDeletes(batch).isEmpty()
                    ? butNewestByCounting(purge, filter, end)
                    : new Purged(0, rest(purge, end, purge.keep(), ""));
        }
        PurgeKeepScan.Bound kept = new PurgeKeepScan(content, batch, filter, VISITS_PER_REMOVED * limit)
                .lower(new PurgeKeepScan.Bound(end, purge.keep()));
        if (kept.end() <= content.totals.firstSequence) {
            return done(0);
        }
        if (kept.keep() != 0) {
            return new Purged(0, rest(purge, kept.end(), kept.keep(), ""));
        }
        return content.totals.isEverything(filter, content.config)
                ? below(purge, kept.end())
                : subjects(purge, filter, kept.end());
    }

    /** For older entries and for blocks that may still overlap: counts all matching messages in every step. */
    private Purged butNewestByCounting(Purge purge, SubjectFilter filter, long end) {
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

    /** Purges subject by subject. */
    private Purged subjects(Purge purge, SubjectFilter filter, long end) {
        Removal removal = removal();
        removal.fromOldest();
        String next = null;
        try (SubjectMatches matches =
                new SubjectMatches(batch, content.stream, content.totals, filter, Bytes.utf8(purge.fromSubject()))) {
            if (content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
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
        return step(purge, end, removal.commit(cause), next);
    }

    /** Returns false if some of the subject's messages remain to be purged. */
    private boolean mark(Removal removal, SubjectMatches matches, long end) {
        SubjectSummary summary = matches.bounds();
        if (summary.firstBound >= end) {
            return true;
        }
        long wanted = Math.min(summary.count, limit - removal.count() + 1);
        for (Location place : removal.oldest(matches.subject(), summary, wanted)) {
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
