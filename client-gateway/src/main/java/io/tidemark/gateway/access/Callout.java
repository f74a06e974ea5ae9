package io.tidemark.gateway.access;

import io.tidemark.gateway.json.JsonObject;
import java.util.List;
import java.util.Set;

/**
 * That a service decides who comes in.
 *
 * @param account where the service listens
 * @param issuer who the service signs users as: an account's public key
 * @param users who come in without being asked about: the service itself
 * @param exchangeKey what requests are sealed for; empty where they go in the clear
 * @param accounts whose users are asked about, or in operator mode who may sign them beside the issuer; empty for all, or none
 */
public record Callout(String account, String issuer, Set<String> users, String exchangeKey, List<String> accounts) {
    /** The subject that the service listens to. */
    public static final String SUBJECT = "$SYS.REQ.USER.AUTH";

    private static final String ANY = "*";

    public Callout {
        users = Set.copyOf(users);
        accounts = List.copyOf(accounts);
    }

    /** As an account's JWT has it: {@code authorization}. Without users there is none. */
    public static Callout of(String account, JsonObject claims) {
        return new Callout(
                account,
                account,
                Set.copyOf(claims.texts("auth_users")),
                claims.text("xkey"),
                claims.texts("allowed_accounts"));
    }

    /** True where the service may admit users of the account that signed them. */
    public boolean mayPlaceIn(String other) {
        return other.equals(issuer) || accounts.contains(other) || accounts.equals(List.of(ANY));
    }

    public boolean isEncrypted() {
        return !exchangeKey.isEmpty();
    }

    /** What the user may do, but for answering in the service's place. */
    public User restrict(User user) {
        return user.account().equals(account) ? user.mayNotPublish(SUBJECT) : user;
    }
}
