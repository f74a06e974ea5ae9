package io.tidemark.stream.state.append;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.ApiLevel;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.ChainHead;
import io.tidemark.stream.model.message.ChainLink;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.SourceHeader;
import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.state.append.Overlay.Touched;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.header.CounterSources;
import io.tidemark.stream.state.header.MessageTtl;
import io.tidemark.stream.state.header.PublishHeaders;
import java.math.BigInteger;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Computes the stored form of a published message: subject, headers, payload and TTL. One instance per command. */
final class StoredForm {
    private final StreamContent content;
    private final StreamConfig config;
    private final Position position;
    private final Reads reads;
    private final @Nullable SubjectMapper mapper;

    StoredForm(StreamContent content, Position position, Reads reads) {
        this.content = content;
        this.position = position;
        this.reads = reads;
        config = content.config;
        mapper = content.mapper();
    }

    /** A message whose stored form differs from the published form. */
    record Rewritten(Bytes subject, Bytes headers, Bytes payload) {}

    boolean isMapped() {
        return mapper != null;
    }

    /** The transformed subject. Random values depend only on the message's position in the log. */
    Bytes subject(MessageBlock.Walk walk) {
        if (mapper == null) {
            return walk.subjectBytes();
        }
        SplitMix random = new SplitMix(position.index() << 20 ^ walk.index());
        return Bytes.utf8(mapper.map(walk.subject(), random::nextInt));
    }

    /**
     * The message's TTL; 0 if only the stream's limits apply. The TTL is raised to the delete marker TTL, unless the
     * stream keeps one message per subject.
     */
    long ttlNanos(PublishHeaders headers) {
        if (headers.ttl == null || !config.permissions().allowMessageTtl()) {
            return 0;
        }
        long ttlNanos = MessageTtl.nanos(headers.ttl);
        boolean isRaised = ttlNanos > 0 && config.limits().maxMessagesPerSubject() != 1;
        return isRaised ? Math.max(ttlNanos, config.features().deleteMarkerTtlNanos()) : ttlNanos;
    }

    /**
     * The counter's value after the message's increment; null if the message is not an increment. For a sourced
     * message, the increment in {@code headers} is replaced with the amount added here.
     */
    @Nullable
    BigInteger counterAfter(MessageBlock.Walk walk, Touched subject, PublishHeaders headers) {
        if (headers.counter == null || !config.features().allowCounter()) {
            return null;
        }
        BigInteger before = Objects.requireNonNull(Counters.value(content, reads, subject));
        BigInteger increment = Objects.requireNonNull(Counters.increment(content, headers.counter));
        if (headers.streamSource != null && Counters.keepsSources(content)) {
            SourceHeader origin = SourceHeader.parse(headers.streamSource).orElseThrow();
            BigInteger sum = Objects.requireNonNull(Counters.sum(content, walk.payload()));
            increment = Counters.contribute(content, reads, subject, origin, sum, increment);
            headers.counter = increment.toString();
        }
        subject.counter = before.add(increment);
        return subject.counter;
    }

    /** Returns null if the message is stored unchanged. For counters, call {@link #counterAfter} first. */
    @Nullable
    Rewritten rewrite(MessageBlock.Walk walk, Touched subject, PublishHeaders headers, long ttlNanos) {
        if (headers == PublishHeaders.NONE && mapper == null && walk.headerSize() == 0) {
            return null;
        }
        Bytes came = walk.headers();
        Bytes stored = PublishHeaders.withoutStatus(came);
        Bytes payload = walk.payload();
        if (headers.batchId != null && headers.requiredLevel != null && content.appliesAtLeast(ApplyVersion.FORMAT_8)) {
            stored = HeaderBlock.remove(stored, ApiLevel.REQUIRED_HEADER);
        }
        if (headers.ttl != null && ttlNanos > 0 && ttlNanos != MessageTtl.nanos(headers.ttl)) {
            stored = HeaderBlock.replace(stored, "Nats-TTL", Long.toString(ttlNanos / 1_000_000_000L));
        }
        if (headers.schedule != null && HeaderBlock.value(stored, "Nats-Rollup") == null && headers.rollup != null) {
            stored = HeaderBlock.with(stored, "Nats-Rollup", headers.rollup);
        }
        if (headers.counter != null && config.features().allowCounter()) {
            payload = Counters.payload(Objects.requireNonNull(subject.counter));
            if (Counters.keepsSources(content)) {
                Bytes counted = headers.streamSource == null
                        ? stored
                        : HeaderBlock.replace(stored, "Nats-Incr", headers.counter);
                return new Rewritten(subject.subject, withSources(counted, subject.counterSources), payload);
            }
        }
        boolean isSame = stored.size() == came.size()
                && stored.equals(came)
                && payload.size() == walk.payloadSize()
                && subject.subject.equals(walk.subjectBytes());
        return isSame ? null : new Rewritten(subject.subject, stored, payload);
    }

    /**
     * Adds the hashes of a tamper-evident stream, as the last change, and advances its head.
     *
     * @param changed the result of {@link #rewrite}
     */
    Rewritten chained(
            ChainHead head, MessageBlock.Walk walk, @Nullable Rewritten changed, long sequence, long timeNanos) {
        Rewritten plain =
                changed != null ? changed : new Rewritten(walk.subjectBytes(), walk.headers(), walk.payload());
        ChainLink link = ChainLink.after(head.hash(), sequence, timeNanos, plain.subject, plain.headers, plain.payload);
        content.chainHead = new ChainHead(sequence, link.hash());
        return new Rewritten(plain.subject, link.headers(), plain.payload);
    }

    /** A restored message keeps its hashes, so that a changed backup doesn't become a valid stream. */
    void restored(ChainHead head, MessageBlock.Walk walk, long sequence) {
        ChainLink link = ChainLink.of(walk.headers());
        if (link != null && sequence > head.sequence()) {
            content.chainHead = new ChainHead(sequence, link.hash());
        }
    }

    /** Replaces the incoming message's counter sources header, which describes a different counter. */
    private static Bytes withSources(Bytes headers, String sources) {
        if (HeaderBlock.value(headers, CounterSources.HEADER) == null) {
            return sources.isEmpty() ? headers : HeaderBlock.with(headers, CounterSources.HEADER, sources);
        }
        return sources.isEmpty()
                ? HeaderBlock.without(headers, CounterSources.HEADER::equals)
                : HeaderBlock.replace(headers, CounterSources.HEADER, sources);
    }
}
