package io.tidemark.gateway.session.limit;

import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.Authenticator;
import java.util.Map;

/**
 * The JetStream domains that serve accounts whose clients name no domain.
 *
 * @param byAccount an empty domain stands for a server without a domain, on the other side of a leaf node connection
 */
public record DefaultDomains(Map<String, String> byAccount) {
    public static final DefaultDomains NONE = new DefaultDomains(Map.of());

    private static final String API = "$JS.API.";

    public DefaultDomains {
        byAccount = Map.copyOf(byAccount);
    }

    /** Whether the account's JetStream subjects cross leaf node connections unchanged. */
    public boolean sharesApi(String account) {
        return "".equals(byAccount.get(account));
    }

    /** Adds the account's domain to a subject of the API or of a bucket, unless the account's JWT enables JetStream. */
    public String qualify(String account, String subject, Authenticator accounts) {
        String domain = subject.startsWith("$") ? byAccount.getOrDefault(account, "") : "";
        if (domain.isEmpty() || accounts.account(account).map(Account::store).isPresent()) {
            return subject;
        }
        String prefix = "$JS." + domain + ".API.";
        if (subject.startsWith(API)) {
            return prefix + subject.substring(API.length());
        }
        return subject.startsWith("$KV.") || subject.startsWith("$OBJ.") ? prefix + subject : subject;
    }
}
