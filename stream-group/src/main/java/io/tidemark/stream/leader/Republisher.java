package io.tidemark.stream.leader;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamEffect.MessagesArrived;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamFeatures.Republish;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.port.Outbox;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Republishes a stream's stored messages under mapped subjects, with headers that give their position in the stream.
 * Owned by the leader's thread.
 */
final class Republisher {
    private static final Logger LOG = LoggerFactory.getLogger(Republisher.class);

    /** How much is buffered until this node knows the stream's account. */
    private static final long MAX_WAITING_BYTES = 1 << 20;

    private final int stream;
    private final Outbox outbox;
    private final SplittableRandom random;
    private final List<MessagesArrived> waiting = new ArrayList<>();
    private long waitingBytes;
    private long lost;
    private @Nullable String account;
    private @Nullable Rule rule;

    private record Rule(StreamConfig config, Republish republish, SubjectMapper mapper) {}

    Republisher(int stream, Outbox outbox, SplittableRandom random) {
        this.stream = stream;
        this.outbox = outbox;
        this.random = random;
    }

    /** @param config the config in the stream's log; null if the log has none yet */
    void configured(@Nullable StreamConfig config) {
        Republish republish = config == null ? null : config.features().republish();
        rule = config == null || republish == null
                ? null
                : SubjectMapper.of(republish.transform())
                        .map(mapper -> new Rule(config, republish, mapper))
                        .orElse(null);
    }

    /** Sets the stream's account and republishes the messages that were buffered until now. */
    void belongsTo(String newAccount) {
        account = newAccount;
        waiting.forEach(this::republish);
        waiting.clear();
        tellOfLost();
    }

    void republish(MessagesArrived arrived) {
        if (account != null && rule != null) {
            publish(arrived, account, rule);
        } else if (account == null && waitingBytes < MAX_WAITING_BYTES) {
            waiting.add(arrived);
            waitingBytes += arrived.block().bytes().array().length;
        } else if (account == null) {
            lost += arrived.block().count();
        }
    }

    /** Called when this member is no longer the leader. */
    void stop() {
        waiting.forEach(arrived -> lost += arrived.block().count());
        waiting.clear();
        tellOfLost();
    }

    private void tellOfLost() {
        if (lost > 0) {
            LOG.warn(
                    "stored messages weren't republished: their account wasn't known here yet stream={} messages={}",
                    stream,
                    lost);
            lost = 0;
        }
    }

    private void publish(MessagesArrived arrived, String inAccount, Rule by) {
        StreamConfig config = by.config;
        Republish republish = by.republish;
        SubjectMapper mapper = by.mapper;
        MessageBlock.Walk message = arrived.block().walk();
        while (message.next()) {
            String subject = message.subject();
            String to = mapper.matches(subject) ? mapper.map(subject, random::nextInt) : "";
            // A mapping may lead back into the stream, which would loop forever.
            if (!to.isEmpty() && config.subjects().stream().noneMatch(own -> new Subject(own).matches(to))) {
                long timeNanos = message.timeNanos(arrived.timeNanos());
                Bytes headers = message.headers();
                headers = HeaderBlock.with(headers, "Nats-Stream", config.name());
                headers = HeaderBlock.with(headers, "Nats-Subject", subject);
                headers = HeaderBlock.with(
                        headers, "Nats-Sequence", Long.toString(arrived.firstSequence() + message.index()));
                headers = HeaderBlock.with(headers, "Nats-Time-Stamp", time(timeNanos));
                headers = HeaderBlock.with(
                        headers,
                        "Nats-Last-Sequence",
                        Long.toString(arrived.previous().get(message.index())));
                if (republish.headersOnly()) {
                    headers = HeaderBlock.with(headers, "Nats-Msg-Size", Integer.toString(message.payloadSize()));
                }
                outbox.publish(inAccount, to, headers, republish.headersOnly() ? Bytes.EMPTY : message.payload());
            }
        }
    }

    /** Formats the time as Go does, without trailing zeros in the fraction. */
    private static String time(long nanos) {
        Instant instant =
                Instant.ofEpochSecond(Math.floorDiv(nanos, 1_000_000_000L), Math.floorMod(nanos, 1_000_000_000L));
        String text = instant.toString();
        return text.contains(".") ? text.replaceAll("0+Z$", "Z") : text;
    }
}
