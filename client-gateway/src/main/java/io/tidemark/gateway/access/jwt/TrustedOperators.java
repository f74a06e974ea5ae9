package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.stream.model.ApiLevel;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys that this node trusts, taken from the configured operator JWTs.
 *
 * @param signers the public keys that may sign accounts
 * @param strictSigners the signers whose accounts must sign users with signing keys only
 */
public record TrustedOperators(Set<String> signers, Set<String> strictSigners) {
    public TrustedOperators {
        signers = Set.copyOf(signers);
        strictSigners = Set.copyOf(strictSigners);
    }

    /**
     * Throws {@link IllegalArgumentException} with the reason if a text isn't a valid operator JWT, or if a JWT's
     * requirements prevent this node from starting.
     *
     * @param systemAccount the node's system account; empty for none
     */
    public static TrustedOperators of(List<String> tokens, String systemAccount, long epochSeconds) {
        Set<String> signers = new HashSet<>();
        Set<String> strictSigners = new HashSet<>();
        Set<String> systemAccounts = new HashSet<>();
        for (String token : tokens) {
            Jwt operator = Jwt.read(Jwt.inFile(token))
                    .filter(jwt -> jwt.is("operator") && Nkeys.isPublic(Nkeys.Kind.OPERATOR, jwt.subject()))
                    .orElseThrow(() -> new IllegalArgumentException("expected an operator JWT"));
            if (!operator.isValidAt(epochSeconds)) {
                throw new IllegalArgumentException(
                        "operator " + operator.subject() + " has expired, or isn't valid yet");
            }
            checkVersion(operator);
            List<String> signingKeys = operator.nats().texts("signing_keys");
            signers.addAll(signingKeys);
            if (operator.nats().flag("strict_signing_key_usage")) {
                strictSigners.addAll(signingKeys);
            } else {
                signers.add(operator.subject());
            }
            systemAccounts.add(operator.nats().text("system_account"));
        }
        systemAccounts.remove("");
        if (!systemAccount.isEmpty() && !systemAccounts.isEmpty() && !systemAccounts.contains(systemAccount)) {
            throw new IllegalArgumentException("system_account in config and operator JWT must be identical");
        }
        return new TrustedOperators(signers, strictSigners);
    }

    private static void checkVersion(Jwt operator) {
        String least = operator.nats().text("assert_server_version");
        if (!least.isEmpty()
                && (!least.matches("([0-9]{1,9}\\.){2}[0-9]{1,9}")
                        || Arrays.compare(numbers(least), numbers(ApiLevel.SERVER_VERSION)) > 0)) {
            throw new IllegalArgumentException(
                    "operator %s expects server version %s (assert_server_version), and this is %s"
                            .formatted(operator.subject(), least, ApiLevel.SERVER_VERSION));
        }
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.", -1))
                .mapToInt(Integer::parseInt)
                .toArray();
    }

    /** The system account that an operator's JWT names; empty for none. */
    public static String systemAccount(String operator) {
        return Jwt.read(Jwt.inFile(operator))
                .map(jwt -> jwt.nats().text("system_account"))
                .orElse("");
    }

    /**
     * Parses an account JWT. Throws {@link RefusedException} unless a trusted operator signed it and the account is
     * within its limits.
     */
    public Jwt account(String token) {
        Jwt jwt = Jwt.parse(token);
        RefusedException.unless(
                jwt.is("account") && Nkeys.isAccount(jwt.subject()) && signers.contains(jwt.issuer()),
                "not an account JWT of a trusted operator");
        AccountClaims.checkLimits(jwt);
        return jwt;
    }
}
