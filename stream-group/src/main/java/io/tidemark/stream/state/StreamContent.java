package io.tidemark.stream.state;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.Rules;
import io.tidemark.stream.model.StoredMessage;
import io.tidemark.stream.model.StreamConfig;
import io.tidemark.stream.model.Subject;
import io.tidemark.stream.model.SubjectFilter;
import io.tidemark.stream.model.SubjectMapper;
import io.tidemark.stream.model.SubjectTransform;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The parts of one stream that its commands work on. Owned by the apply thread. */
final class StreamContent {
    private static final Subject ANY = new Subject(">");

    final int stream;
    final Totals totals;
    final BlockLog blocks;
    final SubjectIndex subjects;
    final DedupWindow dedup;
    final DueTable due;
    final StagedBatches batches;
    final Consumers consumers;
    /** How many messages one command removes at most; the rest is left to later ones. */
    final int maxRemoved;

    /**
     * Some of the messages are still to be removed by {@link Unfinished}: until then the limits of the whole stream take nothing
     * away, and refuse nothing.
     */
    boolean isRemoving;

    /** Those of the entry that is being applied. */
    Rules rules = Rules.CURRENT;

    EntryZones zones = EntryZones.NONE;

    /** How many more subjects the command may walk for publishers' expectations. */
    long subjectsToSearch;

    StreamConfig config;
    /** No message before it is left that {@code max_age} may remove. */
    long agedFrom = 1;

    private @Nullable SubjectTransform mappedFor;
    private @Nullable SubjectMapper mapper;
    private @Nullable StreamConfig takenFor;
    private @Nullable SubjectFilter taken;

    StreamContent(int stream, int maxRemoved, StreamConfig config, Totals totals) {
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
    boolean follows(Rules wanted) {
        return rules.isAtLeast(wanted);
    }

    /** Whether the entry has to look for {@link Doomed} messages. Entries up to format 5 take them for present. */
    boolean mayHoldDoomed() {
        return follows(Rules.FORMAT_6) && totals.mayHoldDoomed();
    }

    /** The messages that the entry takes for gone, until it begins another removal. */
    Doomed doomed(Reads reads) {
        return new Doomed(reads, stream, totals, mayHoldDoomed(), null);
    }

    /** A subject's last message; null where it has none, or only doomed ones. */
    @Nullable
    StoredMessage last(Reads reads, Bytes subject) {
        SubjectSummary summary = subjects.find(reads, subject);
        return summary == null || doomed(reads).includesAll(subject, summary)
                ? null
                : blocks.find(reads, summary.last.sequence());
    }

    /** Whether the totals count messages that are about to go: the oldest must not be discarded for their sake. */
    boolean defersDiscarding() {
        return isRemoving || totals.holdsDoomed;
    }

    private boolean isCompressed() {
        return config.compression() == StreamConfig.Compression.S2 && follows(Rules.FORMAT_6);
    }

    /** Takes over what a log has left. */
    void open(Reads reads) {
        batches.open(reads);
        Bytes aged = reads.get(StreamTables.STATE, StreamTables.stateKey(stream, StreamTables.AGED_ROW));
        agedFrom = aged == null ? 1 : new BytesReader(aged).i64();
    }

    /** Whether the config names this subject. */
    @SuppressWarnings("ReferenceEquality") // Comparing thousands of subjects for each message would take too long.
    boolean takes(String subject) {
        SubjectFilter filter = taken;
        if (filter == null || takenFor != config) {
            filter = SubjectFilter.of(config.subjects());
            taken = filter;
            takenFor = config;
        }
        return !config.subjects().isEmpty() && (filter.isAll() ? ANY.matches(subject) : filter.matches(subject));
    }

    /** What changes the subjects of published messages; null where nothing does. */
    @Nullable
    SubjectMapper mapper() {
        SubjectTransform transform = config.features().transform();
        if (!Objects.equals(transform, mappedFor)) {
            mapper = transform == null ? null : SubjectMapper.of(transform).orElse(null);
            mappedFor = transform;
        }
        return mapper;
    }
}
