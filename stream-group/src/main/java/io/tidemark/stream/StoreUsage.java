package io.tidemark.stream;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamCommand.Frame;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.port.AccountQuota;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks how much this node's streams store, by storage type, and enforces the node's limits. A leader checks before it
 * proposes an append, so the check must be cheap: the total is recomputed when the bytes offered since the last time
 * could have reached the limit, otherwise periodically, and only changed groups are read again. Thread-safe.
 */
final class StoreUsage {
    private static final Logger LOG = LoggerFactory.getLogger(StoreUsage.class);
    private static final long SUM_NANOS = 1_000_000_000L;
    private static final long SAY_NANOS = 10_000_000_000L;

    /** More than schedules publish in one command. */
    private static final long AMPLE_BYTES = 8 << 20;

    private StoreLimits limits;
    private final BooleanSupplier diskFull;
    private final AccountQuota accounts;
    private final Collection<HostedGroup> groups;
    private final LongSupplier nowNanos;
    private final Map<Storage, Long> used = new EnumMap<>(Storage.class);
    /** The part of {@link #used} that is dead letters; see {@link AccountQuota#claimDeadLetters}. */
    private final Map<Storage, Long> deadLetters = new EnumMap<>(Storage.class);

    private final Map<Storage, Long> offered = new EnumMap<>(Storage.class);
    private long summedAtNanos;
    private long saidAtNanos;
    private boolean hasSummed;
    private boolean hasSaid;

    /**
     * @param diskFull whether the disk has no room for messages, regardless of the limits
     * @param accounts consulted only if the node has room
     * @param groups a live view of this node's groups
     */
    StoreUsage(
            StoreLimits limits,
            BooleanSupplier diskFull,
            AccountQuota accounts,
            Collection<HostedGroup> groups,
            LongSupplier nowNanos) {
        this.limits = limits;
        this.diskFull = diskFull;
        this.accounts = accounts;
        this.groups = groups;
        this.nowNanos = nowNanos;
    }

    /** Proposes the command if there is room for all the messages it carries. */
    <T> CompletableFuture<T> guard(
            HostedGroup group,
            int stream,
            StreamCommand command,
            Supplier<CompletableFuture<T>> propose,
            Function<Rejected, T> refused) {
        MessageBlock messages = messages(command);
        if (messages == null) {
            return propose.get();
        }
        boolean areDeadLetters = command instanceof StreamCommand.ReceiveDeadLetters;
        if (isExceeded(group, stream, messages, areDeadLetters)) {
            return CompletableFuture.completedFuture(
                    refused.apply(JetStreamApiError.INSUFFICIENT_RESOURCES.rejected()));
        }
        AccountQuota.Claim claim =
                areDeadLetters ? accounts.claimDeadLetters(stream, messages) : accounts.claim(stream, messages);
        if (claim == null) {
            return propose.get();
        }
        if (claim.count() < messages.count()) {
            claim.release();
            return CompletableFuture.completedFuture(
                    refused.apply(claim.refusal().rejected()));
        }
        return propose.get().whenComplete((done, failure) -> claim.release());
    }

    /**
     * Proposes a frame from publishers. If there is no room for its messages, an empty frame is proposed instead,
     * because frame numbers must have no gaps. If only the account is full, duplicates of stored messages are still
     * acknowledged as duplicates.
     */
    <T> CompletableFuture<T> guard(
            HostedGroup group, int stream, Frame frame, Function<Frame, CompletableFuture<T>> propose) {
        if (!(frame.operation() instanceof FrameOperation.Append append)) {
            return propose.apply(frame);
        }
        if (isExceeded(group, stream, append.block(), false)) {
            return propose.apply(
                    frame.with(new FrameOperation.Nothing(JetStreamApiError.INSUFFICIENT_RESOURCES.rejected())));
        }
        AccountQuota.Claim claim = accounts.claim(stream, append.block());
        if (claim != null && claim.refusal() == JetStreamApiError.NOT_ENABLED_FOR_ACCOUNT) {
            return propose.apply(
                    frame.with(new FrameOperation.Nothing(claim.refusal().rejected())));
        }
        return claim == null
                ? propose.apply(frame)
                : propose.apply(frame.with(append.upTo(claim.count())))
                        .whenComplete((done, failure) -> claim.release());
    }

    /**
     * Adds the available room to a {@code Free} command, which lets schedules publish. Other commands are returned
     * unchanged.
     */
    StreamCommand withRoom(HostedGroup group, int stream, StreamCommand command) {
        if (!(command instanceof StreamCommand.Maintain free)) {
            return command;
        }
        long room = Math.min(room(group, stream), accounts.roomForSchedules(stream));
        return room < AMPLE_BYTES ? new StreamCommand.Maintain(free.limit(), free.zones(), room) : free;
    }

    private synchronized long room(HostedGroup group, int stream) {
        Storage storage = group.storage(stream);
        return storage == null ? Long.MAX_VALUE : room(storage);
    }

    /** How many more bytes this node's streams may hold. */
    synchronized long room(Storage storage) {
        if (diskFull.getAsBoolean()) {
            return 0;
        }
        if (limits.bytes(storage) == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        long now = nowNanos.getAsLong();
        if (!hasSummed || now - summedAtNanos > SUM_NANOS) {
            sum(now);
        }
        return Math.max(0, limits.bytes(storage) - used.getOrDefault(storage, 0L));
    }

    /** The usage of this node's replica of the stream; empty if not known yet. */
    synchronized Optional<ReplicaUsage> held(HostedGroup group, int stream) {
        return Optional.ofNullable(group.held().get(stream));
    }

    private static @Nullable MessageBlock messages(StreamCommand command) {
        if (command instanceof StreamCommand.AppendAtSequences place) {
            return place.messages();
        }
        if (command instanceof StreamCommand.ReceiveDeadLetters receive) {
            return receive.messages();
        }
        // A {@code Take} without messages only records the position in the source.
        return command instanceof StreamCommand.AppendSourced take
                        && take.messages().count() > 0
                ? take.messages()
                : null;
    }

    /**
     * Whether the streams with this stream's storage type exceed the limit. The write that crosses the limit is still
     * accepted, as in nats-server. If the limit isn't exceeded, the bytes are counted as offered.
     */
    private synchronized boolean isExceeded(
            HostedGroup group, int stream, MessageBlock messages, boolean areDeadLetters) {
        if (diskFull.getAsBoolean()) {
            return true; // Memory streams are stored on disk too.
        }
        Storage storage = limits.equals(StoreLimits.UNLIMITED) ? null : group.storage(stream);
        if (storage == null || limits.bytes(storage) == Long.MAX_VALUE) {
            return false;
        }
        long limit = limits.bytes(storage);
        long now = nowNanos.getAsLong();
        long estimate = used.getOrDefault(storage, 0L) + offered.getOrDefault(storage, 0L);
        if (!hasSummed || estimate > limit || now - summedAtNanos > SUM_NANOS) {
            sum(now);
        }
        if (used.getOrDefault(storage, 0L) - (areDeadLetters ? deadLetters.getOrDefault(storage, 0L) : 0) > limit) {
            say(storage, now);
            return true;
        }
        offered.merge(storage, (long) messages.bytes().size(), Long::sum);
        return false;
    }

    private void sum(long now) {
        used.clear();
        offered.clear();
        deadLetters.clear();
        for (HostedGroup group : groups) {
            for (ReplicaUsage held : group.held().values()) {
                used.merge(held.storage(), held.bytes() + held.deadLetterBytes(), Long::sum);
                deadLetters.merge(held.storage(), held.deadLetterBytes(), Long::sum);
            }
        }
        hasSummed = true;
        summedAtNanos = now;
    }

    synchronized void limits(StoreLimits changed) {
        limits = changed;
    }

    private void say(Storage storage, long now) {
        if (!hasSaid || now - saidAtNanos > SAY_NANOS) {
            hasSaid = true;
            saidAtNanos = now;
            LOG.error(
                    "JetStream {} resource limits exceeded for server",
                    storage.name().toLowerCase(Locale.ROOT));
        }
    }
}
