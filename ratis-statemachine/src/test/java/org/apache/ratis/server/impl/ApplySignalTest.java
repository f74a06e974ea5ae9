package org.apache.ratis.server.impl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ApplySignalTest {
    @Test
    void aSignalBeforeTheWaitIsKeptForOneWait() throws InterruptedException {
        ApplySignal signal = new ApplySignal("s", () -> false);

        signal.signal();

        assertThat(signal.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
    }

    @Test
    void theWaitingThreadRunsTheNewestErrandOnce() throws InterruptedException {
        ApplySignal signal = new ApplySignal("s", () -> false);
        List<String> run = new ArrayList<>();

        signal.signal(() -> run.add("older"));
        signal.signal(() -> run.add("newer"));

        assertThat(run).isEmpty();
        assertThat(signal.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
        assertThat(run).containsExactly("newer");
    }

    @Test
    void aCommitRightBehindTheLookAtTheLogEndsTheRest() throws InterruptedException {
        CompletableFuture<ApplySignal> signal = new CompletableFuture<>();
        signal.complete(new ApplySignal("s", () -> {
            signal.join().endRest();
            return true;
        }));

        assertThat(signal.join().await(1, TimeUnit.MILLISECONDS)).isTrue();
    }

    @Test
    void aThreadThatDoesNotRestIsNotWokenForACommit() throws InterruptedException {
        ApplySignal signal = new ApplySignal("s", () -> false);

        signal.endRest();

        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
    }

    @Test
    void anInterruptEndsTheRest() {
        ApplySignal signal = new ApplySignal("s", () -> true);

        assertThatThrownBy(() -> {
                    Thread.currentThread().interrupt();
                    signal.await(1, TimeUnit.MILLISECONDS);
                })
                .isInstanceOf(InterruptedException.class);
    }
}
