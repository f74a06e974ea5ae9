package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.node.config.ConfigSection.Cell;
import java.util.List;
import java.util.Set;

/** The {@code auth_callout} block, which delegates authentication to an external service. */
final class CalloutKeys {
    private CalloutKeys() {}

    /** The values read from the block. */
    static final class CalloutDraft {
        String issuer = "";
        String account = "$G";
        List<String> users = List.of();
        String exchangeKey = "";
        List<String> accounts = List.of();
    }

    static ConfigSection<CalloutDraft> block() {
        return new ConfigSection<>(
                "authorization.auth_callout",
                List.of(
                        used(
                                "issuer",
                                "",
                                "Public account nkey with which the auth service signs user JWTs.",
                                (draft, value) -> draft.issuer = issuer(value)),
                        used(
                                "account/acc",
                                "$G",
                                "Account in which the auth service subscribes to `" + Callout.SUBJECT + "`.",
                                (draft, value) -> draft.account = value.word()),
                        used(
                                "auth_users/users",
                                "",
                                "Users that bypass the callout, such as the auth service's own user.",
                                (draft, value) -> draft.users = words(value)),
                        used(
                                "xkey/key",
                                "",
                                "The auth service's public curve key (xkey). If set, requests and responses"
                                        + " are encrypted.",
                                (draft, value) -> draft.exchangeKey = exchangeKey(value)),
                        used(
                                "allowed_accounts",
                                "all",
                                "Accounts whose configured users also go through the callout. Configured"
                                        + " users of other accounts bypass it.",
                                (draft, value) -> draft.accounts = words(value))));
    }

    static Callout read(Cell cell) {
        CalloutDraft draft = new CalloutDraft();
        block().read(cell, draft);
        if (draft.issuer.isEmpty()) {
            throw cell.problems().at(cell.place(), "Authorization callouts require an issuer to be specified");
        }
        if (draft.users.isEmpty()) {
            throw cell.problems().at(cell.place(), "Authorization callouts require authorized users to be specified");
        }
        return new Callout(draft.account, draft.issuer, Set.copyOf(draft.users), draft.exchangeKey, draft.accounts);
    }

    private static List<String> words(Cell cell) {
        return cell.list().stream().map(Cell::word).toList();
    }

    private static String issuer(Cell cell) {
        if (!Nkeys.isAccount(cell.word())) {
            throw cell.problems()
                    .at(
                            cell.place(),
                            "Expected callout user to be a valid public account nkey, got \"" + cell.word() + "\"");
        }
        return cell.word();
    }

    private static String exchangeKey(Cell cell) {
        if (!Nkeys.isCurve(cell.word())) {
            throw cell.problems()
                    .at(cell.place(), "Expected callout xkey to be a valid public xkey, got \"" + cell.word() + "\"");
        }
        return cell.word();
    }
}
