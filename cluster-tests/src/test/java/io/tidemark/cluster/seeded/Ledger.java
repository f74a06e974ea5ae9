package io.tidemark.cluster.seeded;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/**
 * Records which message each sequence of each stream holds, according to all acks, deliveries and reads. Any thread.
 */
final class Ledger {
    private record Place(String stream, long sequence) {}

    private record Claim(long message, String source) {}

    private final Verdict verdict;
    private final AtomicLong lastMessage = new AtomicLong();
    private final Map<Place, Claim> claims = new ConcurrentHashMap<>();

    Ledger(Verdict verdict) {
        this.verdict = verdict;
    }

    /** A unique payload of at least 8 bytes. */
    byte[] newMessage(int bytes) {
        return ByteBuffer.allocate(bytes).putLong(lastMessage.incrementAndGet()).array();
    }

    /** Identifies a payload by all its bytes. */
    static long fingerprint(byte[] payload) {
        return ByteBuffer.wrap(payload).getLong() << 32 | Integer.toUnsignedLong(Arrays.hashCode(payload));
    }

    /** @param source how a client has learned it, such as "an ack through n1" */
    void record(String stream, long sequence, long fingerprint, String source) {
        Claim known = claims.putIfAbsent(new Place(stream, sequence), new Claim(fingerprint, source));
        if (known != null && known.message() != fingerprint) {
            verdict.violated(
                    Invariant.SEQUENCE_HAS_ONE_MESSAGE,
                    "%s, sequence %d: message %d by %s, message %d by %s"
                            .formatted(
                                    stream,
                                    sequence,
                                    known.message() >> 32,
                                    known.source(),
                                    fingerprint >> 32,
                                    source));
        }
    }

    /** The sequences that the stream must hold from now on, each with how a client has learned of it. */
    TreeMap<Long, String> sequences(String stream) {
        TreeMap<Long, String> sequences = new TreeMap<>();
        claims.forEach((place, claim) -> {
            if (place.stream().equals(stream)) {
                sequences.put(place.sequence(), claim.source());
            }
        });
        return sequences;
    }

    /** Moves all claims to a new ledger, because a recovery may assign their sequences again. */
    Ledger takeAll() {
        Ledger taken = new Ledger(verdict);
        List.copyOf(claims.keySet()).forEach(place -> taken.claims.put(place, claims.remove(place)));
        return taken;
    }

    /** Records the claims again, up to a sequence for each stream. */
    void restore(Ledger taken, ToLongFunction<String> lastSequence) {
        taken.claims.forEach((place, claim) -> {
            if (place.sequence() <= lastSequence.applyAsLong(place.stream())) {
                record(place.stream(), place.sequence(), claim.message(), claim.source());
            }
        });
    }

    int size() {
        return claims.size();
    }
}
