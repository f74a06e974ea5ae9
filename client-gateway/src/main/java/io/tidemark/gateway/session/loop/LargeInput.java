package io.tidemark.gateway.session.loop;

import io.tidemark.gateway.publish.LargeMessages;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.wire.NatsDecoder;
import io.tidemark.raft.LargeBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Pauses a connection at the start of a large message until the node has memory for it. The memory stays reserved until
 * the message's streams have answered. Owned by the connection's event loop.
 */
public final class LargeInput {
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A connection that sends less between two checks must not keep others waiting. */
    private static final int MIN_PROGRESS_BYTES = 512 << 10;

    private final LargeBudget budget;
    private final NatsDecoder decoder;
    private final ReadGate gate;
    private final GatewayLoop loop;
    private final Runnable onTooSlow;
    private final List<StreamTarget> streams = new ArrayList<>(0);
    private LargeBudget.@Nullable Reservation reserved;
    private boolean isPaused;

    public LargeInput(LargeBudget budget, NatsDecoder decoder, ReadGate gate, GatewayLoop loop, Runnable onTooSlow) {
        this.budget = budget;
        this.decoder = decoder;
        this.gate = gate;
        this.loop = loop;
        this.onTooSlow = onTooSlow;
    }

    /** Called when the decoder needs more input. */
    public void reserve() {
        if (reserved != null || decoder.awaitedBytes() <= LargeMessages.LARGE_BYTES) {
            return;
        }
        LargeBudget.Reservation room = budget.reserve(decoder.awaitedBytes());
        reserved = room;
        if (room.isGranted()) {
            receive(room);
        } else {
            isPaused = true;
            gate.hold();
            room.granted().thenRunAsync(() -> receive(room), loop::execute);
        }
    }

    private void receive(LargeBudget.Reservation room) {
        if (reserved == room) {
            resume();
            int before = decoder.receivedBytes();
            boolean wasReading = gate.isOpen();
            loop.schedule(() -> check(room, wasReading, before), CHECK_NANOS);
        }
    }

    private void check(LargeBudget.Reservation room, boolean wasReading, int bytesBefore) {
        boolean isSlow = wasReading && gate.isOpen() && decoder.receivedBytes() - bytesBefore < MIN_PROGRESS_BYTES;
        if (reserved == room && isSlow && budget.waitingBytes() > 0) {
            onTooSlow.run();
        } else {
            receive(room);
        }
    }

    private void resume() {
        if (isPaused) {
            isPaused = false;
            gate.open();
        }
    }

    /** Called for each message that goes to streams. Hot path. */
    public void published(List<StreamTarget> targets) {
        if (reserved != null) {
            streams.addAll(targets);
        }
    }

    /** Called after each operation, and when the connection closes. Hot path. */
    public void release() {
        LargeBudget.Reservation room = reserved;
        if (room != null) {
            reserved = null;
            resume();
            CompletableFuture.allOf(streams.stream()
                            .map(stream -> loop.answered(stream.number()))
                            .toArray(CompletableFuture[]::new))
                    .thenRun(room::close);
            streams.clear();
        }
    }
}
