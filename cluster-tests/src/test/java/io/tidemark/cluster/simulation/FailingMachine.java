package io.tidemark.cluster.simulation;

import io.tidemark.raft.Outcome;
import io.tidemark.raft.Position;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.state.StreamStateMachine;

/**
 * A stream state machine that removes only a few messages per entry, so that even small streams need several steps. It
 * also throws occasionally on one replica, as a real one does if its memory contradicts its store.
 */
final class FailingMachine extends Defect.WrappedMachine {
    static final int MAX_REMOVED = 2;

    /** One in this many entries fails on a replica; each replica fails on different entries. */
    private static final int RARE = 61;

    private final int node;
    private final int failuresInARow;
    private final boolean opensAgain;
    private long failedIndex;
    private int failures;
    private boolean hasJustFailed;

    private FailingMachine(int node, Defect defect) {
        super(new StreamStateMachine(defect.maxRemoved()));
        this.node = node;
        failuresInARow = defect.failuresInARow();
        opensAgain = defect.forgetsFailedEntries();
    }

    static FailingMachine on(SimulatedNode node) {
        return new FailingMachine(node.id, node.defect());
    }

    @Override
    public void open(GroupStore store) {
        if (!hasJustFailed || opensAgain) {
            super.open(store);
        }
        hasJustFailed = false;
    }

    @Override
    public Outcome<StreamReply, StreamEffect> apply(Position position, StreamEntry entry, WriteBatch batch) {
        Outcome<StreamReply, StreamEffect> outcome = super.apply(position, entry, batch);
        if (position.index() != failedIndex) {
            failedIndex = position.index();
            failures = position.index() % RARE == 20 + node ? failuresInARow : 0;
        }
        if (failures > 0) {
            failures--;
            hasJustFailed = true;
            throw new IllegalStateException("n" + node + " alone can't apply entry " + position.index());
        }
        return outcome;
    }
}
