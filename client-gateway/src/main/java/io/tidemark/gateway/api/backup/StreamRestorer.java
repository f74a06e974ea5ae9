package io.tidemark.gateway.api.backup;

import io.tidemark.gateway.api.account.AccountReservations;
import io.tidemark.gateway.api.account.DeadLetterPermissions;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.ClientDescription;
import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.gateway.backup.ArchivedConsumer;
import io.tidemark.gateway.backup.ArchivedMessage;
import io.tidemark.gateway.backup.BackupContents;
import io.tidemark.gateway.backup.BackupReader;
import io.tidemark.gateway.backup.RestoreMemory;
import io.tidemark.gateway.json.api.BackupJson;
import io.tidemark.gateway.json.api.BackupJson.RestoreRequest;
import io.tidemark.gateway.json.api.BackupJson.RestoredConsumer;
import io.tidemark.gateway.publish.LargeMessages;
import io.tidemark.meta.MetaClient;
import io.tidemark.meta.command.MetaCommand.PutConsumer;
import io.tidemark.meta.command.MetaCommand.PutConsumer.Action;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfigRules;
import io.tidemark.stream.model.config.RequestLimits;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.SourceHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/**
 * Creates a stream from a backup. The whole backup is validated first, so a corrupt one changes nothing. While the
 * stream is being filled it has a placeholder subject that no client publishes to; it gets its real subjects at the
 * end, and is deleted if filling fails. Every step refers to the stream by id or number, because its name may belong to
 * another stream by then.
 */
public final class StreamRestorer {
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final int ATTEMPTS = 12;
    private static final int BATCH_BYTES = 256 << 10;
    private static final int BATCH_MESSAGES = 5_000;

    private final ApiServices services;
    private final String account;
    private final ClientDescription client;
    private final AccountLimits limits;
    private final RestoreRequest request;
    private final StreamConfig config;
    private final StreamConfig hidden;
    /** The position reached in each source, by the source's key. */
    private final Map<String, StreamCommand.AppendSourced> positions = new TreeMap<>();

    /** An expected API error, with its own error code. */
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;
        private final transient Rejected reason;

        RefusedException(Rejected reason) {
            super(reason.description());
            this.reason = reason;
        }

        Rejected reason() {
            return reason;
        }
    }

    /**
     * {@code config} is the final, completed config; {@code hidden} is the one used while the stream is being filled.
     */
    public StreamRestorer(
            ApiServices services,
            String account,
            ClientDescription client,
            AccountLimits limits,
            RestoreRequest request,
            StreamConfig config,
            StreamConfig hidden) {
        this.services = services;
        this.account = account;
        this.client = client;
        this.limits = limits;
        this.request = request;
        this.config = config;
        this.hidden = hidden;
    }

    StreamConfig config() {
        return config;
    }

    /** Blocks until the stream is fully restored. */
    void restore(Path file, RestoreMemory memory) throws IOException {
        try (BackupReader reader = BackupReader.open(file, config.name(), request.firstSequence(), memory)) {
            restore(reader);
        }
    }

    private void restore(BackupReader reader) throws IOException {
        BackupContents contents = reader.check();
        long lastSequence = Math.max(contents.lastSequence(), lastSequence(contents.state()));
        Optional<Rejected> tooLarge = RequestLimits.checkSequence("last_seq", lastSequence);
        if (tooLarge.isPresent()) {
            throw new RefusedException(tooLarge.get());
        }
        List<RestoredConsumer> consumers = new ArrayList<>();
        for (ArchivedConsumer consumer : contents.consumers()) {
            consumers.add(accepted(BackupJson.readConsumer(consumer.definition())));
        }
        MetaReply.Put created =
                put(services.meta().createStream(account, hidden, maxStreams()).join());
        int stream = created.stream();
        StreamId id = services.meta().image().stream(stream)
                .orElseThrow(() -> new RefusedException(JetStreamApiError.STREAM_NOT_FOUND.rejected()))
                .id();
        boolean mayBeOpen = false;
        try {
            awaitConfig(stream, created.revision());
            for (int i = 0; i < consumers.size(); i++) {
                restore(id, stream, contents.consumers().get(i).name(), consumers.get(i), lastSequence);
            }
            fill(stream, reader, lastSequence);
            for (StreamCommand.AppendSourced position : positions.values()) {
                propose(stream, position);
            }
            // An update that gets no response may still commit, and publishers get acks from then on.
            mayBeOpen = true;
            MetaReply opened = services.meta().updateStream(id, config).join();
            mayBeOpen = opened instanceof MetaReply.Put;
            put(opened);
        } finally {
            if (!mayBeOpen) {
                deleteUnfinished(id);
            }
        }
    }

    /**
     * Keeps the stream if an operator has given it subjects in the meantime, since it may hold acknowledged messages.
     */
    private void deleteUnfinished(StreamId id) {
        MetaClient meta = services.meta();
        meta.caughtUp().join();
        if (meta.image().stream(id)
                .filter(found -> found.config().isBeingRestored())
                .isPresent()) {
            meta.deleteStream(id).join();
        }
    }

    private int maxStreams() {
        return AccountReservations.maxStreams(limits, services.meta().image().streams(account));
    }

    private long lastSequence(Bytes state) throws RefusedException {
        return state.isEmpty() ? request.lastSequence() : accepted(BackupJson.readLastSequence(state));
    }

    /** The stream's log accepts messages only after its config. */
    private void awaitConfig(int stream, long revision) {
        services.streams()
                .ask(new StreamRequest.DescribeStream(stream, revision, false, null, 0), DEADLINE)
                .join();
    }

    /**
     * Restores a consumer. Runs before the messages are added, so that none is delivered from the consumer's initial
     * position and none is removed for lack of interest.
     */
    private void restore(StreamId id, int stream, String name, RestoredConsumer consumer, long lastSequence)
            throws IOException {
        ConsumerConfig complete =
                accepted(ConsumerConfigRules.complete(consumer.config().named(name), config, limits.server(), name));
        Optional<Rejected> forbidden =
                DeadLetterPermissions.check(services.meta().image(), account, client, complete, null);
        if (forbidden.isPresent()) {
            throw new RefusedException(forbidden.get());
        }
        MetaReply.Put put = put(services.meta()
                .putConsumer(id, complete, Action.CREATE, limits.maxConsumers(), PutConsumer.ANY)
                .join());
        services.streams()
                .ask(new StreamRequest.DescribeConsumers(stream, put.revision(), List.of(name)), DEADLINE)
                .join();
        propose(
                stream,
                new StreamCommand.ResetConsumer(
                        put.consumerId(),
                        BackupJson.floorWithin(lastSequence, complete, consumer.floorStream()) + 1,
                        consumer.floorConsumer()));
    }

    private void fill(int stream, BackupReader reader, long lastSequence) throws IOException {
        Batch batch = new Batch();
        reader.messages(message -> {
            if (message.subject().utf8().chars().anyMatch(each -> " \t\r\n".indexOf(each) >= 0)) {
                throw new IOException("the subject of message " + message.sequence() + " holds a blank or a line end");
            }
            batch.add(message);
            note(message.headers());
            if (batch.isFull()) {
                propose(stream, batch.take(0));
            }
        });
        propose(stream, batch.take(lastSequence));
    }

    /**
     * Records the source position in a message's headers. Each source then resumes after the messages already restored,
     * wherever its stream is now.
     */
    private void note(Bytes headers) {
        String header = config.origins().sources().isEmpty() ? null : HeaderBlock.value(headers, SourceHeader.HEADER);
        SourceHeader mark = header == null ? null : SourceHeader.parse(header).orElse(null);
        if (mark == null) {
            return;
        }
        for (StreamSource source : config.origins().sources()) {
            if (mark.isOf(source)) {
                positions.put(
                        source.key(),
                        new StreamCommand.AppendSourced(
                                source.key(), 0, new MessageBlock.Builder(0).build(), mark.sequence(), ""));
            }
        }
    }

    /** Retries a command that may have been lost. The commands are idempotent. */
    private void propose(int stream, StreamCommand command) throws IOException {
        StreamEntry entry = new StreamEntry(stream, command);
        Duration deadline = entry.isLarge() ? DEADLINE.plus(LargeMessages.extraTime(entry.messageBytes())) : DEADLINE;
        for (int attempt = 1; ; attempt++) {
            try {
                StreamResponse response = services.streams()
                        .ask(new StreamRequest.Propose(stream, command), deadline)
                        .join();
                if (response instanceof StreamResponse.Refused refused) {
                    throw new RefusedException(refused.reason());
                }
                StreamReply reply = ((StreamResponse.Replied) response).reply();
                if (reply instanceof StreamReply.Refused refused) {
                    throw new RefusedException(refused.reason());
                }
                if (!(reply instanceof StreamReply.Done)) {
                    throw new IOException("the stream answered with " + reply);
                }
                return;
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof UnavailableException) || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static MetaReply.Put put(MetaReply reply) throws RefusedException {
        if (reply instanceof MetaReply.Put put) {
            return put;
        }
        throw new RefusedException(((MetaReply.Refused) reply).reason());
    }

    private static <T> T accepted(Checked<T> checked) throws RefusedException {
        if (checked instanceof Checked.Accepted<T> accepted) {
            return accepted.config();
        }
        throw new RefusedException(((Checked.Refused<T>) checked).reason());
    }

    /** A batch of messages to be stored in the stream. */
    private static final class Batch {
        private MessageBlock.Builder builder = new MessageBlock.Builder(BATCH_BYTES);
        private List<SequenceRange> places = new ArrayList<>();

        void add(ArchivedMessage message) {
            builder.add(message.subject(), message.headers(), message.payload()).at(message.timeNanos());
            SequenceRange last = places.isEmpty() ? null : places.get(places.size() - 1);
            if (last != null && last.last() + 1 == message.sequence()) {
                places.set(places.size() - 1, new SequenceRange(last.first(), message.sequence()));
            } else {
                places.add(new SequenceRange(message.sequence(), message.sequence()));
            }
        }

        boolean isFull() {
            return builder.size() >= BATCH_BYTES || builder.count() >= BATCH_MESSAGES;
        }

        StreamCommand.AppendAtSequences take(long lastSequence) {
            StreamCommand.AppendAtSequences command =
                    new StreamCommand.AppendAtSequences(builder.build(), places, lastSequence);
            builder = new MessageBlock.Builder(BATCH_BYTES);
            places = new ArrayList<>();
            return command;
        }
    }
}
