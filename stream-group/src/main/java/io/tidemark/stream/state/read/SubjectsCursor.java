package io.tidemark.stream.state.read;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.BlockLog;
import io.tidemark.stream.state.table.SubjectRows;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.Totals;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A cursor that merges the index rows of several subjects and reads only the blocks that contain those subjects. */
final class SubjectsCursor implements MessageCursor {
    private final Reads reads;
    private final BlockLog log;
    private final long from;
    private final List<SubjectRows> rows = new ArrayList<>();
    private final List<SubjectRows> open = new ArrayList<>();
    private @Nullable BlockInfo info;
    private MessageBlock.@Nullable Walk walk;
    private BitSet wanted = new BitSet();

    SubjectsCursor(
            Reads reads, int stream, Totals totals, BlockLog log, Map<Bytes, SubjectSummary> subjects, long from) {
        this.reads = reads;
        this.log = log;
        this.from = from;
        subjects.forEach((subject, summary) -> {
            SubjectRows of = SubjectRows.forward(reads, stream, totals, subject, summary, from);
            rows.add(of);
            if (of.next()) {
                open.add(of);
            }
        });
    }

    @Override
    public boolean next() {
        while (true) {
            MessageBlock.Walk current = walk;
            int next = current == null ? -1 : wanted.nextSetBit(current.index() + 1);
            if (current != null && next >= 0) {
                while (current.index() < next) {
                    current.next();
                }
                return true;
            }
            walk = null;
            if (!openBlock()) {
                return false;
            }
        }
    }

    /** Moves to the next block that holds one of the subjects. */
    private boolean openBlock() {
        if (open.isEmpty()) {
            return false;
        }
        long block = Long.MAX_VALUE;
        for (SubjectRows of : open) {
            block = Math.min(block, of.block());
        }
        BitSet union = new BitSet();
        List<SubjectRows> ended = new ArrayList<>();
        for (SubjectRows of : open) {
            if (of.block() == block) {
                union.or(of.offsets());
                if (!of.next()) {
                    ended.add(of);
                }
            }
        }
        open.removeAll(ended);
        if (from > block) {
            union.clear(0, (int) Math.min(Integer.MAX_VALUE, from - block));
        }
        wanted = union;
        if (!union.isEmpty()) {
            BlockInfo opened = log.info(reads, block);
            if (opened == null) {
                throw new IllegalStateException("index names block " + block + " that isn't there");
            }
            info = opened;
            walk = log.block(reads, block).walk();
        }
        return true;
    }

    @Override
    public StoredMessage message() {
        return BlockLog.message(walk, info);
    }

    @Override
    public void close() {
        rows.forEach(SubjectRows::close);
    }
}
