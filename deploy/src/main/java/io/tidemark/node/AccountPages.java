package io.tidemark.node;

import io.tidemark.gateway.json.Json;
import io.tidemark.node.AccountTraffic.Use;
import io.tidemark.node.Monitoring.BadQueryException;
import io.tidemark.node.Monitoring.Query;
import io.tidemark.node.config.NodeConfig;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Accounts and what goes through them: {@code /accountz} and {@code /accstatz}. */
final class AccountPages {
    private final Supplier<NodeConfig> config;
    private final NodeFacts facts;
    private final AccountTraffic use;

    AccountPages(Supplier<NodeConfig> config, NodeFacts facts, AccountTraffic use) {
        this.config = config;
        this.facts = facts;
        this.use = use;
    }

    /** The accounts of the configuration, and those that clients are or were in. */
    private Map<String, Use> accounts() {
        Map<String, Use> all = new TreeMap<>(use.now());
        all.putIfAbsent("$G", Use.NONE);
        all.putIfAbsent(config.get().authorization().systemAccount(), Use.NONE);
        config.get().authorization().accounts().forEach(account -> all.putIfAbsent(account.name(), Use.NONE));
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

    /** One account, as {@code $SYS.REQ.ACCOUNT.*.INFO} shows it. */
    void info(Json json, String account) {
        detail(json, account, use.now().getOrDefault(account, Use.NONE));
    }

    private void detail(Json json, String account, Use use) {
        boolean hasJetStream = config.get().jetStream().enabled()
                && config.get().authorization().jetStreamAccounts().stream()
                        .anyMatch(one -> one.name().equals(account));
        json.text("account_name", account)
                .text("update_time", facts.startedAt().toString())
                .flagIfAny(
                        "is_system", account.equals(config.get().authorization().systemAccount()))
                .flag("expired", false)
                .flag("complete", true)
                .flag("jetstream_enabled", hasJetStream)
                .number("leafnode_connections", 0)
                .number("client_connections", use.connections())
                .number("subscriptions", use.subscriptions())
                .text("name_tag", account);
    }

    /** Accounts without connections are shown with {@code unused=1} only. */
    void accstatz(Json json, Query query) {
        statz(
                json,
                accounts().entrySet().stream()
                        .filter(entry ->
                                query.flag("unused") || entry.getValue().connections() > 0)
                        .toList());
    }

    /** The traffic of one account. */
    void statz(Json json, String account) {
        statz(json, List.of(Map.entry(account, use.now().getOrDefault(account, Use.NONE))));
    }

    private void statz(Json json, Collection<Map.Entry<String, Use>> accounts) {
        json.text("server_id", facts.serverId())
                .text("now", Instant.now().toString())
                .objects("account_statz", accounts, (row, entry) -> counts(row, entry.getKey(), entry.getValue()));
    }

    /** Connections and traffic of an account, also within events. */
    static void counts(Json json, String account, Use use) {
        json.text("acc", account)
                .text("name", account)
                .number("conns", use.connections())
                .number("leafnodes", 0)
                .number("total_conns", use.connections())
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
