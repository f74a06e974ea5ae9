package io.tidemark.gateway.api.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class BackupThrottleTest {
    private static final long MILLI = 1_000_000;

    @Test
    void aBackupPausesOnlyWhileItsStreamIsBusy() {
        BackupThrottle pace = new BackupThrottle(2, 100, 0);

        assertThat(pace.restNanos(101, 0, 10 * MILLI)).isZero();
        assertThat(pace.restNanos(201, 10 * MILLI, 20 * MILLI)).isEqualTo(50 * MILLI);
        assertThat(pace.restNanos(205, 140 * MILLI, 150 * MILLI)).isZero();
    }
}
