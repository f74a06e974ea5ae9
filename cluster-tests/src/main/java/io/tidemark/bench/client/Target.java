package io.tidemark.bench.client;

import io.tidemark.bench.check.AckLedger;
import io.tidemark.bench.wire.Connection;
import java.util.List;

/** A new stream to publish to, with the ledger of its acks. */
public final class Target {
    private final byte[][] subjects;
    private final byte[] stream;
    private final AckLedger ledger;

    /** A stream with one subject. */
    public Target(String stream, int messages) {
        this(stream, messages, List.of(stream + ".x"));
    }

    /**
     * A stream with subjects that are published to in turn.
     *
     * @param messages how many will be published
     */
    Target(String stream, int messages, List<String> subjects) {
        this.stream = Connection.ascii(stream);
        this.subjects = subjects.stream().map(Connection::ascii).toArray(byte[][]::new);
        ledger = new AckLedger(messages);
    }

    /** The subject for the message with this number. */
    byte[] subject(int number) {
        return subjects[number % subjects.length];
    }

    /** The name that acks must carry. */
    byte[] stream() {
        return stream;
    }

    public AckLedger ledger() {
        return ledger;
    }
}
