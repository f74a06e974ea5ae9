package io.tidemark.gateway.access.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.ClientLimits;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.subject.AccountImports;
import io.tidemark.gateway.subject.AccountImports.ImportRoute;
import io.tidemark.gateway.subject.SubjectMappings;
import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.gateway.subject.latency.LatencySettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Resolves imports between accounts whose JWTs were created by the NATS jwt library. */
class JwtImportsTest {
    private final Properties tokens = new Properties();
    private AccountImports imports = AccountImports.NONE;

    @BeforeEach
    void read() throws IOException {
        try (InputStream file = Files.newInputStream(Path.of("src", "test", "resources", "jwt", "tokens.properties"))) {
            tokens.load(file);
        }
    }

    private String token(String name) {
        return Objects.requireNonNull(tokens.getProperty(name), name);
    }

    private List<String> importsAt(long now) {
        JwtAccounts accounts = new JwtAccounts(
                new TrustedOperators(Set.of(token("operator")), Set.of()),
                JwtResolver.of(Map.of(token("shop"), token("shop.jwt"), token("billing"), token("billing.jwt"))),
                () -> now);
        accounts.onImportsChanged((account, changed) -> imports = account.equals(token("billing")) ? changed : imports);
        accounts.find(token("billing")).join();
        return imports.imports().stream().map(ImportRoute::subject).toList();
    }

    @Test
    void anActivationIsValidUntilItExpires() {
        long made = Long.parseLong(token("now"));

        assertThat(importsAt(made)).contains("prices.>");
        assertThat(importsAt(made + 3601)).doesNotContain("prices.>");
    }

    /** If every change recomputed all loaded accounts, logins would get slower with each additional account. */
    @Test
    void onlyAccountsWhoseImportsMayHaveChangedAreRecomputed() {
        List<String> joined = new ArrayList<>();
        JwtAccounts accounts = new JwtAccounts(
                new TrustedOperators(Set.of(token("operator")), Set.of()),
                JwtResolver.of(Map.of(
                        token("account"),
                        token("account.jwt"),
                        token("shop"),
                        token("shop.jwt"),
                        token("billing"),
                        token("billing.jwt"))),
                () -> Long.parseLong(token("now")));
        accounts.onImportsChanged((account, imports) -> joined.add(account));

        accounts.find(token("account")).join();
        accounts.find(token("shop")).join();
        assertThat(joined).isEmpty();

        accounts.find(token("billing")).join();
        assertThat(joined).containsExactly(token("billing"));
        accounts.changed(token("shop"));
        assertThat(joined).containsExactly(token("billing"), token("shop"), token("billing"));
        accounts.changed(token("account"));
        assertThat(joined).hasSize(3);
    }

    @Test
    void anAccountMayMapSubjects() {
        JsonObject nats = JsonObject.read("""
            {"mappings": {
              "a.*": [{"subject": "b.$1"}],
              "c": [{"subject": "d", "weight": 20}, {"subject": "e", "weight": 30}],
              "f": [{"subject": "g", "cluster": "east"}], "h.*": [{"subject": "i.$2"}]}}
            """.getBytes(StandardCharsets.UTF_8)).orElseThrow();
        JwtAccount account = new JwtAccount(new Jwt("", "KEY", "", "A", 0, 0, 0, nats), "", false);

        SubjectMappings mappings = Objects.requireNonNull(new JwtImports(Map.of("KEY", account), 0)
                .imports("KEY")
                .mappings()
                .get("KEY"));

        assertThat(mappings.map("a.1", bound -> 0)).isEqualTo("b.1");
        assertThat(mappings.map("c", bound -> 19)).isEqualTo("d");
        assertThat(mappings.map("c", bound -> 49)).isEqualTo("e");
        assertThat(mappings.map("c", bound -> 50)).isEqualTo("c");
        assertThat(mappings.map("f", bound -> 0)).as("for a cluster").isEqualTo("f");
        assertThat(mappings.map("h.1", bound -> 0)).as("no such wildcard").isEqualTo("h.1");
    }

    @Test
    void anAccountStaysLoadedWhileItsNewJwtCannotBeRead() {
        Map<String, CompletableFuture<Optional<String>>> found = new HashMap<>();
        found.put(token("account"), CompletableFuture.completedFuture(Optional.of(token("account.jwt"))));
        JwtAccounts accounts = new JwtAccounts(
                new TrustedOperators(Set.of(token("operator")), Set.of()),
                key -> Objects.requireNonNull(found.get(key)),
                () -> Long.parseLong(token("now")));
        accounts.find(token("account")).join();

        found.put(token("account"), CompletableFuture.failedFuture(new IllegalStateException("unreachable")));
        accounts.changed(token("account"));

        assertThat(accounts.find(token("account"))).isCompletedExceptionally();
        assertThat(accounts.known(token("account"))).isPresent();
        found.put(token("account"), CompletableFuture.completedFuture(Optional.empty()));
        assertThat(accounts.find(token("account")).join()).isEmpty();
        assertThat(accounts.known(token("account"))).as("deleted").isEmpty();
    }

    @Test
    void accountTokenPositionLimitsEachImporterToItsOwnSubjects() {
        assertThat(importsAt(Long.parseLong(token("now")))).contains("order").doesNotContain("foreign");
    }

    @Test
    void anAccountsLimitsAreKnownWithoutALogin() {
        JwtAccounts accounts = new JwtAccounts(
                new TrustedOperators(Set.of(token("operator")), Set.of()),
                JwtResolver.of(Map.of(token("account"), token("account.jwt"))),
                () -> 0);

        assertThat(accounts.known(token("account")).map(Account::store)).isPresent();
    }

    @Test
    void aLimitThatTheJwtOmitsIsZero() {
        JwtAccount account = new JwtAccount(new Jwt("", "KEY", "", "A", 0, 0, 0, JsonObject.EMPTY), "", false);

        assertThat(account.account().limits()).isEqualTo(new ClientLimits(0, 0, 0, 0));
    }

    @ParameterizedTest
    @CsvSource({
        "25, metrics, Singleton, 25",
        "'\"Headers\"', metrics, '', 0",
        "101, metrics, '',",
        "'\"often\"', metrics, '',",
        "25, metrics.*, '',",
        "25, ask, '',",
        "25, metrics, Stream,"
    })
    void aServiceIsTrackedIfItsLatencyClaimsAreUsable(
            String sampling, String results, String responses, @Nullable Long percent) {
        JsonObject nats = JsonObject.read(
                        """
                {"imports": [{"type": "service", "account": "KEY", "subject": "ask", "share": true}],
                 "exports": [{"type": "service", "subject": "ask", "response_type": "%s",
                              "service_latency": {"sampling": %s, "results": "%s"}}]}
                """.formatted(responses, sampling, results).getBytes(StandardCharsets.UTF_8))
                .orElseThrow();
        JwtAccount account = new JwtAccount(new Jwt("", "KEY", "", "A", 0, 0, 0, nats), "", false);

        ImportRoute route = new JwtImports(Map.of("KEY", account), 0)
                .imports("KEY")
                .imports()
                .get(0);

        SubjectImport.Answers answers =
                Objects.requireNonNull(route.subjectImport().answers());
        assertThat(answers.sharesClient()).isTrue();
        assertThat(answers.latency()).isEqualTo(percent == null ? null : new LatencySettings(percent, results));
    }
}
