package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.ignored;
import static io.tidemark.node.config.ConfigSection.refused;
import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.gateway.access.AccountOutline;
import io.tidemark.gateway.access.ClientLimits;
import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import io.tidemark.node.config.ConfigDraft.AccountDraft;
import io.tidemark.node.config.ConfigDraft.UserDraft;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.NodeConfig.Account;
import io.tidemark.node.config.syntax.ConfigValue.Entry;
import io.tidemark.node.config.syntax.ConfigValue.MapValue;
import java.util.List;

/** The {@code accounts} block. */
final class AccountKeys {
    private AccountKeys() {}

    static ConfigSection<AccountDraft> block() {
        return new ConfigSection<>(
                "accounts",
                List.of(
                        used("users", "", "The account's users: see the `users` table.", (draft, value) -> {
                            for (Cell user : value.list()) {
                                draft.users.add(AuthorizationKeys.user(user));
                            }
                        }),
                        used(
                                "jetstream",
                                "off",
                                "Enables JetStream for the account: `enabled`, or a block of limits such as"
                                        + " `max_memory`, `max_file`, `max_streams` and `max_consumers`.",
                                (draft, value) -> jetStream(draft, value)),
                        used(
                                "limits",
                                "none",
                                "Limits for the account's clients: `max_connections` and `max_leafnodes`"
                                        + " (across the cluster), `max_subscriptions` (per connection) and"
                                        + " `max_payload`.",
                                (draft, value) -> draft.connections = connections(value)),
                        used(
                                "exports",
                                "",
                                "Subjects that other accounts may import: `{ stream: … }` or `{ service: …"
                                        + " }`. Add `accounts` to restrict an export to the listed accounts.",
                                (draft, value) ->
                                        value.list().forEach(cell -> draft.exports.add(SharingKeys.export(cell)))),
                        used(
                                "imports",
                                "",
                                "Subjects imported from other accounts: `{ stream: { account: …, subject: …"
                                        + " }, to: … }`, or the same with `service`.",
                                (draft, value) ->
                                        value.list().forEach(cell -> draft.imports.add(SharingKeys.importFrom(cell)))),
                        used(
                                "mappings/maps",
                                "",
                                "Rewrites the subjects that clients publish to: `from: to`, or weighted,"
                                        + " `from: [{ dest: …, weight: 20% }, …]`.",
                                (draft, value) -> draft.mappings = SharingKeys.mappings(value)),
                        used(
                                "default_permissions",
                                "all",
                                "Permissions for the account's users that have none of their own.",
                                (draft, value) -> draft.defaultPermissions = PermissionKeys.read(value)),
                        refused("nkey"),
                        refused("msg_trace/trace_dest")));
    }

    static void read(ConfigDraft draft, Cell cell) {
        if (!(cell.value() instanceof MapValue map)) {
            for (Cell name : cell.list()) {
                draft.accounts.add(new Account(
                        name.word(), false, AccountCaps.UNLIMITED, ClientLimits.NONE, AccountOutline.EMPTY));
            }
            return;
        }
        for (Entry entry : map.entries().values()) {
            if (cell.problems().definesVariable(entry) && !isAlsoAccount(entry, cell.problems())) {
                continue;
            }
            if (entry.key().equals("$G")) {
                cell.problems().add(entry.place(), "\"$G\" is a Reserved Account");
                continue;
            }
            AccountDraft account = new AccountDraft();
            Cell inner = new Cell(entry.place(), entry.key(), entry.value(), cell.problems());
            block().read(inner, account);
            draft.sharing.put(entry.key(), account);
            draft.accounts.add(new Account(
                    entry.key(),
                    account.jetStream,
                    account.limits,
                    account.connections,
                    AccountSharing.outline(account)));
            for (UserDraft user : account.users) {
                if (user.permissions == null) {
                    user.permissions = account.defaultPermissions;
                }
                AuthorizationKeys.add(draft, user, entry.key(), inner);
            }
        }
    }

    /** In nats-server, a variable among the accounts is no account. It stays one if releases could read it as one. */
    private static boolean isAlsoAccount(Entry variable, Problems problems) {
        ConfigSection<AccountDraft> account = block();
        return variable.value() instanceof MapValue map
                && map.entries().keySet().stream()
                        .allMatch(key ->
                                !key.equalsIgnoreCase("users") && (account.knows(key) || problems.isVariable(key)));
    }

    private static final class ConnectionsDraft {
        long connections = -1;
        long leafs = -1;
        long subscriptions = -1;
        long payload = -1;
    }

    private static ClientLimits connections(Cell cell) {
        ConnectionsDraft limits = new ConnectionsDraft();
        new ConfigSection<ConnectionsDraft>(
                        "accounts.limits",
                        List.of(
                                used(
                                        "max_connections/max_conn",
                                        "",
                                        "",
                                        (draft, value) -> draft.connections = value.number()),
                                used(
                                        "max_subscriptions/max_subs",
                                        "",
                                        "",
                                        (draft, value) -> draft.subscriptions = value.number()),
                                used("max_payload/max_pay", "", "", (draft, value) -> draft.payload = value.number()),
                                used(
                                        "max_leafnodes/max_leafs",
                                        "",
                                        "",
                                        (draft, value) -> draft.leafs = value.number())))
                .read(cell, limits);
        return new ClientLimits(limits.connections, limits.leafs, limits.subscriptions, limits.payload);
    }

    private static final class LimitsDraft {
        long memory = -1;
        long storage = -1;
        int streams = -1;
        int consumers = -1;
        int ackPending = -1;
        long memoryStream = -1;
        long storageStream = -1;
        boolean bytesRequired;
    }

    private static void jetStream(AccountDraft account, Cell cell) {
        if (!(cell.value() instanceof MapValue)) {
            account.jetStream = JetStreamKeys.isEnabled(cell);
            return;
        }
        account.jetStream = true;
        LimitsDraft limits = new LimitsDraft();
        new ConfigSection<LimitsDraft>(
                        "accounts.jetstream",
                        List.of(
                                used(
                                        "max_memory/max_mem/mem/memory",
                                        "",
                                        "",
                                        (draft, value) -> draft.memory = value.size()),
                                used(
                                        "max_store/max_file/max_disk/store/disk",
                                        "",
                                        "",
                                        (draft, value) -> draft.storage = value.size()),
                                used("max_streams/streams", "", "", (draft, value) -> draft.streams = value.count()),
                                used(
                                        "max_consumers/consumers",
                                        "",
                                        "",
                                        (draft, value) -> draft.consumers = value.count()),
                                used("+templates", "", "", (draft, value) -> account.templates = value.list()),
                                ignored("cluster_traffic", ""),
                                used(
                                        "max_bytes_required/max_stream_bytes/max_bytes",
                                        "",
                                        "",
                                        (draft, value) -> draft.bytesRequired = value.flag()),
                                used(
                                        "mem_max_stream_bytes/memory_max_stream_bytes",
                                        "",
                                        "",
                                        (draft, value) -> draft.memoryStream = value.size()),
                                used(
                                        "disk_max_stream_bytes/store_max_stream_bytes",
                                        "",
                                        "",
                                        (draft, value) -> draft.storageStream = value.size()),
                                used("max_ack_pending", "", "", (draft, value) -> draft.ackPending = value.count())))
                .read(cell, limits);
        account.limits = new AccountCaps(
                limits.memory,
                limits.storage,
                limits.streams,
                limits.consumers,
                limits.ackPending,
                limits.memoryStream,
                limits.storageStream,
                limits.bytesRequired);
    }
}
