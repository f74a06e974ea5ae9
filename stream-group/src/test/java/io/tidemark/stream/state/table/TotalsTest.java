package io.tidemark.stream.state.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TotalsTest {
    @Test
    void replicasThatLeftFormatOneAtDifferentEntriesConvergeOnTheSameRow() {
        assertThat(aligned(7)).usingRecursiveComparison().isEqualTo(aligned(9));
    }

    /** A stream of ten messages, {@code stored} of which this replica stored in format 1. */
    private static Totals aligned(long stored) {
        Totals totals = new Totals();
        totals.messages = 10;
        totals.lastSequence = 10;
        totals.measuredFrom = stored + 1;
        totals.compactFrom = 1;
        totals.compactTo = stored;
        totals.smallBlocks = 10 - stored;
        totals.alignUpgrade();
        return totals;
    }
}
