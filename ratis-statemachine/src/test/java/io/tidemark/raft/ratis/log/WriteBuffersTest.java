package io.tidemark.raft.ratis.log;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class WriteBuffersTest {
    private static final long HEAP = 340L << 20;

    @Test
    void groupsThatDoNotFitAreRefusedWithASettingThatWorks() {
        assertThatThrownBy(() -> WriteBuffers.checkFit(200, HEAP, () -> 0))
                .hasMessageEndingWith("-XX:MaxDirectMemorySize=740m");

        assertThatCode(() -> WriteBuffers.checkFit(200, HEAP, () -> 740L << 20)).doesNotThrowAnyException();
        assertThatCode(() -> WriteBuffers.checkFit(100, HEAP, () -> 0)).doesNotThrowAnyException();
    }

    @Test
    void aLimitBelowTheHeapsSizeCounts() {
        assertThatThrownBy(() -> WriteBuffers.checkFit(100, HEAP, () -> 128L << 20))
                .hasMessageEndingWith("-XX:MaxDirectMemorySize=540m");
    }
}
