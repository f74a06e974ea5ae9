package io.tidemark.gateway.api.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.api.request.JetStreamAccounts;
import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.node.Assignments;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.ReplicaUsage;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.port.AccountQuota.Claim;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests account storage limits with streams on two nodes: S and T are local, FAR is on the other node. */
class AccountUsageTest {
    /** The stored size of a 70-byte message to {@code s}. */
    private static final long SIZE = 101;

    private static final int S = 1;
    private static final int T = 2;
    private static final int FAR = 3;

    private final Map<Integer, Long> here = new HashMap<>(Map.of(S, 0L, T, 0L));
    private final Map<Integer, Long> there = new HashMap<>(Map.of(FAR, 0L));
    private AccountCaps all = AccountCaps.UNLIMITED;
    private Map<Integer, AccountCaps> tiers = Map.of();
    private final Map<Integer, Long> deadLetters = new HashMap<>();
    private boolean isEnabled = true;
    private boolean isKnown = true;
    private long now;
    private long lookNanos;
    private int looks;
    private int questions;
    private boolean isAnswering = true;
    private MetaImage image =
            Assignments.image(Assignments.stream(S, 1), Assignments.stream(T, 3), Assignments.stream(FAR, 1));
    private final AccountUsage others =
            stores(there, question -> CompletableFuture.failedFuture(new AssertionError("asked by nobody")));
    private final AccountUsage stores = stores(here, question -> {
        questions++;
        return CompletableFuture.completedFuture(isAnswering ? List.of(others.answer(question)) : List.of());
    });

    @Test
    void anAccountWithoutALimitIsNeverCounted() {
        assertThat(stores.claim(S, messages(1))).isNull();
        assertThat(stores.claim(99, messages(1))).isNull();
    }

    @Test
    void allStreamsCountWithAllTheirReplicas() {
        all = file(10 * SIZE);
        here.put(T, 2 * SIZE); // three replicas
        there.put(FAR, SIZE);

        assertThat(claim(S, 5)).isEqualTo(3);
        assertThat(claim(S, 1)).isZero();
        assertThat(claim(T, 1)).isZero();
    }

    @Test
    void messagesInFlightCountUntilTheyAreStoredOrRefused() {
        all = file(2 * SIZE);
        Claim first = Objects.requireNonNull(stores.claim(S, messages(2)));

        assertThat(first.count()).isEqualTo(2);
        assertThat(claim(S, 1)).isZero();
        first.release(); // refused, for another reason
        assertThat(claim(S, 1)).isOne();
    }

    @Test
    void removalsOnAnotherNodeMakeRoomWithinASecond() {
        all = file(2 * SIZE);
        there.put(FAR, 2 * SIZE);
        assertThat(claim(S, 1)).isZero();

        there.put(FAR, 0L);
        now += 1_000_000_001L;

        assertThat(claim(S, 1)).isOne();
    }

    @Test
    void anUnresponsiveNodeKeepsItsLastKnownUsage() {
        all = file(3 * SIZE);
        there.put(FAR, 2 * SIZE);
        assertThat(claim(S, 2)).isOne();

        isAnswering = false;
        now += 1_000_000_001L;

        assertThat(claim(S, 1)).isZero();
        assertThat(questions).isEqualTo(2);
    }

    @Test
    void noNodeIsQueriedIfAllStreamsAreLocal() {
        all = file(2 * SIZE);
        image = Assignments.image(Assignments.stream(S, 1), Assignments.stream(T, 3));

        assertThat(claim(S, 3)).isEqualTo(2);
        assertThat(questions).isZero();
    }

    @Test
    void aFullAccountIsNotSummedUpForEachMessage() {
        all = file(SIZE);
        image = Assignments.image(Assignments.stream(S, 1), Assignments.stream(T, 3));
        assertThat(claim(S, 1)).isOne();
        lookNanos = 1_000_000;
        assertThat(claim(S, 1)).isZero();
        looks = 0;

        for (int i = 0; i < 100; i++) {
            assertThat(claim(S, 1)).isZero();
        }
        assertThat(looks).isZero();
        here.put(S, 0L);
        now += 9 * 2 * lookNanos;
        assertThat(claim(S, 1)).isOne();
    }

    @Test
    void anAccountIsForgottenWithItsLastStream() {
        all = file(2 * SIZE);
        MetaImage before = image;
        stores.update(before);
        assertThat(claim(S, 1)).isOne();
        stores.update(Assignments.image(Assignments.stream(FAR, 1)));
        assertThat(claim(S, 1)).isOne();
        assertThat(questions).isOne();

        stores.update(MetaImage.EMPTY);
        assertThat(claim(S, 1)).as("asks anew").isZero();
        assertThat(questions).isEqualTo(2);
    }

    @Test
    void eachTierHasRoomOfItsOwn() {
        tiers = Map.of(1, file(2 * SIZE), 3, file(SIZE));
        there.put(FAR, SIZE);

        assertThat(claim(S, 2)).isOne();
        assertThat(claim(T, 2)).isOne();
        tiers = Map.of(1, file(-1));
        assertThat(claim(T, 1)).as("no tier for three replicas").isZero();
        assertThat(stores.claim(S, messages(1))).isNull();
    }

    @Test
    void anAccountWithoutJetStreamStoresNothing() {
        isEnabled = false;

        assertThat(stores.claim(S, messages(1)))
                .extracting(Claim::count, Claim::refusal)
                .containsExactly(0, JetStreamApiError.NOT_ENABLED_FOR_ACCOUNT);
    }

    @Test
    void anAccountThatCantBeLookedUpKeepsStoring() {
        isEnabled = false;
        isKnown = false;

        assertThat(stores.claim(S, messages(1))).isNull();
    }

    @Test
    void waitingDeadLettersCountButDoNotKeepEachOtherFromArriving() {
        all = file(3 * SIZE);
        deadLetters.putAll(Map.of(S, SIZE, FAR, 2 * SIZE));

        assertThat(claim(S, 1)).isZero();
        assertThat(stores.claimDeadLetters(S, messages(5)))
                .extracting(Claim::count)
                .isEqualTo(3);
    }

    /** Claims and stores as many of the messages as fit, and returns their number. */
    private int claim(int stream, int count) {
        Claim claim = Objects.requireNonNull(stores.claim(stream, messages(count)));
        here.merge(stream, claim.count() * SIZE, Long::sum);
        claim.release();
        return claim.count();
    }

    private static MessageBlock messages(int count) {
        MessageBlock.Builder block = new MessageBlock.Builder(256);
        for (int i = 0; i < count; i++) {
            block.add(Bytes.utf8("s"), Bytes.EMPTY, Bytes.wrap(new byte[70]));
        }
        return block.build();
    }

    private static AccountCaps file(long bytes) {
        return new AccountCaps(0, bytes, -1, -1, -1, -1, -1, false);
    }

    private AccountUsage stores(Map<Integer, Long> held, Function<Bytes, CompletableFuture<List<Bytes>>> asked) {
        JetStreamAccounts accounts = new JetStreamAccounts() {
            @Override
            public @Nullable AccountLimits limits(String account) {
                return isEnabled ? new AccountLimits(all, Assignments.CLUSTER, tiers) : null;
            }

            @Override
            public boolean isKnown(String account) {
                return isKnown;
            }

            @Override
            public boolean isSystem(String account) {
                return false;
            }
        };
        return new AccountUsage(
                accounts,
                () -> image,
                stream -> {
                    looks++;
                    now += lookNanos;
                    return Optional.ofNullable(held.get(stream))
                            .map(bytes -> new ReplicaUsage(
                                    StreamConfig.Storage.FILE, bytes, deadLetters.getOrDefault(stream, 0L)));
                },
                asked,
                () -> now);
    }
}
