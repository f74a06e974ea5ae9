package org.apache.ratis.server.impl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;

class ApplySignalTest {
    @Test
    void ratisLosesASignalThatComesBeforeTheWait() throws InterruptedException {
        AwaitForSignal signal = new AwaitForSignal("s");

        signal.signal();

        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
    }

    @Test
    void signalsBeforeTheWaitAreKeptForOneWait() throws InterruptedException {
        ApplySignal signal = new ApplySignal("s");

        signal.signal();
        signal.signal();

        assertThat(signal.await(1, TimeUnit.SECONDS)).isTrue();
        assertThat(signal.await(1, TimeUnit.MICROSECONDS)).isFalse();
    }
}
