package io.tidemark.gateway.access.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.access.key.SigningKey;
import io.tidemark.gateway.access.resolver.DirectoryJwtResolver;
import io.tidemark.gateway.access.resolver.JwtRequests;
import io.tidemark.gateway.access.resolver.JwtStore;
import io.tidemark.gateway.access.resolver.JwtUpdates;
import io.tidemark.gateway.access.resolver.PushedJwtResolver;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JwtRequestsTest {
    @TempDir
    Path directory;

    private final Properties tokens = new Properties();
    private final List<String> changed = new ArrayList<>();

    @BeforeEach
    void read() throws IOException {
        try (InputStream file = Files.newInputStream(Path.of("src", "test", "resources", "jwt", "tokens.properties"))) {
            tokens.load(file);
        }
    }

    private String token(String name) {
        return Objects.requireNonNull(tokens.getProperty(name), name);
    }

    private JwtRequests node(String name) {
        DirectoryJwtResolver files =
                new DirectoryJwtResolver(directory.resolve(name), DirectoryJwtResolver.Bounds.NONE);
        JwtAccounts accounts =
                new JwtAccounts(new TrustedOperators(Set.of(token("operator")), Set.of()), files, () -> 0);
        return new JwtRequests(files, accounts, true, token("shop"), server -> {}, changed::add);
    }

    private static String answer(JwtRequests node, String subject, String body) {
        return String.join(
                "\n",
                node.answer(subject, Bytes.utf8(body)).stream().map(Bytes::utf8).toList());
    }

    @Test
    void anAccountIsPushedAndFound() {
        JwtRequests node = node("1");

        assertThat(answer(node, "$SYS.REQ.CLAIMS.UPDATE", token("account.jwt"))).contains("\"code\":200");
        assertThat(answer(node, "$SYS.REQ.CLAIMS.LIST", "")).contains(token("account"));
        assertThat(answer(node, "$SYS.REQ.ACCOUNT." + token("account") + ".CLAIMS.LOOKUP", ""))
                .isEqualTo(token("account.jwt"));
        assertThat(changed).containsExactly(token("account"));
    }

    @Test
    void aJwtNotSignedByAnOperatorIsRefused() {
        assertThat(answer(node("1"), "$SYS.REQ.CLAIMS.UPDATE", token("plain.jwt")))
                .contains("\"error\"");
        assertThat(answer(node("1"), "$SYS.REQ.ACCOUNT.../../x.CLAIMS.LOOKUP", ""))
                .isEmpty();
        assertThat(changed).isEmpty();
    }

    private final SigningKey operator = SigningKey.of(Nkeys.Kind.OPERATOR);
    private final String account = SigningKey.of(Nkeys.Kind.ACCOUNT).publicKey();

    private String issuedAt(long epochSeconds) {
        return Jwt.sign(
                operator,
                epochSeconds,
                claims -> claims.text("sub", account).object("nats", nats -> nats.text("type", "account")));
    }

    private String deleting(String key) {
        return Jwt.sign(
                operator,
                1,
                claims -> claims.text("sub", operator.publicKey())
                        .object("nats", nats -> nats.texts("accounts", List.of(key))));
    }

    @Test
    void aFailedLookupOfADeletedAccountCountsAsNotFound() {
        DirectoryJwtResolver cache = new DirectoryJwtResolver(directory, DirectoryJwtResolver.Bounds.NONE);
        JwtResolver silent = cache.withoutDeleted(any -> CompletableFuture.failedFuture(new TimeoutException()));
        cache.store(Jwt.parse(issuedAt(1)), issuedAt(1));
        assertThat(silent.find(account)).isCompletedExceptionally();

        cache.delete(account);

        assertThat(silent.find(account)).isCompletedWithValue(Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPushIsAppliedOrRefused(boolean hasDirectory) {
        JwtStore store = hasDirectory
                ? new DirectoryJwtResolver(directory, DirectoryJwtResolver.Bounds.NONE)
                : new PushedJwtResolver(JwtResolver.of(Map.of(account, issuedAt(1))));
        JwtUpdates updates = new JwtUpdates(store, accounts(store), server -> {}, changed::add);
        String newer = issuedAt(3);

        assertThat(updates.answer("$SYS.ACCOUNT." + account + ".CLAIMS.UPDATE", Bytes.utf8(newer))
                        .get(0)
                        .utf8())
                .contains("jwt updated");
        assertThat(updates.answer("$SYS.REQ.CLAIMS.UPDATE", Bytes.utf8(issuedAt(2)))
                        .get(0)
                        .utf8())
                .contains("issued later");
        assertThat(updates.answer("$SYS.REQ.ACCOUNT.OTHER.CLAIMS.UPDATE", Bytes.utf8(issuedAt(4)))
                        .get(0)
                        .utf8())
                .contains("subject does not match");
        assertThat(store.find(account).join()).hasValue(newer);
        assertThat(changed).containsExactly(account);
    }

    @Test
    void aDeletedAccountIsGoneAlthoughItIsPreloadedAndTheSystemAccountStays() {
        String preloaded = issuedAt(1);
        DirectoryJwtResolver files = new DirectoryJwtResolver(directory, DirectoryJwtResolver.Bounds.NONE);
        JwtRequests node = new JwtRequests(files, accounts(files), true, token("shop"), server -> {}, changed::add);
        node.take(Bytes.utf8(preloaded));

        assertThat(answer(node, "$SYS.REQ.CLAIMS.DELETE", deleting(account))).contains("deleted 1 accounts");
        assertThat(answer(node, "$SYS.REQ.CLAIMS.DELETE", deleting(token("shop"))))
                .contains("not allowed to delete system account");
        assertThat(files.withoutDeleted(JwtResolver.of(Map.of(account, preloaded)))
                        .find(account)
                        .join())
                .isEmpty();
    }

    @Test
    void theSystemAccountExistsBeforeItIsPushed() {
        JwtAccounts accounts = accounts(JwtResolver.of(Map.of()));

        accounts.bootstrapWith(account);

        assertThat(accounts.find(account).join())
                .hasValueSatisfying(
                        found -> assertThat(found.maySignUsers(account)).isTrue());
        assertThat(accounts.find(token("shop")).join()).isEmpty();
    }

    @Test
    void aRefreshFindsTheResolversNewerJwt() {
        Map<String, String> served = new HashMap<>(Map.of(account, issuedAt(1)));
        JwtAccounts accounts = accounts(JwtResolver.of(served));
        accounts.need(account);
        accounts.refresh(changed::add);
        assertThat(changed).isEmpty();

        served.put(account, issuedAt(2));
        accounts.refresh(changed::add);

        assertThat(changed).containsExactly(account);
        assertThat(accounts.find(account).join().map(JwtAccount::token)).hasValue(served.get(account));
    }

    private JwtAccounts accounts(JwtResolver source) {
        return new JwtAccounts(new TrustedOperators(Set.of(operator.publicKey()), Set.of()), source, () -> 0);
    }

    @Test
    void aNodeStoresTheJwtsThatItMissed() {
        JwtRequests one = node("1");
        JwtRequests two = node("2");
        answer(one, "$SYS.REQ.CLAIMS.UPDATE", token("account.jwt"));
        changed.clear();

        List<Bytes> packed = one.answer(JwtRequests.PACK, two.digest());
        assertThat(packed).hasSize(2);
        packed.forEach(two::take);
        packed.forEach(two::take);

        assertThat(changed).containsExactly(token("account"));
        assertThat(one.answer(JwtRequests.PACK, two.digest())).isEmpty();
    }
}
