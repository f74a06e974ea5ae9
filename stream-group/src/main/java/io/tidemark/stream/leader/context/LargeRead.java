package io.tidemark.stream.leader.context;

import io.tidemark.raft.LargeBudget;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.port.Outbox;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.StreamTables;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The memory for one read's large messages, until the response is handed over. Without room the read is refused, and
 * its caller retries: a queue would serve reads that their callers have given up. Used by one thread at a time.
 */
public final class LargeRead {
    private final LargeBudget budget;
    private final Outbox outbox;
    private volatile LargeBudget.@Nullable Reservation reserved;

    public LargeRead(LargeBudget budget, Outbox outbox) {
        this.budget = budget;
        this.outbox = outbox;
    }

    /** While memory is short, the result refuses to load a large message, so that a retry costs little. */
    public Reads guarded(Reads reads) {
        return budget.isUnused() && outbox.hasRoomForLarge() ? reads : new Guarded(reads);
    }

    /** Returns the response, or throws {@link UnavailableException} if there is no room for it. */
    public StreamResponse admit(StreamResponse.Messages response) {
        long bytes = response.largeBytes();
        if (bytes > 0) {
            LargeBudget.Reservation room = budget.reserve(bytes);
            if (!room.isGranted() || !outbox.hasRoomForLarge()) {
                room.close();
                throw noRoom();
            }
            reserved = room;
        }
        return response;
    }

    /** The result's callbacks copy the response to a client or a route. The memory is released after them. */
    public CompletableFuture<StreamResponse> releasedAfter(CompletableFuture<StreamResponse> response) {
        CompletableFuture<StreamResponse> handed = new CompletableFuture<>();
        response.whenComplete((found, failure) -> {
            if (failure == null) {
                handed.complete(found);
            } else {
                handed.completeExceptionally(failure);
            }
            LargeBudget.Reservation room = reserved;
            if (room != null) {
                room.close();
            }
        });
        return handed;
    }

    private static UnavailableException noRoom() {
        return new UnavailableException(
                UnavailableException.Reason.OVERLOADED, "too many large messages are being read");
    }

    private final class Guarded implements Reads {
        private final Reads reads;

        private Guarded(Reads reads) {
            this.reads = reads;
        }

        @Override
        public @Nullable Bytes get(Table table, Bytes key) {
            Bytes row = table.equals(StreamTables.BLOCKS) ? reads.get(StreamTables.BLOCK_INFO, key) : null;
            if (row != null) {
                BlockInfo block = BlockInfo.decode(0, row);
                boolean isLarge = block.liveBytes() > (long) block.live() * LargeBudget.LARGE_BYTES;
                if (isLarge && !(budget.hasRoom(block.liveBytes()) && outbox.hasRoomForLarge())) {
                    throw noRoom();
                }
            }
            return reads.get(table, key);
        }

        @Override
        public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
            return reads.scan(table, from, to);
        }

        @Override
        public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
            return reads.scanBackward(table, from, to);
        }
    }
}
