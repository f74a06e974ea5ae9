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
 * How much the streams of this node hold, by storage, against the node's limits. A leader asks before it proposes an append,
 * so it must cost little: the sum is taken anew when what was offered since could have reached the limit, else now and then,
 * and only of the groups that have changed. Any thread.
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
    /** That part of {@link #used}; see {@link AccountQuota#claimDeadLetters}. */
    private final Map<Storage, Long> deadLetters = new EnumMap<>(Storage.class);

    private final Map<Storage, Long> offered = new EnumMap<>(Storage.class);
    private long summedAtNanos;
    private long saidAtNanos;
    private boolean hasSummed;
    private boolean hasSaid;

    /**
     * @param diskFull whether the disk has no room for messages, whatever the limits say
     * @param accounts asked where the node has room
     * @param groups those of this node, as of now whenever they are asked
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

    /** Proposes the command, where there is room for all messages that it brings along. */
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
        boolean areDeadLetters = command instanceof StreamCommand.Receive;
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
     * Proposes what publishers sent. In the place of messages without room comes an empty frame, as a number is never skipped;
     * of an account that is full, those that were stored before are still answered as such.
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

    /** A {@code Free} lets schedules publish, so it says how much room there is. Other commands stay as they are. */
    StreamCommand withRoom(HostedGroup group, int stream, StreamCommand command) {
        if (!(command instanceof StreamCommand.Free free)) {
            return command;
        }
        long room = Math.min(room(group, stream), accounts.roomForSchedules(stream));
        return room < AMPLE_BYTES ? new StreamCommand.Free(free.limit(), free.zones(), room) : free;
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

    /** What this node's replica of the stream holds; empty where nobody knows yet. */
    synchronized Optional<ReplicaUsage> held(HostedGroup group, int stream) {
        return Optional.ofNullable(group.held().get(stream));
    }

    private static @Nullable MessageBlock messages(StreamCommand command) {
        if (command instanceof StreamCommand.Place place) {
            return place.messages();
        }
        if (command instanceof StreamCommand.Receive receive) {
            return receive.messages();
        }
        // One without messages only says how far the source was copied.
        return command instanceof StreamCommand.Take take && take.messages().count() > 0 ? take.messages() : null;
    }

    /**
     * Whether the streams of this one's storage hold more than they may: what would go beyond the limit itself still goes in,
     * as in nats-server. Otherwise the bytes count as offered.
     */
    private synchronized boolean isExceeded(
            HostedGroup group, int stream, MessageBlock messages, boolean areDeadLetters) {
        if (diskFull.getAsBoolean()) {
            return true; // Streams in memory are on it, too.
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
