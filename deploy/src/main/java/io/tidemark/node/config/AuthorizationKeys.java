package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.refused;
import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.node.config.ConfigDraft.UserDraft;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.syntax.ConfigValue.NumberValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The {@code authorization} block, and the user entries in that block and in accounts. */
final class AuthorizationKeys {
    private static final Set<String> CONNECTION_TYPES =
            Set.of("STANDARD", "WEBSOCKET", "LEAFNODE", "LEAFNODE_WS", "MQTT", "MQTT_WS", "IN_PROCESS");

    private AuthorizationKeys() {}

    static ConfigSection<ConfigDraft> block() {
        return new ConfigSection<>(
                "authorization",
                List.of(
                        used(
                                "user/username",
                                "",
                                "User name, if all clients share one user.",
                                (draft, value) -> draft.user = value.word()),
                        used(
                                "pass/password",
                                "",
                                "Password of `user`, in plain text or as a bcrypt hash.",
                                (draft, value) -> draft.password = value.secret()),
                        used(
                                "token",
                                "",
                                "Token that all clients must present; an alternative to `user` or `users`.",
                                (draft, value) -> draft.token = value.secret()),
                        used(
                                "timeout",
                                "2s",
                                "Time that a client has to authenticate after connecting.",
                                (draft, value) -> draft.authTimeout = seconds(value)),
                        used("users", "", "List of users: see the `users` table.", (draft, value) -> {
                            draft.usersGiven = true;
                            for (Cell cell : value.list()) {
                                add(draft, user(cell), "$G", cell);
                            }
                        }),
                        used(
                                "default_permissions/+default_permission/permissions",
                                "all",
                                "Permissions for users that have none of their own.",
                                (draft, value) -> draft.defaultPermissions = PermissionKeys.read(value)),
                        used(
                                "auth_callout/auth_hook",
                                "",
                                "Delegates authentication to an external service: see `authorization.auth_callout`.",
                                (draft, value) -> draft.callout = CalloutKeys.read(value)),
                        refused("proxy_required")));
    }

    static ConfigSection<UserDraft> users() {
        return new ConfigSection<>(
                "users",
                List.of(
                        used("user/username", "", "User name.", (draft, value) -> draft.name = value.word()),
                        used(
                                "pass/password",
                                "",
                                "Password, in plain text or as a bcrypt hash. Only that of the `no_auth_user` may be empty.",
                                (draft, value) -> {
                                    draft.password = value.word();
                                    draft.emptyPassword = draft.password.isEmpty() ? value : null;
                                }),
                        used(
                                "permission/permissions/authorization",
                                "all",
                                "The user's permissions: `publish`, `subscribe` and `allow_responses`.",
                                (draft, value) -> draft.permissions = PermissionKeys.read(value)),
                        used(
                                "allowed_connection_types/connection_types/clients",
                                "all",
                                "Connection types that the user may use, such as `STANDARD`, `WEBSOCKET` or"
                                        + " `LEAFNODE`.",
                                (draft, value) -> draft.connections = connections(value)),
                        used(
                                "nkey",
                                "",
                                "The user's public nkey, instead of a name and password.",
                                (draft, value) -> draft.nkey = nkey(value)),
                        refused("proxy_required")));
    }

    /** The {@code http_authorization} block. */
    static NodeConfig.ListenerUsers monitoring(Cell cell) {
        ConfigDraft given = new ConfigDraft();
        new ConfigSection<ConfigDraft>(
                        "http_authorization",
                        List.of(
                                used("user/username", "", "", (draft, value) -> draft.user = value.word()),
                                used("pass/password", "", "", (draft, value) -> draft.password = value.secret()),
                                used("token", "", "", (draft, value) -> draft.token = value.secret())))
                .read(cell, given);
        if (given.user.isEmpty() != given.password.isEmpty() || given.user.isEmpty() == given.token.isEmpty()) {
            throw cell.problems().at(cell.place(), "http_authorization needs either a user and a password, or a token");
        }
        return new NodeConfig.ListenerUsers(given.user, given.password, given.token, "");
    }

    static UserDraft user(Cell cell) {
        UserDraft user = new UserDraft();
        users().read(cell, user);
        if (!user.nkey.isEmpty()) {
            if (!user.name.isEmpty() || !user.password.isEmpty()) {
                throw cell.problems().at(cell.place(), "Nkey users can not also have a username or password");
            }
            user.name = user.nkey;
        }
        if (user.name.isEmpty()) {
            throw cell.problems().at(cell.place(), "User entry requires a user");
        }
        return user;
    }

    static void add(ConfigDraft draft, UserDraft user, String account, Cell where) {
        for (UserDraft present : draft.users) {
            if (present.name.equals(user.name)) {
                throw where.problems().at(where.place(), "Duplicate user \"" + user.name + "\" detected");
            }
        }
        user.account = account;
        draft.users.add(user);
    }

    /** An empty password lets everybody in as that user, which only {@code no_auth_user} is meant to do. */
    static void checkEmptyPasswords(ConfigDraft draft) {
        for (UserDraft user : draft.users) {
            Cell empty = user.emptyPassword;
            if (empty != null && !user.name.equals(draft.noAuthUser)) {
                empty.problems().add(empty.place(), empty.emptySecret());
            }
        }
    }

    static String nkey(Cell cell) {
        if (!Nkeys.isUser(cell.word())) {
            throw cell.problems().at(cell.place(), "Not a valid public nkey for a user");
        }
        return cell.word();
    }

    private static List<String> connections(Cell cell) {
        List<String> types = new ArrayList<>();
        for (Cell element : cell.list()) {
            String type = element.word().toUpperCase(Locale.ROOT);
            if (!CONNECTION_TYPES.contains(type)) {
                throw cell.problems().at(cell.place(), "invalid connection types [\"" + type + "\"]");
            }
            types.add(type);
        }
        return types;
    }

    /** A duration, or a number of seconds. */
    static Duration seconds(Cell cell) {
        return cell.value() instanceof NumberValue number ? Duration.ofSeconds(number.number()) : cell.duration();
    }
}
