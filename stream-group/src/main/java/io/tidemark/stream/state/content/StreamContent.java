package io.tidemark.stream.state.content;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.model.subject.SubjectTransform;
import io.tidemark.stream.state.read.PendingDeletes;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.DedupWindow;
import io.tidemark.stream.state.table.DueTable;
import io.tidemark.stream.state.table.StagedBatches;
import io.tidemark.stream.state.table.StreamTables;
import io.tidemark.stream.state.table.SubjectIndex;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.Totals;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The parts of one stream that its commands work on. Owned by the apply thread. */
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
    /** How many messages one command removes at most; the rest is left to later ones. */
    public final int maxRemoved;

    /**
     * Some of the messages are still to be removed by {@code IncrementalRemoval}: until then the limits of the whole stream take nothing
     * away, and refuse nothing.
     */
    public boolean isRemoving;

    /** Those of the entry that is being applied. */
    public ApplyVersion rules = ApplyVersion.CURRENT;

    public EntryZones zones = EntryZones.NONE;

    /** How many more subjects the command may walk for publishers' expectations. */
    public long subjectsToSearch;

    public StreamConfig config;
    /** No message before it is left that {@code max_age} may remove. */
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
        consumers = new Consumers(stream, () -> rules);
    }

    /** Whether the entry that is being applied knows these rules. */
    public boolean follows(ApplyVersion wanted) {
        return rules.isAtLeast(wanted);
    }

    /** Whether the entry has to look for {@link PendingDeletes} messages. Entries up to format 5 take them for present. */
    public boolean mayHoldPendingDeletes() {
        return follows(ApplyVersion.FORMAT_6) && totals.mayHoldPendingDeletes();
    }

    /** The messages that the entry takes for gone, until it begins another removal. */
    public PendingDeletes pendingDeletes(Reads reads) {
        return new PendingDeletes(reads, stream, totals, mayHoldPendingDeletes(), null);
    }

    /** A subject's last message; null where it has none, or only doomed ones. */
    public @Nullable StoredMessage last(Reads reads, Bytes subject) {
        SubjectSummary summary = subjects.find(reads, subject);
        return summary == null || pendingDeletes(reads).includesAll(subject, summary)
                ? null
                : blocks.find(reads, summary.last.sequence());
    }

    /** Whether the totals count messages that are about to go: the oldest must not be discarded for their sake. */
    public boolean defersDiscarding() {
        return isRemoving || totals.holdsPendingDeletes;
    }

    private boolean isCompressed() {
        return config.compression() == StreamConfig.Compression.S2 && follows(ApplyVersion.FORMAT_6);
    }

    /** Takes over what a log has left. */
    public void open(Reads reads) {
        batches.open(reads);
        Bytes aged = reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.AGED_ROW));
        agedFrom = aged == null ? 1 : new BytesReader(aged).i64();
    }

    /** Whether the config names this subject. */
    @SuppressWarnings("ReferenceEquality") // Comparing thousands of subjects for each message would take too long.
    public boolean takes(String subject) {
        SubjectFilter filter = taken;
        if (filter == null || takenFor != config) {
            filter = SubjectFilter.of(config.subjects());
            taken = filter;
            takenFor = config;
        }
        return !config.subjects().isEmpty() && (filter.isAll() ? ANY.matches(subject) : filter.matches(subject));
    }

    /** What changes the subjects of published messages; null where nothing does. */
    public @Nullable SubjectMapper mapper() {
        SubjectTransform transform = config.features().transform();
        if (!Objects.equals(transform, mappedFor)) {
            mapper = transform == null ? null : SubjectMapper.of(transform).orElse(null);
            mappedFor = transform;
        }
        return mapper;
    }
}
