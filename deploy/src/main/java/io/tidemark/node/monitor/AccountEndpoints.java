package io.tidemark.node.monitor;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.access.AccountOutline;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.subject.SubjectMappings;
import io.tidemark.node.access.AccessControl;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.monitor.AccountTraffic.Use;
import io.tidemark.node.monitor.Monitoring.BadQueryException;
import io.tidemark.node.monitor.Monitoring.Query;
import io.tidemark.node.process.NodeFacts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The endpoints for accounts and their traffic: {@code /accountz} and {@code /accstatz}. */
public final class AccountEndpoints {
    private final Supplier<NodeConfig> config;
    private final NodeFacts facts;
    private final AccountTraffic use;
    private final Gateway gateway;
    private final AccessControl access;

    AccountEndpoints(
            Supplier<NodeConfig> config, NodeFacts facts, AccountTraffic use, Gateway gateway, AccessControl access) {
        this.config = config;
        this.facts = facts;
        this.use = use;
        this.gateway = gateway;
        this.access = access;
    }

    /** The configured accounts, the JWT accounts loaded so far, and every account that has or had clients. */
    private Map<String, Use> accounts() {
        Map<String, Use> all = new TreeMap<>(use.now());
        all.putIfAbsent("$G", Use.NONE);
        all.putIfAbsent(config.get().authorization().systemAccount(), Use.NONE);
        config.get().authorization().accounts().forEach(account -> all.putIfAbsent(account.name(), Use.NONE));
        access.signedAccounts().ifPresent(signed -> signed.keys().forEach(key -> all.putIfAbsent(key, Use.NONE)));
        all.remove("");
        return all;
    }

    void accountz(Json json, Query query) {
        String wanted = query.text("acc");
        Map<String, Use> accounts = accounts();
        if (!wanted.isEmpty() && !accounts.containsKey(wanted)) {
            throw new BadQueryException("Account " + wanted + " does not exist");
        }
        json.text("server_id", facts.serverId())
                .text("now", Instant.now().toString())
                .text("system_account", config.get().authorization().systemAccount());
        if (wanted.isEmpty()) {
            json.texts("accounts", accounts.keySet());
        } else {
            json.object("account_detail", detail -> detail(detail, wanted, accounts.getOrDefault(wanted, Use.NONE)));
        }
    }

    public boolean exists(String account) {
        NodeConfig.Authorization configured = config.get().authorization();
        return !account.isEmpty()
                && (account.equals("$G")
                        || account.equals(configured.systemAccount())
                        || configured.accounts().stream()
                                .anyMatch(one -> one.name().equals(account))
                        || access.signedAccounts()
                                .filter(signed -> signed.keys().contains(account))
                                .isPresent()
                        || use.hasEnded(account));
    }

    /** One account, as {@code $SYS.REQ.ACCOUNT.*.INFO} shows it. */
    public void info(Json json, String account) {
        detail(json, account, use.now().getOrDefault(account, Use.NONE));
    }

    private AccountOutline outline(String account) {
        return access.signedAccounts()
                .flatMap(signed -> signed.outline(account))
                .or(() -> config.get().authorization().accounts().stream()
                        .filter(one -> one.name().equals(account))
                        .map(NodeConfig.Account::outline)
                        .findFirst())
                .orElse(AccountOutline.EMPTY);
    }

    /** Adds the services that the system account offers to all accounts, and so imports itself too. */
    private static AccountOutline withSystemServices(AccountOutline own, String account) {
        List<AccountOutline.Export> exports = new ArrayList<>(own.exports());
        for (String subject : List.of("$SYS.REQ.ACCOUNT.*.*", "$SYS.REQ.USER.*.INFO")) {
            exports.add(new AccountOutline.Export("service", subject, "Stream", false, List.of(), null));
        }
        List<AccountOutline.Import> imports = new ArrayList<>(own.imports());
        String ofAccount = "$SYS.REQ.ACCOUNT." + account;
        new TreeMap<>(Map.of(
                        "$SYS.REQ.ACCOUNT.PING.CONNZ", ofAccount + ".CONNZ",
                        "$SYS.REQ.ACCOUNT.PING.STATZ", ofAccount + ".STATZ",
                        "$SYS.REQ.USER.INFO", "$SYS.REQ.USER." + account + ".INFO"))
                .forEach((local, subject) ->
                        imports.add(new AccountOutline.Import("service", account, subject, local, true, false)));
        return new AccountOutline(exports, imports, own.token());
    }

    private boolean mayStore(String account) {
        return gateway.account(account).filter(known -> known.store() != null).isPresent()
                || config.get().authorization().jetStreamAccounts().stream()
                        .anyMatch(one -> one.name().equals(account));
    }

    private void detail(Json json, String account, Use use) {
        boolean isSystem = account.equals(config.get().authorization().systemAccount());
        AccountOutline outline = isSystem ? withSystemServices(outline(account), account) : outline(account);
        AccountOutline.JwtView token = outline.token();
        boolean hasJetStream = config.get().jetStream().enabled() && mayStore(account);
        json.text("account_name", account)
                .text("update_time", facts.startedAt().toString())
                .flagIfAny("is_system", isSystem)
                .flag("expired", token != null && token.isExpired())
                .flag("complete", true)
                .flag("jetstream_enabled", hasJetStream)
                .number("leafnode_connections", use.leafs())
                .number("client_connections", use.connections())
                .number("subscriptions", use.subscriptions())
                .text("name_tag", token == null ? account : token.claims().text("name"));
        mappings(json, gateway.router().mappings(account));
        if (!outline.exports().isEmpty()) {
            json.objects("exports", outline.exports(), AccountEndpoints::exported);
        }
        if (!outline.imports().isEmpty()) {
            json.objects("imports", outline.imports(), this::imported);
        }
        if (token != null) {
            token(json, token);
        }
    }

    private static void mappings(Json json, List<SubjectMappings.Mapping> mappings) {
        if (!mappings.isEmpty()) {
            json.object(
                    "mappings",
                    all -> mappings.forEach(one -> all.objects(
                            one.source(),
                            one.destinations(),
                            (row, to) -> row.text("subject", to.subject()).number("weight", to.weight()))));
        }
    }

    private static void exported(Json json, AccountOutline.Export export) {
        json.text("subject", export.subject())
                .text("type", export.type())
                .flagIfAny("token_req", export.needsToken())
                .textIfAny("response_type", export.responseType())
                .textsIfAny("approved_accounts", export.approved());
        if (export.latency() != null) {
            json.object("service_latency", export.latency()::write);
        }
    }

    private void imported(Json json, AccountOutline.Import wanted) {
        json.text("subject", wanted.subject())
                .text("account", wanted.account())
                .text("local_subject", wanted.localSubject())
                .text("type", wanted.type())
                .flag("invalid", !wanted.isGranted())
                .flag("share", wanted.sharesClient())
                .flag("tracking", false);
        if (wanted.isGranted() && wanted.type().equals("service")) {
            outline(wanted.account())
                    .serviceExport(wanted.subject())
                    .map(AccountOutline.Export::latency)
                    .ifPresent(latency -> json.object("latency", latency::write));
        }
    }

    private static void token(Json json, AccountOutline.JwtView token) {
        JsonObject nats = token.claims().object("nats");
        JsonObject revocations = nats.object("revocations");
        Map<String, String> revoked = new TreeMap<>();
        for (String user : revocations.names()) {
            revoked.put(user, Instant.ofEpochSecond(revocations.number(user, 0)).toString());
        }
        json.text("jwt", token.text())
                .text("issuer_key", token.claims().text("iss"))
                .textsIfAny("tags", nats.texts("tags"))
                .copy("decoded_jwt", token.claims())
                .textMapIfAny("revoked_user", revoked);
    }

    /** Accounts without connections are shown with {@code unused=1} only. */
    public void accstatz(Json json, Query query) {
        statz(
                json,
                accounts().entrySet().stream()
                        .filter(entry -> query.flag("unused")
                                || entry.getValue().connections() > 0
                                || entry.getValue().leafs() > 0)
                        .toList());
    }

    /** The traffic of one account. */
    public void statz(Json json, String account) {
        statz(json, List.of(Map.entry(account, use.now().getOrDefault(account, Use.NONE))));
    }

    private void statz(Json json, Collection<Map.Entry<String, Use>> accounts) {
        json.text("server_id", facts.serverId())
                .text("now", Instant.now().toString())
                .objects("account_statz", accounts, (row, entry) -> counts(row, entry.getKey(), entry.getValue()));
    }

    /** Writes an account's connection and traffic counts. Also used in events. */
    public static void counts(Json json, String account, Use use) {
        json.text("acc", account)
                .text("name", account)
                .number("conns", use.connections())
                .number("leafnodes", use.leafs())
                .number("total_conns", (long) use.connections() + use.leafs())
                .number("num_subscriptions", use.subscriptions())
                .object(
                        "sent",
                        sent -> traffic(
                                sent, use.traffic().messagesOut(), use.traffic().bytesOut()))
                .object(
                        "received",
                        received -> traffic(
                                received,
                                use.traffic().messagesIn(),
                                use.traffic().bytesIn()))
                .number("slow_consumers", use.slowConsumers());
    }

    private static void traffic(Json json, long messages, long bytes) {
        json.number("msgs", messages).number("bytes", bytes);
        for (String others : List.of("gateways", "routes", "leafs")) {
            json.object(others, none -> none.number("msgs", 0).number("bytes", 0));
        }
    }
}
