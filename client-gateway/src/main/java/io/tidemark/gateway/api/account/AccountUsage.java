package io.tidemark.gateway.api.account;

import io.tidemark.gateway.api.request.JetStreamAccounts;
import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Streams;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.stream.ReplicaUsage;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.port.AccountQuota;
import io.tidemark.stream.state.table.Limits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the cluster-wide storage usage of accounts that have a storage limit, and enforces that limit. A stream's size
 * is read from the local replica if there is one. Otherwise the other nodes are polled about once a second, while the
 * account's streams receive publishes.
 */
public final class AccountUsage implements AccountQuota {
    private static final int DEAD_LETTERS_BIT = 1 << 30;
    private static final long FRESH_NANOS = 1_000_000_000L;
    /**
     * Summing thousands of streams takes milliseconds. This ratio limits a full account to a tenth of a thread's time.
     */
    private static final int REST_PER_SUM = 9;

    private final JetStreamAccounts accounts;
    private final Supplier<MetaImage> image;
    private final IntFunction<Optional<ReplicaUsage>> heldHere;
    private final Function<Bytes, CompletableFuture<List<Bytes>>> others;
    private final LongSupplier nowNanos;
    /** By account: the usage of each set of streams that share a limit. */
    private final Map<String, Map<Kind, Use>> uses = new ConcurrentHashMap<>();

    private Streams known = Streams.NONE;

    private record Kind(Storage storage, int tier) {}

    /**
     * @param heldHere returns the usage of this node's replica of a stream
     * @param others asks the other nodes and returns the results of their {@link #answer}
     */
    public AccountUsage(
            JetStreamAccounts accounts,
            Supplier<MetaImage> image,
            IntFunction<Optional<ReplicaUsage>> heldHere,
            Function<Bytes, CompletableFuture<List<Bytes>>> others,
            LongSupplier nowNanos) {
        this.accounts = accounts;
        this.image = image;
        this.heldHere = heldHere;
        this.others = others;
        this.nowNanos = nowNanos;
    }

    @Override
    public @Nullable Claim claim(int stream, MessageBlock messages) {
        return claim(stream, messages, false);
    }

    @Override
    public @Nullable Claim claimDeadLetters(int stream, MessageBlock messages) {
        return claim(stream, messages, true);
    }

    private @Nullable Claim claim(int stream, MessageBlock messages, boolean areDeadLetters) {
        StreamAssignment assignment = image.get().streams().get(stream);
        if (assignment == null) {
            return null;
        }
        AccountLimits all = accounts.limits(assignment.account());
        if (all == null) {
            // The node that authenticated the publisher knows the account. A resolver outage on this node must not stop
            // the account's streams.
            return accounts.isKnown(assignment.account())
                    ? new Claimed(0, 0, null, JetStreamApiError.NOT_ENABLED_FOR_ACCOUNT)
                    : null;
        }
        StreamConfig config = assignment.config();
        AccountLimits limits = all.of(config.replicas());
        if (limits == null) {
            return new Claimed(0, 0, null); // the account has no tier for this stream, so it gets no storage
        }
        return limits.caps().bytes(config.storage()) < 0
                ? null
                : use(assignment.account(), config.storage(), limits)
                        .claim(limits, limits.weight(config.replicas()), messages, areDeadLetters);
    }

    @Override
    public long roomForSchedules(int stream) {
        StreamAssignment assignment = image.get().streams().get(stream);
        return assignment == null || !assignment.config().features().allowSchedules()
                ? Long.MAX_VALUE
                : room(assignment.account(), assignment.config());
    }

    /**
     * The number of additional bytes that a stream with this config may store; {@link Long#MAX_VALUE} for unlimited.
     */
    public long room(String account, StreamConfig config) {
        AccountLimits all = accounts.limits(account);
        AccountLimits limits = all == null ? null : all.of(config.replicas());
        if (limits == null) {
            return 0;
        }
        return limits.caps().bytes(config.storage()) < 0
                ? Long.MAX_VALUE
                : use(account, config.storage(), limits).room(limits) / limits.weight(config.replicas());
    }

    private Use use(String account, Storage storage, AccountLimits limits) {
        return uses.computeIfAbsent(account, none -> new ConcurrentHashMap<>())
                .computeIfAbsent(new Kind(storage, limits.tier()), none -> new Use(account, storage));
    }

    /** Drops the entries of accounts whose last stream was deleted. Called on a single thread. */
    public void update(MetaImage next) {
        for (int number : next.streams().since(known)) {
            StreamAssignment before = known.get(number);
            if (before != null && next.streams(before.account()).isEmpty()) {
                uses.remove(before.account());
            }
        }
        known = next.streams();
    }

    /**
     * Answers another node's query with the usage of the account's local replicas: each stream's number and bytes, and
     * the same for its {@link #deadLettersOf dead letters}.
     */
    public Bytes answer(Bytes account) {
        BytesWriter answer = new BytesWriter(64);
        for (StreamAssignment stream : image.get().streams(account.utf8())) {
            heldHere.apply(stream.number())
                    .ifPresent(held -> answer.varint(stream.number())
                            .varint(held.bytes())
                            .varint(deadLettersOf(stream.number()))
                            .varint(held.deadLetterBytes()));
        }
        return answer.toBytes();
    }

    /** A number that no stream has, so that nodes running format 6 ignore the entry. */
    private static int deadLettersOf(int stream) {
        return stream | DEAD_LETTERS_BIT;
    }

    /** The bytes stored, and about to be stored, in an account's streams of one storage type and tier. */
    private final class Use {
        private final String account;
        private final Storage storage;
        private Map<Integer, Long> heldElsewhere = Map.of();
        private boolean isAsking;
        private boolean hasAsked;
        private long askedAtNanos;
        private boolean hasSummed;
        private long summedAtNanos;
        private long sumTookNanos;
        private double held;

        /** The part of {@link #held} that is dead letters. */
        private double deadLetters;
        /** Bytes whose claims were released since the last sum. */
        private long stored;
        /** Bytes claimed and not yet released. */
        private long claimed;

        Use(String account, Storage storage) {
            this.account = account;
            this.storage = storage;
        }

        synchronized long room(AccountLimits limits) {
            refresh(limits, Double.MAX_VALUE);
            return (long) Math.max(0, limits.caps().bytes(storage) - taken());
        }

        /** Recomputes the sum if it is stale or leaves no room for the wanted bytes. */
        private void refresh(AccountLimits limits, double wanted) {
            long now = nowNanos.getAsLong();
            if (!hasAsked || now - askedAtNanos > FRESH_NANOS) {
                ask(now);
            }
            long age = now - summedAtNanos;
            boolean isFull = taken() + wanted > limits.caps().bytes(storage);
            if (!hasSummed || age > FRESH_NANOS || (isFull && age >= REST_PER_SUM * sumTookNanos)) {
                sum(limits, now);
            }
        }

        synchronized Claim claim(AccountLimits limits, int weight, MessageBlock messages, boolean areDeadLetters) {
            long bytes = bytes(messages, messages.count());
            refresh(limits, (double) bytes * weight);
            double room = limits.caps().bytes(storage) - taken() + (areDeadLetters ? deadLetters : 0);
            int count = (double) bytes * weight <= room ? messages.count() : fitting(messages, weight, room);
            long own = (count == messages.count() ? bytes : bytes(messages, count)) * weight;
            claimed += own;
            return new Claimed(count, own, this);
        }

        private double taken() {
            return held + stored + claimed;
        }

        private int fitting(MessageBlock messages, int weight, double room) {
            MessageBlock.Walk walk = messages.walk();
            double left = room;
            while (walk.next()) {
                left -= (double) size(walk) * weight;
                if (left < 0) {
                    return walk.index();
                }
            }
            return messages.count();
        }

        private long bytes(MessageBlock messages, int count) {
            MessageBlock.Walk walk = messages.walk();
            long bytes = 0;
            while (walk.next() && walk.index() < count) {
                bytes += size(walk);
            }
            return bytes;
        }

        private long size(MessageBlock.Walk walk) {
            return Limits.messageBytes(storage, walk.subjectSize(), walk.headerSize(), walk.payloadSize());
        }

        private void sum(AccountLimits limits, long now) {
            held = 0;
            deadLetters = 0;
            for (StreamAssignment stream : image.get().streams(account)) {
                int weight = stream.config().storage() == storage
                        ? limits.weight(stream.config().replicas())
                        : 0;
                if (weight > 0) {
                    ReplicaUsage known = heldHere.apply(stream.number())
                            .orElseGet(() -> new ReplicaUsage(
                                    storage,
                                    heldElsewhere.getOrDefault(stream.number(), 0L),
                                    heldElsewhere.getOrDefault(deadLettersOf(stream.number()), 0L)));
                    held += (double) (known.bytes() + known.deadLetterBytes()) * weight;
                    deadLetters += (double) known.deadLetterBytes() * weight;
                }
            }
            stored = 0;
            hasSummed = true;
            summedAtNanos = nowNanos.getAsLong();
            sumTookNanos = summedAtNanos - now;
        }

        private void ask(long now) {
            hasAsked = true;
            askedAtNanos = now;
            if (!isAsking && hasStreamsElsewhere()) {
                isAsking = true;
                others.apply(Bytes.utf8(account)).whenComplete((answers, failure) -> heard(answers));
            }
        }

        private boolean hasStreamsElsewhere() {
            return image.get().streams(account).stream()
                    .anyMatch(stream -> heldHere.apply(stream.number()).isEmpty());
        }

        private synchronized void heard(@Nullable List<Bytes> answers) {
            isAsking = false;
            if (answers != null) {
                Map<Integer, Long> heard = new HashMap<>();
                for (Bytes answer : answers) {
                    BytesReader reader = new BytesReader(answer);
                    while (reader.remaining() > 0) {
                        heard.merge((int) reader.varint(), reader.varint(), Math::max);
                    }
                }
                // Keep the last known usage for a node that didn't respond in time.
                Streams present = image.get().streams();
                heldElsewhere.forEach((stream, bytes) -> {
                    if (present.containsKey(stream & ~DEAD_LETTERS_BIT)) {
                        heard.putIfAbsent(stream, bytes);
                    }
                });
                heldElsewhere = heard;
                hasSummed = false;
            }
        }

        private synchronized void released(long bytes) {
            claimed -= bytes;
            stored += bytes;
        }
    }

    private record Claimed(int count, long bytes, @Nullable Use use, JetStreamApiError refusal) implements Claim {
        Claimed(int count, long bytes, @Nullable Use use) {
            this(count, bytes, use, JetStreamApiError.ACCOUNT_RESOURCES_EXCEEDED);
        }

        @Override
        public void release() {
            if (use != null) {
                use.released(bytes);
            }
        }
    }
}
