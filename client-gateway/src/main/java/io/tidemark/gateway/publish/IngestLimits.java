package io.tidemark.gateway.publish;

import io.tidemark.stream.StreamClient;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.message.MessageBlock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Rejects publishes to a stream with status 429 while this node has too much in flight to it. The frame is still sent,
 * but empty, because its number must not be skipped. Any thread.
 */
public final class IngestLimits implements StreamClient {
    private final StreamClient streams;
    private final Load max;
    private final Map<Integer, Load> inFlight = new HashMap<>();

    private record Load(long messages, long bytes) {
        private static final Load NONE = new Load(0, 0);

        private Load plus(MessageBlock block, long times) {
            return new Load(
                    messages + times * block.count(),
                    bytes + times * block.bytes().size());
        }
    }

    private IngestLimits(StreamClient streams, Load max) {
        this.streams = streams;
        this.max = max;
    }

    /** Wraps the client with these per-stream limits. A limit of zero or less means unlimited. */
    public static StreamClient around(StreamClient streams, long maxMessages, long maxBytes) {
        Load max = new Load(maxMessages > 0 ? maxMessages : Long.MAX_VALUE, maxBytes > 0 ? maxBytes : Long.MAX_VALUE);
        return maxMessages > 0 || maxBytes > 0 ? new IngestLimits(streams, max) : streams;
    }

    @Override
    public CompletableFuture<StreamResponse> ask(StreamRequest request, Duration deadline) {
        if (request instanceof StreamRequest.Submit submit
                && submit.frame().operation() instanceof FrameOperation.Append append) {
            if (claim(submit.stream(), append.block())) {
                return streams.ask(request, deadline)
                        .whenComplete((response, failure) -> release(submit.stream(), append.block()));
            }
            FrameOperation refusal = new FrameOperation.Nothing(JetStreamApiError.TOO_MANY_REQUESTS.rejected());
            return streams.ask(
                    new StreamRequest.Submit(submit.stream(), submit.frame().with(refusal)), deadline);
        }
        return streams.ask(request, deadline);
    }

    private synchronized boolean claim(int stream, MessageBlock block) {
        Load load = inFlight.getOrDefault(stream, Load.NONE);
        boolean hasRoom = load.messages < max.messages && load.bytes < max.bytes;
        if (hasRoom) {
            inFlight.put(stream, load.plus(block, 1));
        }
        return hasRoom;
    }

    private synchronized void release(int stream, MessageBlock block) {
        inFlight.computeIfPresent(stream, (number, load) -> load.plus(block, -1));
        inFlight.remove(stream, Load.NONE);
    }
}
