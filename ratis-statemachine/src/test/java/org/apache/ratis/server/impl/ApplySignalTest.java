package org.apache.ratis.server.impl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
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
    void nobodyStandsInForAThreadThatIsAwakeOrHasEnded() throws InterruptedException {
        ApplySignal signal = new ApplySignal("s", () -> true);
        assertThat(signal.standIn(() -> {})).as("before its first wait").isFalse();

        signal.signal();
        signal.await(1, TimeUnit.MINUTES);

        assertThat(CompletableFuture.supplyAsync(() -> signal.standIn(() -> {})).join())
                .isFalse();
    }

    @Test
    void theThreadGoesOnOnlyBehindItsStandInAndThrowsWhatThatHasThrown() throws InterruptedException {
        CountDownLatch isWaiting = new CountDownLatch(1);
        ApplySignal signal = new ApplySignal("s", () -> {
            isWaiting.countDown();
            return true;
        });
        FutureTask<Boolean> wait = new FutureTask<>(() -> signal.await(1, TimeUnit.MINUTES));
        Thread thread = new Thread(wait);
        thread.start();
        isWaiting.await();
        RuntimeException thrown = new IllegalArgumentException();

        boolean hasStoodIn = signal.standIn(() -> {
            signal.signal();
            while (thread.getState() != Thread.State.WAITING && !wait.isDone()) {
                Thread.onSpinWait();
            }
            throw thrown;
        });

        assertThat(hasStoodIn).isTrue();
        assertThatThrownBy(wait::get).rootCause().isSameAs(thrown);
        assertThat(signal.standIn(() -> {})).isFalse();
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
