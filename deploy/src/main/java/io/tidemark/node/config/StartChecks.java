package io.tidemark.node.config;

import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.route.Routes;
import io.tidemark.gateway.session.link.LeafRemote;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.stream.model.subject.Subject;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates combinations of settings.  */
final class StartChecks {
    private StartChecks() {}

    /** Throws {@link ConfigException}. */
    static void ofDraft(ConfigDraft draft) {
        if (!draft.user.isEmpty() && !draft.token.isEmpty()) {
            throw new ConfigException("Cannot have a user/pass and token");
        }
        if (!draft.user.isEmpty() && draft.usersGiven) {
            throw new ConfigException("Can not have a single user/pass and a users array");
        }
        if (!draft.token.isEmpty() && draft.usersGiven) {
            throw new ConfigException("Can not have a token and a users array");
        }
        if (draft.topStoreDirectory != null && draft.jetStream.storeDirectory != null) {
            throw new ConfigException("Duplicate 'store_dir' configuration");
        }
    }

    /** Throws {@link ConfigException}. */
    static void ofConfig(NodeConfig config, ConfigDraft draft) {
        NodeConfig.Limits limits = config.limits();
        if (limits.maxPayload() > limits.maxPending()) {
            throw new ConfigException("max_payload (" + limits.maxPayload() + ") cannot be higher than max_pending ("
                    + limits.maxPending() + ")");
        }
        if (config.cluster() != null && limits.maxPayload() > Routes.MAX_MESSAGE_BYTES) {
            throw new ConfigException("max_payload (" + limits.maxPayload()
                    + ") is more than the links between a cluster's nodes carry: " + Routes.MAX_MESSAGE_BYTES
                    + " at most");
        }
        if (limits.lameDuckGrace().compareTo(limits.lameDuckDuration()) >= 0) {
            throw new ConfigException("lame duck grace period ("
                    + limits.lameDuckGrace().toSeconds() + "s) should be strictly lower than lame duck duration ("
                    + limits.lameDuckDuration().toSeconds() + "s)");
        }
        checkNoAuthUser(config.authorization(), config.authorization().noAuthUser());
        NodeConfig.WebSocket webSocket = config.webSocket();
        if (webSocket != null) {
            checkNoAuthUser(config.authorization(), webSocket.users().noAuthUser());
            checkSingleUser(webSocket.users(), draft);
        }
        if (config.operators() != null) {
            checkOperatorsDecide(draft);
        }
        if (!draft.jetStream.templates.isEmpty()
                && (!config.authorization().hasOnlyDefaultAccount() || config.operators() != null)) {
            throw new ConfigException(
                    "jetstream.templates is for the default account, which has no JetStream beside other accounts");
        }
        checkCallout(draft);
        config.defaultDomains().forEach((account, domain) -> checkDefaultDomain(config, account, domain));
        checkLeafNodes(config);
        if (config.operators() == null && !draft.sentinel.isEmpty()) {
            throw new ConfigException("default sentinel requires operators and accounts");
        }
        if (config.encryption().monitor() && config.encryption().tls() == null) {
            throw new ConfigException("TLS cert and key required for HTTPS");
        }
        if (draft.webSocket != null
                && config.webSocket() != null
                && !draft.webSocket.noTls
                && draft.webSocket.tls == null) {
            throw new ConfigException("websocket requires TLS configuration");
        }
        NodeConfig.Cluster cluster = config.cluster();
        if (cluster != null && draft.jetStream.enabled) {
            if (draft.serverName.isEmpty()) {
                throw new ConfigException("jetstream cluster requires `server_name` to be set");
            }
            if (cluster.name().isEmpty()) {
                throw new ConfigException("jetstream cluster requires `cluster.name` to be set");
            }
        }
    }

    /** In operator mode only JWTs determine which users may connect, so users and accounts in the file are rejected. */
    private static void checkOperatorsDecide(ConfigDraft draft) {
        if (!draft.operators.isEmpty() && !draft.trustedKeys.isEmpty()) {
            throw new ConfigException("set only one of operator and trusted_keys");
        }
        if (!draft.accounts.isEmpty()) {
            throw new ConfigException("operators do not allow Accounts to be configured directly");
        }
        if (!draft.users.isEmpty() || !draft.user.isEmpty() || !draft.token.isEmpty()) {
            throw new ConfigException("operators do not allow users to be configured directly");
        }
        if (draft.callout != null) {
            throw new ConfigException("operators do not allow authorization callouts to be configured directly");
        }
        if (!draft.leafNodes.users.isEmpty() || !draft.leafNodes.nkey.isEmpty()) {
            throw new ConfigException("operator mode does not allow specifying users in leafnode config");
        }
    }

    private static void checkDefaultDomain(NodeConfig config, String account, String domain) {
        checkAccount(config, account, "default_js_domain");
        String entry = "default_js_domain: \"" + account + "\" ";
        if (config.operators() != null && !Nkeys.isAccount(account)) {
            throw new ConfigException(entry + "is not a public account nkey");
        }
        if (account.equals(config.authorization().systemAccount())) {
            throw new ConfigException(entry + "is the system account");
        }
        if (domain.isEmpty()) {
            return;
        }
        if (!Subject.isValid(domain) || !Subject.isLiteral(domain)) {
            throw new ConfigException(entry + "has the invalid domain \"" + domain + "\"");
        }
        if (config.authorization().accounts().stream()
                .anyMatch(known -> known.name().equals(account) && known.jetStream())) {
            throw new ConfigException(entry + "has JetStream enabled on this node");
        }
    }

    private static void checkLeafNodes(NodeConfig config) {
        NodeConfig.LeafNodes leafNodes = config.leafNodes();
        if (leafNodes == null) {
            return;
        }
        checkAccount(config, leafNodes.account(), "leafnode authorization");
        leafNodes.users().forEach(user -> checkAccount(config, user.account(), "leafnode authorization"));
        for (LeafRemote remote : leafNodes.remotes()) {
            String account = remote.account();
            if (config.operators() != null && !Nkeys.isAccount(account)) {
                throw new ConfigException("operator mode requires account nkeys in remotes: \"" + account + "\"");
            }
            checkAccount(config, account, "leafnode remote");
        }
    }

    /** Not checked in operator mode, in which accounts are resolved on demand. */
    private static void checkAccount(NodeConfig config, String account, String where) {
        NodeConfig.Authorization authorization = config.authorization();
        if (config.operators() == null
                && !account.isEmpty()
                && !account.equals("$G")
                && !account.equals(authorization.systemAccount())
                && authorization.accounts().stream()
                        .noneMatch(known -> known.name().equals(account))) {
            throw new ConfigException("cannot find local account \"" + account + "\" specified in " + where);
        }
    }

    private static void checkCallout(ConfigDraft draft) {
        for (String allowed : draft.callout == null ? List.<String>of() : draft.callout.accounts()) {
            if (draft.accounts.stream().noneMatch(account -> account.name().equals(allowed))) {
                throw new ConfigException(
                        "auth_callout allowed account \"" + allowed + "\" not found in configured accounts");
            }
        }
    }

    private static void checkSingleUser(NodeConfig.ListenerUsers users, ConfigDraft draft) {
        String what = !users.user().isEmpty() ? "username" : !users.token().isEmpty() ? "token" : "";
        if (!what.isEmpty() && !draft.users.isEmpty()) {
            throw new ConfigException(
                    "websocket authentication " + what + " not compatible with presence of users/nkeys");
        }
    }

    private static void checkNoAuthUser(NodeConfig.Authorization authorization, String noAuthUser) {
        Set<String> names = new HashSet<>();
        authorization.users().forEach(user -> names.add(user.name()));
        if (!noAuthUser.isEmpty() && !names.contains(noAuthUser)) {
            throw new ConfigException("no_auth_user: \"" + noAuthUser + "\" "
                    + (names.isEmpty()
                            ? "present, but users/nkeys are not defined"
                            : "not present as user or nkey in authorization block or account configuration"));
        }
    }
}
