package io.tidemark.stream.state.content;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.ChainHead;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.model.subject.SubjectTransform;
import io.tidemark.stream.state.read.PendingDeletes;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.ChainRow;
import io.tidemark.stream.state.table.DedupWindow;
import io.tidemark.stream.state.table.DueTable;
import io.tidemark.stream.state.table.StagedBatches;
import io.tidemark.stream.state.table.StreamTables;
import io.tidemark.stream.state.table.SubjectIndex;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.Totals;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The mutable state of one stream, on which commands operate. Owned by the apply thread. */
public final class StreamContent {
    private static final Subject ANY = new Subject(">");

    public final int stream;
    public final Totals totals;
    public final BlockLog blocks;
    public final SubjectIndex subjects;
    public final DedupWindow dedup;
    public final DueTable due;
    public final StagedBatches batches;
    public final Consumers consumers;
    /** The most messages that one command removes. Later commands remove the rest. */
    public final int maxRemoved;

    /**
     * Whether an {@code IncrementalRemoval} is in progress. Until the removal finishes, the stream-wide limits neither
     * evict nor refuse messages.
     */
    public boolean isRemoving;

    /** The apply version of the current entry. */
    public ApplyVersion applyVersion = ApplyVersion.CURRENT;

    public EntryZones zones = EntryZones.NONE;

    /** The number of subjects that the current command may still search for expectation headers. */
    public long subjectsToSearch;

    public StreamConfig config;

    /** Null unless the stream is tamper-evident. */
    public @Nullable ChainHead chainHead;

    /** No message below this sequence is subject to {@code max_age}. */
    public long agedFrom = 1;

    private @Nullable SubjectTransform mappedFor;
    private @Nullable SubjectMapper mapper;
    private @Nullable StreamConfig takenFor;
    private @Nullable SubjectFilter taken;

    public StreamContent(int stream, int maxRemoved, StreamConfig config, Totals totals) {
        this.stream = stream;
        this.maxRemoved = maxRemoved;
        this.config = config;
        this.totals = totals;
        blocks = BlockLog.owning(stream, totals, this::isCompressed);
        subjects = new SubjectIndex(stream, totals, () -> this.config.limits().maxMessagesPerSubject() > 0);
        dedup = new DedupWindow(stream);
        due = new DueTable(stream);
        batches = new StagedBatches(stream);
        consumers = new Consumers(stream, () -> applyVersion);
    }

    /** Whether the current entry's apply version is at least {@code wanted}. */
    public boolean appliesAtLeast(ApplyVersion wanted) {
        return applyVersion.isAtLeast(wanted);
    }

    /**
     * Whether the entry must check for {@link PendingDeletes}. Entries up to format 5 treat such messages as present.
     */
    public boolean mayHoldPendingDeletes() {
        return appliesAtLeast(ApplyVersion.FORMAT_6) && totals.mayHoldPendingDeletes();
    }

    /** The messages that the entry treats as deleted. Valid until the entry starts another removal. */
    public PendingDeletes pendingDeletes(Reads reads) {
        return new PendingDeletes(reads, stream, totals, mayHoldPendingDeletes(), null);
    }

    /** A subject's last message; null if there is none or all are pending deletion. */
    public @Nullable StoredMessage last(Reads reads, Bytes subject) {
        SubjectSummary summary = subjects.find(reads, subject);
        return summary == null || pendingDeletes(reads).includesAll(subject, summary)
                ? null
                : blocks.find(reads, summary.last.sequence());
    }

    /** Whether the totals include messages about to be removed, which must not cause the oldest to be discarded. */
    public boolean defersDiscarding() {
        return isRemoving || totals.holdsPendingDeletes;
    }

    private boolean isCompressed() {
        return config.compression() == StreamConfig.Compression.S2 && appliesAtLeast(ApplyVersion.FORMAT_6);
    }

    /** Loads the stored state. */
    public void open(Reads reads) {
        batches.open(reads);
        chainHead = ChainRow.read(reads, stream);
        Bytes aged = reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.AGED_ROW));
        agedFrom = aged == null ? 1 : new BytesReader(aged).i64();
    }

    /** Whether the stream's configured subjects match this subject. */
    @SuppressWarnings("ReferenceEquality") // Comparing thousands of subjects for each message would be too slow.
    public boolean takes(String subject) {
        SubjectFilter filter = taken;
        if (filter == null || takenFor != config) {
            filter = SubjectFilter.of(config.subjects());
            taken = filter;
            takenFor = config;
        }
        return !config.subjects().isEmpty() && (filter.isAll() ? ANY.matches(subject) : filter.matches(subject));
    }

    /** The stream's subject transform; null if there is none. */
    public @Nullable SubjectMapper mapper() {
        SubjectTransform transform = config.features().transform();
        if (!Objects.equals(transform, mappedFor)) {
            mapper = transform == null ? null : SubjectMapper.of(transform).orElse(null);
            mappedFor = transform;
        }
        return mapper;
    }
}
