package io.tidemark.gateway.api;

import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.Handling;
import io.tidemark.gateway.api.request.StreamIndex;
import io.tidemark.gateway.api.request.Tokens;
import io.tidemark.gateway.json.api.AckPayloadJson;
import io.tidemark.gateway.json.api.AckPayloadJson.AckPayload;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.StreamClient;
import io.tidemark.stream.command.StreamRequest.Ack;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.command.StreamRequest.Acks;
import io.tidemark.stream.command.StreamRequest.FlowControl;
import io.tidemark.stream.model.ShortHash;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.message.HeaderBlock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Batches the acks that one event loop reads, per consumer. Owned by that loop, which calls {@link #flush} after each
 * read. {@link ApiRouter} also flushes before any other request, so that a pull never overtakes an ack.
 */
public final class AckBatcher {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final int FULL = 1000;

    private final StreamIndex index;
    private final StreamClient streams;
    private final String domain;
    private final Map<String, String> accountHashes;
    private final Map<Target, List<Ack>> open = new LinkedHashMap<>();
    /**
     * Caches the consumer of the last ack, since the next acks are usually for the same one. Null before the first ack.
     */
    private @Nullable Known latest;

    AckBatcher(StreamIndex index, StreamClient streams, String domain, Map<String, String> accountHashes) {
        this.index = index;
        this.streams = streams;
        this.domain = domain;
        this.accountHashes = accountHashes;
    }

    static Map<String, String> newAccountHashes() {
        return new ConcurrentHashMap<>();
    }

    /** Handles a message to {@code $JS.ACK.…}. */
    Handling ack(ApiRequest request) {
        Known last = latest;
        if (last != null && last.revision == index.revision() && last.account.equals(request.account())) {
            AckSubject subject = AckSubject.ofSame(last.subject, request.subject());
            if (subject != null) {
                return take(last.target, request, subject);
            }
        }
        return ackOfAny(request);
    }

    private Handling ackOfAny(ApiRequest request) {
        long revision = index.revision();
        AckSubject subject = AckSubject.parse(request.subject(), domain, accountHash(request.account()))
                .orElse(null);
        if (subject == null) {
            return Handling.NOT_HANDLED;
        }
        StreamAssignment stream = index.find(request.account(), subject.stream());
        DesiredConsumer consumer = stream == null ? null : stream.consumers().get(subject.consumer());
        if (stream == null || consumer == null || !hasAcks(consumer)) {
            return Handling.NOT_HANDLED;
        }
        Target target = new Target(stream.number(), subject.consumer());
        latest = new Known(revision, request.account(), subject, target);
        return take(target, request, subject);
    }

    private static boolean hasAcks(DesiredConsumer consumer) {
        AckPolicy policy = consumer.config().ackPolicy();
        return policy == AckPolicy.EXPLICIT || policy == AckPolicy.ALL;
    }

    private Handling take(Target target, ApiRequest request, AckSubject subject) {
        if (subject.streamSequence() >= 0) {
            add(target, ack(request, subject));
        }
        return Handling.HANDLED;
    }

    /** Handles a message to {@code $JS.FC.…}. */
    Handling flowControl(ApiRequest request) {
        List<String> tokens = Tokens.of(request.subject());
        int at = flowControlAsset(tokens, request.account());
        StreamAssignment stream = at < 0 ? null : index.find(request.account(), tokens.get(at));
        DesiredConsumer consumer = stream == null ? null : stream.consumers().get(tokens.get(at + 1));
        if (stream == null || consumer == null || !consumer.config().push().flowControl()) {
            return Handling.NOT_HANDLED;
        }
        flush();
        FlowControl answer = new FlowControl(
                stream.number(),
                tokens.get(at + 1),
                request.subject(),
                number(request, "Nats-Last-Stream"),
                number(request, "Nats-Last-Consumer"));
        streams.ask(answer, DEADLINE);
        return Handling.HANDLED;
    }

    /** Returns 0 if the header is missing or isn't a number. */
    private static long number(ApiRequest request, String header) {
        String value = HeaderBlock.value(request.headers(), header);
        return value != null && value.matches("[0-9]{1,18}") ? Long.parseLong(value) : 0;
    }

    private static Ack ack(ApiRequest request, AckSubject subject) {
        AckPayload payload = AckPayloadJson.read(request.payload());
        return new Ack(
                payload.kind(),
                subject.streamSequence(),
                subject.consumerSequence(),
                subject.deliveredCount(),
                payload.delayNanos(),
                payload.reason(),
                request.reply(),
                payload.next());
    }

    /** Sends the batched acks. */
    public void flush() {
        if (open.isEmpty()) {
            return;
        }
        open.forEach((target, acks) -> send(target, acks));
        open.clear();
    }

    private void add(Target target, Ack ack) {
        List<Ack> acks = open.computeIfAbsent(target, any -> new ArrayList<>());
        acks.add(ack);
        if (acks.size() >= FULL || ack.kind() == AckKind.NEXT) {
            open.remove(target);
            send(target, acks);
        }
    }

    /** Failures are ignored: a lost ack causes a redelivery, and a client that waits for a confirmation retries. */
    private void send(Target target, List<Ack> acks) {
        streams.ask(new Acks(target.stream, target.consumer, acks), DEADLINE);
    }

    /**
     * Returns the index of the stream name in {@code $JS.FC.stream.consumer.x} or {@code
     * $JS.FC.domain.hash.stream.consumer.x}; -1 for any other subject.
     */
    private int flowControlAsset(List<String> tokens, String account) {
        if (tokens.size() == 5) {
            return 2;
        }
        return tokens.size() == 7 && AckSubject.isOurs(tokens, domain, accountHash(account)) ? 4 : -1;
    }

    private String accountHash(String account) {
        @Nullable String known = accountHashes.get(account);
        return known != null ? known : accountHashes.computeIfAbsent(account, ShortHash::of);
    }

    /** @param revision the revision of the meta image in which the consumer was looked up */
    private record Known(long revision, String account, AckSubject subject, Target target) {}

    /**
     * Compared once per ack. The generated {@code equals} and {@code hashCode} of a record would take longer than the
     * rest of the ack's handling.
     */
    private record Target(int stream, String consumer) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Target target && stream == target.stream && consumer.equals(target.consumer);
        }

        @Override
        public int hashCode() {
            return 31 * stream + consumer.hashCode();
        }
    }
}
