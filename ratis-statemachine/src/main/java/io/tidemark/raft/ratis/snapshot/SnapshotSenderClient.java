package io.tidemark.raft.ratis.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.RaftTables;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.audit.RowDigest;
import io.tidemark.raft.ratis.proto.RangeDigests;
import io.tidemark.raft.ratis.proto.RangeReply;
import io.tidemark.raft.ratis.proto.RangeRequest;
import io.tidemark.raft.ratis.proto.RangeRequest.Step;
import io.tidemark.raft.ratis.proto.RangeRow;
import io.tidemark.raft.ratis.proto.RangeRows;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.Table;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one snapshot transfer to one donor. An unanswered request is retried as long as the donor keeps
 * its view and is reachable. Used by one thread.
 */
public final class SnapshotSenderClient implements AutoCloseable {
    private static final long ANSWER_TIMEOUT_SECONDS = 20;

    /** Shorter than the time for which a donor keeps an idle view. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(45);

    private static final long REPEAT_AFTER_MAX_MILLIS = 1000;

    /**
     * The rows of one part of a table.
     *
     * @param next the key at which the remaining rows start; null if there are none
     */
    record Rows(List<RangeRow> rows, @Nullable Bytes next) {}

    /** @param isLast whether the digests reach the end of the requested span */
    record Digests(RangeDigests digests, boolean isLast) {}

    private final SnapshotTransport transfer;
    private final PeerId donor;
    private final BooleanSupplier isWanted;
    private final RangeRequest.Builder request;
    private long receivedBytes;

    /** The versions of the donor's tables, by name. */
    private Map<String, Integer> versions = Map.of();

    private List<Integer> emptyStreams = List.of();

    /** @param isWanted checked before each request; once it returns false, requests fail */
    public SnapshotSenderClient(SnapshotTransport transfer, PeerId donor, GroupId group, BooleanSupplier isWanted) {
        this.transfer = transfer;
        this.donor = donor;
        this.isWanted = isWanted;
        request = RangeRequest.newBuilder()
                .setGroup(group.toString())
                .setTransfer(ThreadLocalRandom.current().nextLong());
    }

    /** The total size of all responses. */
    public long receivedBytes() {
        return receivedBytes;
    }

    /**
     * Asks the donor to open its view.
     *
     * @param minIndex the snapshot must include the entries up to this index
     * @return the last index that the snapshot includes
     */
    public long begin(long minIndex) throws InterruptedException {
        RangeReply reply =
                ask(request.clone().setStep(Step.BEGIN).setMinIndex(minIndex).build());
        if (!reply.containsTables(RaftTables.GROUP_STATE.name())) {
            throw new IllegalStateException("the donor, of format " + reply.getFormat() + ", doesn't name its tables");
        }
        versions = reply.getTablesMap();
        emptyStreams = reply.getEmptyStreamsList();
        return reply.getIndex();
    }

    /** The numbers of the streams that have never stored a message on the donor. */
    public List<Integer> emptyStreams() {
        return emptyStreams;
    }

    /** Throws {@link NewerFormatException} unless the given tables can hold all of the donor's rows. */
    void checkFits(List<Table> tables) {
        versions.forEach((name, version) -> tables.stream()
                .filter(table -> table.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new NewerFormatException(
                        "the donor has a table " + name + " that this build doesn't know: start a newer build"))
                .checkReadable(version, "the donor"));
    }

    /** False if the donor's build predates the table. */
    boolean has(Table table) {
        return versions.containsKey(table.name());
    }

    /** @param each whether to request a separate digest for each row */
    Digests digests(Table table, Bytes from, @Nullable Bytes to, boolean each) throws InterruptedException {
        RangeReply reply = ask(part(Step.DIGESTS, table, from, to).setEach(each).build());
        try {
            return new Digests(RangeDigests.parseFrom(reply.getContent()), reply.getLast());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("an answer that isn't one", e);
        }
    }

    Rows rows(Table table, Bytes from, @Nullable Bytes to) throws InterruptedException {
        RangeReply reply = ask(part(Step.ROWS, table, from, to).build());
        try {
            List<RangeRow> rows = RangeRows.parseFrom(reply.getContent()).getRowsList();
            Bytes next = reply.getLast()
                    ? null
                    : SnapshotSender.behind(
                            SnapshotSender.bytes(rows.get(rows.size() - 1).getKey()));
            return new Rows(rows, next);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("an answer that isn't one", e);
        }
    }

    private RangeRequest.Builder part(Step step, Table table, Bytes from, @Nullable Bytes to) {
        return request.clone()
                .setStep(step)
                .setTable(table.name())
                .setFrom(SnapshotSender.wrap(from))
                .setTo(to == null ? ByteString.EMPTY : SnapshotSender.wrap(to));
    }

    private RangeReply ask(RangeRequest question) throws InterruptedException {
        long beganAtNanos = System.nanoTime();
        for (long pauseMillis = 1; ; pauseMillis = Math.min(2 * pauseMillis, REPEAT_AFTER_MAX_MILLIS)) {
            if (!isWanted.getAsBoolean()) {
                throw new UnavailableException(
                        UnavailableException.Reason.NOT_HOSTED, "the content isn't wanted any more");
            }
            try {
                return askOnce(question);
            } catch (ExecutionException | TimeoutException | InvalidProtocolBufferException e) {
                boolean isGone = !transfer.reachable().contains(donor);
                if (isGone || System.nanoTime() - beganAtNanos > TIMEOUT_NANOS) {
                    throw new UnavailableException(UnavailableException.Reason.UNREACHABLE, "no answer: " + e);
                }
                TimeUnit.MILLISECONDS.sleep(pauseMillis);
            }
        }
    }

    private RangeReply askOnce(RangeRequest question)
            throws InterruptedException, ExecutionException, TimeoutException, InvalidProtocolBufferException {
        Bytes answer =
                transfer.ask(donor, Bytes.wrap(question.toByteArray())).get(ANSWER_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        receivedBytes += answer.size();
        RangeReply reply = RangeReply.parseFrom(SnapshotSender.wrap(answer));
        if (!reply.getRefused().isEmpty()) {
            throw new UnavailableException(UnavailableException.Reason.NOT_HOSTED, reply.getRefused());
        }
        if (!reply.getContent().isEmpty() && RowDigest.checksum(reply.getContent()) != reply.getChecksum()) {
            throw new InvalidProtocolBufferException("a part came with another checksum");
        }
        return reply;
    }

    /** Tells the donor that the transfer is over, without waiting for a response. */
    @Override
    public void close() {
        CompletableFuture<Bytes> unused = transfer.ask(
                donor, Bytes.wrap(request.clone().setStep(Step.END).build().toByteArray()));
    }
}
