package io.tidemark.stream.state.append;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.append.Overlay.Touched;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.header.PublishHeaders;
import io.tidemark.stream.state.table.Limits;
import io.tidemark.stream.state.table.SubjectSummary.Location;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Validates messages that must be stored atomically, each as if the earlier ones were stored. Changes no state. */
final class AtomicBatchValidator {
    private AtomicBatchValidator() {}

    /** Returns null if the stream accepts all messages. */
    static @Nullable Rejected refusal(
            StreamContent content,
            Position position,
            WriteBatch batch,
            MessageBlock frame,
            Function<MessageBlock.Walk, PublishHeaders> headersOf) {
        StreamConfig config = content.config;
        StoredForm form = new StoredForm(content, position, batch);
        Overlay trial = new Overlay(content, batch);
        PublishValidator all = new PublishValidator(content, position, batch, trial, PublishValidator.Scope.BATCH);
        MessageBlock.Walk walk = frame.walk();
        while (walk.next()) {
            PublishHeaders headers = headersOf.apply(walk);
            Touched subject = trial.touch(form.subject(walk));
            MessageOutcome exception = all.validate(walk, subject, headers);
            if (exception != null) {
                return exception instanceof MessageOutcome.NotStored refused
                        ? refused.reason()
                        : JetStreamApiError.BATCH_DUPLICATE.rejected();
            }
            long sequence = trial.lastSequence() + 1;
            if (headers.messageId != null && config.duplicateWindowNanos() > 0) {
                trial.remember(Bytes.utf8(headers.messageId), sequence, position.timeNanos());
            }
            trial.use(sequence, position.timeNanos());
            if (subject.wanted) {
                long size = Limits.messageBytes(
                        config.storage(), subject.subject.size(), walk.headerSize(), walk.payloadSize());
                trial.add(subject, new Location(sequence, sequence, size), walk.index(), Bytes.EMPTY);
            }
        }
        return null;
    }
}
