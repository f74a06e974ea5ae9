package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.node.config.ConfigSection.Cell;
import java.util.List;
import java.util.Set;

/** The {@code auth_callout} block: a service that decides who comes in. */
final class CalloutKeys {
    private CalloutKeys() {}

    /** What the block says. */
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
                                "The account key that the service signs with.",
                                (draft, value) -> draft.issuer = issuer(value)),
                        used(
                                "account/acc",
                                "$G",
                                "The account in which the service listens to `" + Callout.SUBJECT + "`.",
                                (draft, value) -> draft.account = value.word()),
                        used(
                                "auth_users/users",
                                "",
                                "Users who come in without it: the service's own.",
                                (draft, value) -> draft.users = words(value)),
                        used(
                                "xkey/key",
                                "",
                                "The service's public curve key: requests are encrypted for it.",
                                (draft, value) -> draft.exchangeKey = exchangeKey(value)),
                        used(
                                "allowed_accounts",
                                "all",
                                "Accounts whose configured users it decides about, too.",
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
