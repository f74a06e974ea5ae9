package io.tidemark.stream.leader.sourcing;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.command.StreamResponse.OriginStatus;
import io.tidemark.stream.leader.context.LeaderLog;
import io.tidemark.stream.leader.context.LeaderScope;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.message.ChainLink;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.SourceHeader;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.model.subject.SubjectTransform;
import io.tidemark.stream.port.SourceStreams;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.SourcePositions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies one origin stream into this stream, as a mirror or a source: reads a page, proposes it, then reads the next.
 * The position is derived from the stored state, so the next leader resumes from it and nothing is copied twice. If the
 * origin has nothing new, its leader holds the read until a message arrives. If this stream is full, copying waits for
 * room. Owned by the leader's thread.
 */
final class SourceFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(SourceFetcher.class);
    private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;
    private static final int PAGE_MESSAGES = 2_000;
    private static final int PAGE_BYTES = 256 << 10;
    // Estimates, so that a block rarely has to grow.
    private static final int RECORD_BYTES = 32;
    private static final int SOURCE_HEADER_BYTES = 96;
    /** Delay after a removal, because more removals usually follow shortly. */
    private static final long ROOM_NANOS = 50_000_000L;

    private static final MessageSelector FIRST_MESSAGE =
            new MessageSelector(MessageSelector.Kind.NEXT, 1, 0, List.of(), 1, 0, 0, 0);
    private static final long RETRY_NANOS = 1_000_000_000L;

    /** No origin has this id, so the origin that answers next is checked from scratch. */
    private static final String UNSURE = "?";

    private final LeaderScope scope;
    private final LeaderLog log;
    private final SourceReader.Origin origin;
    private final StreamSource source;
    private final boolean isMirror;
    private final List<String> subjects;
    private final List<Renaming> renamings;
    private final LongSupplier nowNanos;

    /** Distinguishes the origin from earlier streams with the same name; empty until the origin has answered. */
    private String originId = "";

    private long next;
    private long recorded;
    private boolean isBusy;
    private boolean isClosed;
    private long readAtNanos = Long.MIN_VALUE;
    private boolean awaitsRoom;
    private long lag;
    private long heardAtNanos = -1;
    private int failures;
    private String error = "";
    private long logAtNanos = Long.MIN_VALUE;

    /** A parsed subject transform of the source. */
    private record Renaming(Subject source, Optional<SubjectMapper> mapper) {
        static Renaming of(SubjectTransform transform) {
            return new Renaming(new Subject(SubjectMapper.sourceOf(transform)), SubjectMapper.of(transform));
        }
    }

    /** {@code recorded} is the last copied sequence according to the log; 0 if nothing was copied. */
    SourceFetcher(
            LeaderScope scope,
            LeaderLog log,
            SourceReader origins,
            StreamSource source,
            boolean isMirror,
            long recorded,
            LongSupplier nowNanos) {
        this.scope = scope;
        this.log = log;
        origin = origins.open(scope.account(), scope.config(), source);
        this.source = source;
        this.isMirror = isMirror;
        this.recorded = recorded;
        next = recorded > 0 ? recorded + 1 : source.startSequence();
        subjects = source.subjects();
        renamings = source.transforms().stream().map(Renaming::of).toList();
        this.nowNanos = nowNanos;
    }

    void advance(long now) {
        if (isBusy || now < readAtNanos) {
            return;
        }
        isBusy = true;
        awaitsRoom = false;
        boolean isByTime = next == 0 && source.startTimeNanos() != 0;
        MessageSelector selector = new MessageSelector(
                isByTime ? MessageSelector.Kind.SINCE : MessageSelector.Kind.AWAITED,
                next,
                isByTime ? source.startTimeNanos() : newestMirroredNanos(),
                subjects,
                PAGE_MESSAGES,
                PAGE_BYTES,
                0,
                0);
        read(selector, this::arrived);
    }

    /** A response that arrives after this fetcher was closed is dropped. */
    private void read(MessageSelector selector, BiConsumer<SourceStreams.@Nullable Page, @Nullable Throwable> then) {
        origin.read(selector, (page, failure) -> {
            if (!isClosed) {
                then.accept(page, failure);
            }
        });
    }

    private void arrived(SourceStreams.@Nullable Page read, @Nullable Throwable failure) {
        long now = nowNanos.getAsLong();
        if (failure instanceof SourceStreams.SequencesReused) {
            report(String.valueOf(failure.getMessage()), now);
            forgetPosition();
            return;
        }
        if (read == null) {
            // The first failure in the same account isn't reported: the origin may be created a moment later.
            boolean isEarly = failures++ == 0 && source.external() == null;
            report(isEarly || failure == null ? "" : String.valueOf(failure.getMessage()), now);
            pause(now, RETRY_NANOS);
            return;
        }
        report(read.problem(), now);
        failures = 0;
        heardAtNanos = now - read.silentNanos();
        if (!isMirror && !read.origin().equals(originId) && isOther(read.origin())) {
            if (source.external() != null && read.createdAtNanos() == 0) {
                beginAnew(read, null);
            } else {
                read(FIRST_MESSAGE, this::beginAnew);
            }
            return;
        }
        Messages page = read.messages();
        lag = page.pending() + page.messages().size();
        if (page.messages().isEmpty()) {
            // Messages that don't match the filter aren't scanned again.
            next = Math.max(next, page.lastSequence() + 1);
            pause(now, 0);
            return;
        }
        long last = page.messages().get(page.messages().size() - 1).sequence();
        log.propose(isMirror ? placed(page.messages()) : taken(page.messages(), last), (reply, lost) -> {
            if (isClosed) {
                return;
            }
            long later = nowNanos.getAsLong();
            if (reply instanceof StreamReply.Done) {
                // The log skips a page that doesn't continue from its position, for example if an earlier page was
                // stored after all.
                lag = page.pending();
                recorded = isMirror ? last : copied(originId);
                next = Math.max(next, recorded + 1);
                pause(later, 0);
            } else if (reply instanceof StreamReply.Refused refused) {
                refused(refused.reason(), page);
                pause(later, RETRY_NANOS);
            } else {
                report("not stored: " + (lost == null ? reply : lost.getMessage()), later);
                pause(later, RETRY_NANOS);
            }
        });
    }

    /**
     * The messages that fit were stored. A stream that is full by its own limits works as configured, so that isn't
     * reported as an error.
     */
    private void refused(Rejected reason, Messages page) {
        recorded = isMirror ? lastStored() : copied(originId);
        if (recorded > 0) {
            next = Math.max(next, recorded + 1);
        }
        lag = page.pending()
                + page.messages().stream()
                        .filter(message -> message.sequence() > recorded)
                        .count();
        awaitsRoom = reason.error() == JetStreamApiError.STORE_FAILED;
        if (!awaitsRoom) {
            report("not stored: " + reason.description(), nowNanos.getAsLong());
        }
    }

    private void forgetPosition() {
        log.propose(taken(List.of(), 0), (reply, lost) -> {
            if (!isClosed) {
                recorded = copied(originId);
                next = recorded > 0 ? recorded + 1 : source.startSequence();
                pause(nowNanos.getAsLong(), reply instanceof StreamReply.Done ? 0 : RETRY_NANOS);
            }
        });
    }

    /** Sets the error that stream info shows, and logs it at most once a minute. Empty for none. */
    private void report(String problem, long now) {
        error = problem;
        if (!problem.isEmpty() && now >= logAtNanos) {
            logAtNanos = now + LOG_INTERVAL_NANOS;
            LOG.warn(
                    "{} can't copy its origin account={} stream={} origin={} cause={}",
                    isMirror ? "mirror" : "source",
                    scope.account(),
                    scope.config().name(),
                    source.name(),
                    problem);
        }
    }

    /**
     * An origin that is read through a consumer uses this timestamp to distinguish the mirrored messages from those
     * that a later stream with the same name holds under the same sequences.
     */
    private long newestMirroredNanos() {
        if (!isMirror || recorded == 0) {
            return 0;
        }
        try (View view = log.localView()) {
            return new StreamReader(view, scope.stream()).lastTimeNanos();
        }
    }

    private long lastStored() {
        try (View view = log.localView()) {
            return new StreamReader(view, scope.stream()).lastSequence();
        }
    }

    /** Called when messages were removed from this stream. */
    void madeRoom(long now) {
        if (awaitsRoom) {
            readAtNanos = Math.min(readAtNanos, now + ROOM_NANOS);
        }
    }

    /** Returns whether the origin's name now belongs to a different stream. If not, the id is remembered. */
    private boolean isOther(String newOriginId) {
        boolean isOther = !originId.isEmpty() || copied(newOriginId) != recorded;
        if (!isOther) {
            originId = newOriginId;
        }
        return isOther;
    }

    private long copied(String ofOrigin) {
        try (View view = log.localView()) {
            return SourcePositions.read(view, scope.stream(), source.key(), ofOrigin);
        }
    }

    /**
     * Starts on a different origin. Nothing of it has been copied, unless it is the former origin restored from a
     * backup, in which case it has messages older than itself.
     */
    private void beginAnew(SourceStreams.@Nullable Page first, @Nullable Throwable failure) {
        if (first == null) {
            pause(nowNanos.getAsLong(), RETRY_NANOS);
            return;
        }
        originId = first.origin();
        recorded = copied(originId);
        boolean isRestored =
                first.messages().messages().stream().anyMatch(message -> message.timeNanos() < first.createdAtNanos());
        if (recorded > 0) {
            next = recorded + 1;
        } else if (!isRestored) {
            next = source.startSequence();
        } else {
            read(
                    new MessageSelector(MessageSelector.Kind.SINCE, 0, first.createdAtNanos(), List.of(), 1, 0, 0, 0),
                    this::resumeBehindBackup);
            return;
        }
        pause(nowNanos.getAsLong(), 0);
    }

    /**
     * The backup may end before the position copied from the former stream; the sequences after its end belong to new
     * messages.
     */
    private void resumeBehindBackup(SourceStreams.@Nullable Page since, @Nullable Throwable failure) {
        if (since == null) {
            originId = UNSURE;
            pause(nowNanos.getAsLong(), RETRY_NANOS);
            return;
        }
        Messages page = since.messages();
        next = Math.min(
                next,
                page.messages().isEmpty()
                        ? page.lastSequence() + 1
                        : page.messages().get(0).sequence());
        pause(nowNanos.getAsLong(), 0);
    }

    private void pause(long now, long nanos) {
        origin.releasePage();
        isBusy = false;
        readAtNanos = now + nanos;
    }

    private StreamCommand placed(List<StoredMessage> messages) {
        MessageBlock.Builder builder = builder(messages, RECORD_BYTES);
        List<SequenceRange> places = new ArrayList<>();
        for (StoredMessage message : messages) {
            // The hash of a message from a tamper-evident stream covers all its headers.
            Bytes headers = ChainLink.of(message.headers()) != null
                    ? message.headers()
                    : HeaderBlock.without(message.headers(), SourceFetcher::isOfItsPublish);
            builder.add(Bytes.utf8(subject(message)), headers, message.payload())
                    .at(message.timeNanos());
            SequenceRange last = places.isEmpty() ? null : places.get(places.size() - 1);
            if (last != null && last.last() + 1 == message.sequence()) {
                places.set(places.size() - 1, new SequenceRange(last.first(), message.sequence()));
            } else {
                places.add(new SequenceRange(message.sequence(), message.sequence()));
            }
        }
        return new StreamCommand.AppendAtSequences(builder.build(), places, 0, true);
    }

    private StreamCommand taken(List<StoredMessage> messages, long last) {
        MessageBlock.Builder builder = builder(messages, RECORD_BYTES + SOURCE_HEADER_BYTES);
        for (StoredMessage message : messages) {
            Bytes headers = HeaderBlock.without(
                    message.headers(), name -> isOfItsPublish(name) || name.equals(SourceHeader.HEADER));
            builder.add(
                    Bytes.utf8(subject(message)),
                    HeaderBlock.with(
                            headers,
                            SourceHeader.HEADER,
                            SourceHeader.of(source, message.sequence(), message.subject(), originId)
                                    .toString()),
                    message.payload());
        }
        return new StreamCommand.AppendSourced(source.key(), recorded, builder.build(), last, originId, true);
    }

    private static MessageBlock.Builder builder(List<StoredMessage> messages, int extraBytesEach) {
        int bytes = 0;
        for (StoredMessage message : messages) {
            bytes += message.subject().length()
                    + message.headers().size()
                    + message.payload().size()
                    + extraBytesEach;
        }
        return new MessageBlock.Builder(bytes);
    }

    private static boolean isOfItsPublish(String header) {
        return header.startsWith("Nats-Expected-") || header.startsWith("Nats-Batch-");
    }

    /** The message's subject after the first matching transform. */
    private String subject(StoredMessage message) {
        for (Renaming renaming : renamings) {
            if (renaming.source().matches(message.subject())) {
                return renaming.mapper()
                        .map(mapper -> mapper.map(message.subject(), scope.random()::nextInt))
                        .orElse(message.subject());
            }
        }
        return message.subject();
    }

    void close() {
        isClosed = true;
        origin.close();
    }

    long nextDeadlineNanos() {
        return isBusy ? Long.MAX_VALUE : readAtNanos;
    }

    OriginStatus status() {
        long silentNanos = heardAtNanos == -1 ? -1 : nowNanos.getAsLong() - heardAtNanos;
        return new OriginStatus(source, isMirror, lag, silentNanos, recorded, error);
    }
}
