package io.tidemark.stream.state.table;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfig;
import org.jspecify.annotations.Nullable;

/**
 * Records that a stream refuses commands because a log entry could not be applied to its state. All replicas halt
 * identically. The next config change lifts the halt, and the failed entry stays skipped.
 *
 * @param index the log index of the failed entry
 * @param metaRevision a config with a newer revision lifts the halt
 */
public record StreamHalt(long index, long metaRevision, String why) {
    /**
     * An exception's text depends on the JVM and even on JIT compilation, so from format 7 on the text is only logged.
     */
    public static StreamHalt at(
            Position position, long metaRevision, RuntimeException cause, ApplyVersion applyVersion) {
        String why = applyVersion.isAtLeast(ApplyVersion.FORMAT_7) ? "the server's log says why" : cause.toString();
        return new StreamHalt(position.index(), metaRevision, why);
    }

    public static @Nullable StreamHalt read(Reads reads, int stream) {
        Bytes value = reads.get(StreamTables.STATE, key(stream));
        if (value == null) {
            return null;
        }
        BytesReader reader = new BytesReader(value);
        return new StreamHalt(reader.i64(), reader.i64(), reader.rest().utf8());
    }

    public void write(WriteBatch batch, int stream) {
        Bytes value = new BytesWriter(64)
                .i64(index)
                .i64(metaRevision)
                .bytes(Bytes.utf8(why))
                .toBytes();
        batch.put(StreamTables.STATE, key(stream), value);
    }

    public static void delete(WriteBatch batch, int stream) {
        batch.delete(StreamTables.STATE, key(stream));
    }

    public boolean isEndedBy(StreamCommand command) {
        return command instanceof Configure configure && configure.metaRevision() > metaRevision;
    }

    /** Up to format 6, a schedule due at the epoch made apply throw. Such a halt does not indicate damaged state. */
    public boolean isOfAFixedDefect(StreamConfig config) {
        return config.features().allowSchedules() && why.contains("IndexOutOfBoundsException");
    }

    public Rejected rejected() {
        return JetStreamApiError.STORE_FAILED.with("stream has stopped: entry " + index
                + " of its log can't be applied (" + why + "); edit the stream to leave it out");
    }

    private static Bytes key(int stream) {
        return StreamTables.stateKey(stream, StreamTables.STOP_ROW);
    }
}
