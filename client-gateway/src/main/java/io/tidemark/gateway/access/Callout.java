package io.tidemark.gateway.access;

import io.tidemark.gateway.json.JsonObject;
import java.util.List;
import java.util.Set;

/**
 * The configuration of an auth callout, which delegates authentication to an external service.
 *
 * @param account the account in which the service subscribes
 * @param issuer the public account key with which the service signs users
 * @param users the users that bypass the callout, such as the service's own
 * @param exchangeKey the xkey that requests are encrypted for; empty if they are sent unencrypted
 * @param accounts the accounts whose users go through the callout (empty for all). In operator mode, the accounts
 *     besides the issuer that may sign users (empty for none).
 */
public record Callout(String account, String issuer, Set<String> users, String exchangeKey, List<String> accounts) {
    /** The subject that the service subscribes to. */
    public static final String SUBJECT = "$SYS.REQ.USER.AUTH";

    private static final String ANY = "*";

    public Callout {
        users = Set.copyOf(users);
        accounts = List.copyOf(accounts);
    }

    /** Reads the {@code authorization} claims of an account JWT. The callout is disabled if they list no users. */
    public static Callout of(String account, JsonObject claims) {
        return new Callout(
                account,
                account,
                Set.copyOf(claims.texts("auth_users")),
                claims.text("xkey"),
                claims.texts("allowed_accounts"));
    }

    /** True if the service may place users in the given account. */
    public boolean mayPlaceIn(String other) {
        return other.equals(issuer) || accounts.contains(other) || accounts.equals(List.of(ANY));
    }

    public boolean isEncrypted() {
        return !exchangeKey.isEmpty();
    }

    /** Returns the user with publishing to the callout subject denied, if the user is in the service's account. */
    public User restrict(User user) {
        return user.account().equals(account) ? user.mayNotPublish(SUBJECT) : user;
    }
}
