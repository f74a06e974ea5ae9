package io.tidemark.stream.state.removal;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.model.Text;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.table.Limits;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.SubjectSummary.Location;
import java.util.List;

/** Removes the messages that new messages displace through rollups, the per-subject limit and the stream's limits. */
public final class Eviction {
    private final StreamContent content;
    private final Position position;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;

    public Eviction(StreamContent content, Position position, WriteBatch batch, List<StreamEffect> effects) {
        this.content = content;
        this.position = position;
        this.batch = batch;
        this.effects = effects;
    }

    /** Removes the messages before {@code sequence}, on the subject or in the whole stream. */
    public void rollUp(String rollup, Bytes subject, long sequence) {
        boolean isAll = Text.equalsIgnoreCase(rollup, "all");
        String text = subject.utf8();
        SubjectSummary summary = content.subjects.known(batch, subject);
        if (isAll || Subject.hasWildcard(text) || summary.count > content.maxRemoved) {
            new IncrementalRemoval(content, position, batch, effects)
                    .purge(new FrameOperation.Purge(isAll ? "" : text, sequence, 0), Cause.ROLLUP, content.maxRemoved);
            return;
        }
        Removal removal = new Removal(content, position, batch, effects);
        markOldest(removal, subject, summary, summary.count - 1);
        removal.commit(Cause.ROLLUP);
    }

    /** Like {@link #rollUp}, for a rollup message that isn't stored because no consumer is interested in it. */
    public void rollUpUnstored(String rollup, Bytes subject) {
        String filter = Text.equalsIgnoreCase(rollup, "all") ? "" : subject.utf8();
        new IncrementalRemoval(content, position, batch, effects)
                .purge(new FrameOperation.Purge(filter, 0, 0), Cause.ROLLUP, content.maxRemoved);
    }

    /** Trims the subjects to the per-subject limit, removing up to {@code most} messages from each. */
    public void limitSubjects(List<Bytes> subjects, long most) {
        long max = content.config.limits().maxMessagesPerSubject();
        Removal removal = new Removal(content, position, batch, effects);
        for (Bytes subject : subjects) {
            SubjectSummary summary = content.subjects.find(batch, subject);
            if (summary != null && summary.count > max) {
                markOldest(removal, subject, summary, Math.min(summary.count - max, most));
            }
        }
        removal.commit(Cause.LIMITS);
    }

    /** Removes replaced messages, which the subject summaries no longer list. */
    public void removeReplaced(List<Location> replaced) {
        if (!replaced.isEmpty()) {
            Removal removal = new Removal(content, position, batch, effects);
            replaced.forEach(removal::markUnindexed);
            removal.commit(Cause.LIMITS);
        }
    }

    private static void markOldest(Removal removal, Bytes subject, SubjectSummary summary, long count) {
        removal.fromOldest();
        Location first = summary.first;
        if (count == 1 && first != null) {
            removal.mark(first, subject);
        } else if (count > 0) {
            for (Location place : removal.oldest(subject, summary, count)) {
                removal.mark(place, subject);
            }
        }
    }

    /** Discards up to {@code limit} of the oldest messages while the stream exceeds its limits. */
    public static void evict(
            StreamContent content, Position position, WriteBatch batch, List<StreamEffect> effects, long limit) {
        StreamLimits limits = content.config.limits();
        if (limits.discard() != Discard.OLD || content.defersDiscarding()) {
            return;
        }
        long excessMessages = Limits.excessMessages(limits, content.totals);
        long excessBytes = Limits.excessBytes(limits, content.totals);
        if (excessMessages > 0 || excessBytes > 0) {
            Removal removal = new Removal(content, position, batch, effects);
            removal.markOldest(excessMessages, excessBytes, limit);
            removal.commit(Cause.LIMITS);
            if (Limits.excessMessages(limits, content.totals) > 0 || Limits.excessBytes(limits, content.totals) > 0) {
                effects.add(new StreamEffect.MaintenanceNeeded(content.stream));
            }
        }
    }
}
