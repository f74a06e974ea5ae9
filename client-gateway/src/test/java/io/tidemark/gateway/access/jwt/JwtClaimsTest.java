package io.tidemark.gateway.access.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.access.JwtFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each claim of the NATS jwt library is enforced, refused, or documented as restricting nothing: see {@code
 * jwt/restrictions.txt}.
 */
class JwtClaimsTest {
    private static final String CALLOUT = "{'nats':{'authorization':{'auth_users':['$STRANGER']}}}";
    private static final String UNCHANGED = new JwtFixture(Map.of()).outcome();
    private static final String CALLED_OUT = new JwtFixture(Map.of("account", CALLOUT)).outcome();

    private static List<List<String>> rows() throws IOException {
        return Files.readAllLines(Path.of("src", "test", "resources", "jwt", "restrictions.txt")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> List.of(line.split(" \\| ", -1)))
                .toList();
    }

    static Stream<Arguments> restrictions() throws IOException {
        return rows().stream().filter(row -> row.size() == 3).map(row -> Arguments.of(row.toArray()));
    }

    @Test
    void everyClaimOfTheLibraryHasARow() throws IOException {
        Set<String> named = rows().stream().map(row -> row.get(0)).collect(Collectors.toSet());

        assertThat(ClaimTypes.leaves())
                .hasSizeGreaterThan(150)
                .filteredOn(claim -> Stream.of(
                                claim,
                                claim.replaceFirst("^\\S+", "*"),
                                claim.replaceFirst(
                                        "account nats.(signing_keys.\\[].template|default_permissions)", "user nats"),
                                claim.replace("tiered_limits.{}.", ""))
                        .noneMatch(named::contains))
                .isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("restrictions")
    void aClaimHasItsEffect(String claim, String change, String expected) {
        String type = claim.substring(0, claim.indexOf(' '));
        if (type.equals("authorization_response")) {
            assertEffect(CALLED_OUT, Map.of("account", CALLOUT, type, change), expected);
        } else if (claim.matches("account nats.(im|ex)ports.*")) {
            assertEffect(UNCHANGED, Map.of(claim.contains("imports") ? "import" : "export", change), expected);
        } else {
            assertEffect(UNCHANGED, Map.of(type, change), expected);
        }
        String inner = change.replaceFirst("^\\{\"nats\":(.*)}$", "$1");
        if (ClaimTypes.leaves().contains(claim.replace("user nats", "account nats.signing_keys.[].template"))
                && claim.startsWith("user nats.")) {
            assertEffect(
                    UNCHANGED,
                    Map.of("account", "{'nats':{'signing_keys':[{'key':'$KEY','template':" + inner + "}]}}"),
                    expected);
            assertEffect(CALLED_OUT, Map.of("account", CALLOUT, "callout", change), expected);
        }
        if (claim.matches("user nats.(pub|sub|resp)\\..*")) {
            assertEffect(
                    UNCHANGED,
                    Map.of(
                            "account",
                            "{'nats':{'default_permissions':" + inner + "}}",
                            "user",
                            "{'nats':{'pub':{'allow':[]}}}"),
                    expected);
        }
        if (claim.startsWith("account nats.limits.")
                && ClaimTypes.leaves().contains(claim.replace("limits.", "limits.tiered_limits.{}."))) {
            assertEffect(
                    UNCHANGED,
                    Map.of("account", "{'nats':{'limits':{'tiered_limits':" + inner.replace("limits", "R3") + "}}}"),
                    expected);
        }
    }

    private static void assertEffect(String before, Map<String, String> changes, String expected) {
        assertThat(before).doesNotContain(expected);
        assertThat(new JwtFixture(changes).outcome()).as(changes.toString()).contains(expected);
    }

    @Test
    void aUsersLimitThatIsLeftOutIsZero() {
        assertThat(UNCHANGED).containsPattern("signed by a signing key: .*maxSubscriptions=0, maxPayload=0");
    }

    /** As {@code nats auth account keys add} writes it. */
    @Test
    void aLimitThatATemplateLeavesOutIsUnlimited() {
        assertThat(new JwtFixture(Map.of(
                                "account",
                                "{'nats':{'signing_keys':[{'key':'$KEY','template':{'subs':-1,'data':-1}}]}}"))
                        .outcome())
                .containsPattern("signed by a signing key: .*maxSubscriptions=-1, maxPayload=-1");
    }

    @Test
    void aJwtOfVersion1HasItsTypeAtTheTopAndNoLimitsOfZero() {
        assertThat(new JwtFixture(Map.of("user", "{'type':'user','nats':{'type':'','subs':null,'payload':null}}"))
                        .outcome())
                .containsPattern("\nuser: Admitted.*maxSubscriptions=-1, maxPayload=-1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'exp':'1'}",
                "{'exp':1.5}",
                "{'nats':{'pub':{'deny':'a'}}}",
                "{'nats':{'pub':{'deny':[null]}}}",
                "{'nats':{'pub':{'Deny':['a']}}}",
                "{'nats':{'pub':['a']}}",
                "{'nats':{'subs':9223372036854775808}}",
                "{'nats':{'proxy_required':'true'}}"
            })
    void aClaimOfAWrongTypeIsNotReadAsLeftOut(String change) {
        assertEffect(UNCHANGED, Map.of("user", change), "\nuser: Refused");
    }
}
