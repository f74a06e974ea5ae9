package io.tidemark.stream.state.removal;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.Limits;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;

/**
 * Moves the live messages of some blocks into new blocks, keeping sequences and timestamps. One instance per command.
 */
final class BlockRewriter {
    /** The largest sequence gap allowed within a block. Each missing sequence costs an empty record. */
    static final int MAX_GAP = 16;

    private final StreamContent content;
    private final Position position;
    private final WriteBatch batch;

    BlockRewriter(StreamContent content, Position position, WriteBatch batch) {
        this.content = content;
        this.position = position;
        this.batch = batch;
    }

    /** A live message that is being moved to another block. */
    private record Moved(long sequence, long timeNanos, boolean isAgeless, long bytes, Bytes subject, Bytes record) {}

    /**
     * @param blocks ascending
     * @param between the first sequences of other blocks in the same range; no new block spans one of them
     */
    void rewrite(List<BlockInfo> blocks, NavigableSet<Long> between) {
        List<Moved> run = new ArrayList<>();
        List<List<Moved>> runs = new ArrayList<>();
        for (BlockInfo info : blocks) {
            for (Moved message : takeOut(info)) {
                long before = run.isEmpty() ? message.sequence : run.get(run.size() - 1).sequence;
                Long other = between.higher(before);
                if (message.sequence - before > MAX_GAP || other != null && other < message.sequence) {
                    runs.add(run);
                    run = new ArrayList<>();
                }
                run.add(message);
            }
        }
        runs.add(run);
        runs.forEach(this::write);
    }

    /** Deletes a block and returns its live messages. */
    private List<Moved> takeOut(BlockInfo info) {
        List<Moved> alive = new ArrayList<>();
        Map<Bytes, Bytes> subjects = new TreeMap<>();
        MessageBlock.Walk walk =
                content.blocks.block(batch, info.firstSequence()).walk();
        while (walk.next()) {
            long sequence = info.firstSequence() + walk.index();
            if (info.isAlive(sequence)) {
                Bytes subject = subjects.computeIfAbsent(walk.subjectBytes(), key -> Bytes.wrap(key.toArray()));
                alive.add(new Moved(
                        sequence,
                        walk.timeNanos(info.timeNanos()),
                        info.ageless().get(walk.index()),
                        Limits.messageBytes(
                                content.config.storage(), walk.subjectSize(), walk.headerSize(), walk.payloadSize()),
                        subject,
                        walk.record()));
            }
        }
        subjects.values().forEach(subject -> content.subjects.drop(batch, subject, info.firstSequence()));
        content.blocks.drop(batch, info);
        content.totals.deadBytes -= info.deadBytes();
        return alive;
    }

    private void write(List<Moved> run) {
        long first = run.get(0).sequence;
        MessageBlock.Builder builder = new MessageBlock.Builder(1024);
        BitSet gaps = new BitSet();
        BitSet ageless = new BitSet();
        Map<Bytes, BitSet> bySubject = new TreeMap<>();
        long bytes = 0;
        for (Moved message : run) {
            int offset = (int) (message.sequence - first);
            while (builder.count() < offset) {
                gaps.set(builder.count());
                builder.add(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY).at(message.timeNanos);
            }
            builder.addRecord(message.record).at(message.timeNanos);
            ageless.set(offset, message.isAgeless);
            bySubject.computeIfAbsent(message.subject, unused -> new BitSet()).set(offset);
            bytes += message.bytes;
        }
        MessageBlock block = builder.build();
        BlockInfo info = BlockInfo.of(first, bytes, block, ageless, position).without(gaps, 0);
        content.blocks.append(batch, info, block);
        bySubject.forEach((subject, offsets) -> content.subjects.move(batch, subject, first, offsets));
    }
}
