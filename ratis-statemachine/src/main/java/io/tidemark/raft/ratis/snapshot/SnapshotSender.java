package io.tidemark.raft.ratis.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.ratis.apply.GroupStateMachine;
import io.tidemark.raft.ratis.audit.RowDigest;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.raft.ratis.proto.AuditAnswers;
import io.tidemark.raft.ratis.proto.AuditQuestion;
import io.tidemark.raft.ratis.proto.RangeDigest;
import io.tidemark.raft.ratis.proto.RangeDigests;
import io.tidemark.raft.ratis.proto.RangeReply;
import io.tidemark.raft.ratis.proto.RangeRequest;
import io.tidemark.raft.ratis.proto.RangeRow;
import io.tidemark.raft.ratis.proto.RangeRows;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.StoreFormat;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves snapshots of groups to lagging members. Each transfer reads from one view that stays open for its whole
 * duration; the view of an idle transfer is closed after a timeout. Thread-safe.
 */
public final class SnapshotSender implements SnapshotTransport.Donor, AutoCloseable {
    private static final int PART_BYTES = 1 << 20;

    /** The approximate total size of the rows that one digest covers, if the rows are small. */
    private static final int DIGESTED_BYTES = 32 << 10;

    /** The most that is read for one response, which takes a few tenths of a second. */
    private static final long READ_BYTES = 32L << 20;

    private static final int DIGESTS_MAX = 10_000;
    private static final int OPEN_MAX = 8;
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** How long the log is retained after the last request, so that the receiver can install the snapshot. */
    private static final long LOG_KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

    /**
     * How long the log is retained after the transfer, so that the leader can learn of the install and continue from
     * there.
     */
    private static final long LOG_KEPT_AFTER_END_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A transfer that is in progress or finished recently. */
    private static final class Transfer {
        private final GroupId group;
        private final long index;
        private final View view;
        private volatile long askedAtNanos = System.nanoTime();
        private volatile long logKeptNanos = LOG_KEPT_NANOS;
        private boolean closed;

        Transfer(GroupId group, View view) {
            this.group = group;
            this.view = view;
            index = AppliedPosition.read(view).index();
        }

        synchronized void close() {
            if (!closed) {
                closed = true;
                view.close();
            }
        }

        synchronized boolean isClosed() {
            return closed;
        }
    }

    private final Function<GroupId, @Nullable View> views;
    private final Function<List<AuditQuestion>, AuditAnswers> audit;
    private final Function<Reads, Map<Integer, ReplicaExtent>> extents;
    private final List<Table> tables;
    private final Executor slow;
    private final Map<Long, Transfer> transfers = new ConcurrentHashMap<>();

    /**
     * @param views opens a view of a group on this node; returns null if the group is absent or its content can't be
     *     trusted
     * @param audit answers the audit requests, which aren't part of a transfer
     * @param extents reads the stream extents of a content
     */
    public SnapshotSender(
            Function<GroupId, @Nullable View> views,
            Function<List<AuditQuestion>, AuditAnswers> audit,
            Function<Reads, Map<Integer, ReplicaExtent>> extents,
            List<Table> tables,
            Executor slow) {
        this.audit = audit;
        this.views = views;
        this.extents = extents;
        this.tables = tables;
        this.slow = slow;
    }

    @Override
    public CompletableFuture<Bytes> answer(Bytes request) {
        try {
            return CompletableFuture.supplyAsync(() -> Bytes.wrap(reply(request).toByteArray()), slow);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(GroupStateMachine.stopped());
        }
    }

    private RangeReply reply(Bytes bytes) {
        RangeRequest request;
        try {
            request = RangeRequest.parseFrom(wrap(bytes));
        } catch (InvalidProtocolBufferException e) {
            return refused("not a request: " + e.getMessage());
        }
        if (request.getStep() == RangeRequest.Step.AUDIT) {
            return checked(RangeReply.newBuilder()
                    .setContent(audit.apply(request.getQuestionsList()).toByteString()));
        }
        try {
            return step(request);
        } catch (CorruptException e) {
            return refused("its content can't be read: " + e.getMessage());
        }
    }

    private RangeReply step(RangeRequest request) {
        Transfer transfer = transfers.get(request.getTransfer());
        if (transfer == null && request.getStep() == RangeRequest.Step.BEGIN) {
            return begin(request);
        }
        if (transfer == null) {
            return refused("the view was closed");
        }
        transfer.askedAtNanos = System.nanoTime();
        synchronized (transfer) {
            if (transfer.closed) {
                return refused("the view was closed");
            }
            return switch (request.getStep()) {
                case BEGIN -> begun(transfer);
                case DIGESTS -> part(transfer, request, this::digests);
                case ROWS -> part(transfer, request, SnapshotSender::rows);
                case END -> {
                    transfer.logKeptNanos = LOG_KEPT_AFTER_END_NANOS;
                    transfer.close();
                    yield RangeReply.getDefaultInstance();
                }
                case AUDIT, UNRECOGNIZED -> refused("unknown step " + request.getStepValue());
            };
        }
    }

    private synchronized RangeReply begin(RangeRequest request) {
        if (transfers.values().stream().filter(transfer -> !transfer.isClosed()).count() >= OPEN_MAX) {
            return refused("too many transfers");
        }
        GroupId group = GroupId.parse(request.getGroup());
        View view = views.apply(group);
        if (view == null) {
            return refused("not hosted");
        }
        boolean isTaken = false;
        try {
            Transfer transfer = new Transfer(group, view);
            if (transfer.index < request.getMinIndex()) {
                return refused("doesn't hold entries up to " + request.getMinIndex());
            }
            RangeReply begun = begun(transfer);
            transfers.put(request.getTransfer(), transfer);
            isTaken = true;
            return begun;
        } finally {
            if (!isTaken) {
                view.close();
            }
        }
    }

    private RangeReply begun(Transfer transfer) {
        return RangeReply.newBuilder()
                .setFormat(StoreFormat.CURRENT)
                .putAllTables(tables.stream().collect(Collectors.toMap(Table::name, Table::version)))
                .setIndex(transfer.index)
                .addAllEmptyStreams(extents.apply(transfer.view).entrySet().stream()
                        .filter(stream -> stream.getValue().lastSequence() == 0)
                        .map(Map.Entry::getKey)
                        .toList())
                .build();
    }

    private interface Reading {
        /** Reads until the cursor is exhausted or one response is full. */
        RangeReply.Builder read(Cursor rows, RangeRequest request);
    }

    private RangeReply part(Transfer transfer, RangeRequest request, Reading reading) {
        for (Table table : tables) {
            if (table.name().equals(request.getTable())) {
                Bytes to = request.getTo().isEmpty() ? null : bytes(request.getTo());
                try (Cursor rows = transfer.view.scan(table, bytes(request.getFrom()), to)) {
                    return checked(reading.read(rows, request));
                }
            }
        }
        return refused("no table is called " + request.getTable());
    }

    private static RangeReply.Builder rows(Cursor cursor, RangeRequest request) {
        RangeRows.Builder rows = RangeRows.newBuilder();
        long size = 0;
        while (size < PART_BYTES && cursor.next()) {
            rows.addRows(RangeRow.newBuilder().setKey(wrap(cursor.key())).setValue(wrap(cursor.value())));
            size += cursor.key().size() + cursor.value().size();
        }
        return RangeReply.newBuilder().setContent(rows.build().toByteString()).setLast(size < PART_BYTES);
    }

    private RangeReply.Builder digests(Cursor cursor, RangeRequest request) {
        RangeDigests.Builder digests = RangeDigests.newBuilder();
        RowDigest digest = new RowDigest();
        long read = 0;
        boolean isLast = false;
        while (!isLast && read < READ_BYTES && digests.getDigestsCount() < DIGESTS_MAX) {
            Bytes end = Bytes.EMPTY;
            while (!isLast && (digest.bytes() == 0 || !request.getEach() && digest.bytes() < DIGESTED_BYTES)) {
                isLast = !cursor.next();
                if (!isLast) {
                    digest.add(cursor);
                    end = cursor.key();
                }
            }
            read += digest.bytes();
            // The last digest also covers the empty span after its rows.
            ByteString to = isLast ? request.getTo() : wrap(behind(end));
            digests.addDigests(RangeDigest.newBuilder().setTo(to).setSum(digest.sum()));
        }
        return RangeReply.newBuilder()
                .setContent(digests.build().toByteString())
                .setLast(isLast);
    }

    /** The next possible key. */
    static Bytes behind(Bytes key) {
        return key.concat(Bytes.wrap(new byte[1]));
    }

    private static RangeReply refused(String reason) {
        return RangeReply.newBuilder().setRefused(reason).build();
    }

    private static RangeReply checked(RangeReply.Builder reply) {
        return reply.setChecksum(RowDigest.checksum(reply.getContent())).build();
    }

    static ByteString wrap(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array(), bytes.offset(), bytes.size());
    }

    static Bytes bytes(ByteString value) {
        return Bytes.wrap(value.toByteArray());
    }

    /**
     * The lowest index among the group's snapshots that other members are receiving, or {@link Long#MAX_VALUE} if there
     * are none. Those members continue from that index, so the log must not be purged up to it.
     */
    public long oldestSnapshotIndex(GroupId group) {
        long now = System.nanoTime();
        return transfers.values().stream()
                .filter(transfer ->
                        transfer.group.equals(group) && now - transfer.askedAtNanos <= transfer.logKeptNanos)
                .mapToLong(transfer -> transfer.index)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Closes idle transfers. Called periodically. */
    public void closeForgotten() {
        long now = System.nanoTime();
        transfers.values().removeIf(transfer -> {
            long sinceNanos = now - transfer.askedAtNanos;
            if (sinceNanos > KEPT_NANOS) {
                transfer.close();
            }
            return sinceNanos > transfer.logKeptNanos;
        });
    }

    @Override
    public void close() {
        transfers.values().forEach(Transfer::close);
        transfers.clear();
    }
}
