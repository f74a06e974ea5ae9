package io.tidemark.node.monitor;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.session.info.SessionInfo;
import io.tidemark.gateway.session.info.SessionInfo.SubscriptionInfo;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.node.monitor.Monitoring.BadQueryException;
import io.tidemark.node.monitor.Monitoring.Query;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.stream.model.subject.Subject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The endpoints for clients and their subscriptions: {@code /connz} and {@code /subsz}. */
final class ConnectionEndpoints {
    private final NodeFacts facts;
    private final Gateway gateway;

    ConnectionEndpoints(NodeFacts facts, Gateway gateway) {
        this.facts = facts;
        this.gateway = gateway;
    }

    void connz(Json json, Query query) {
        String state = query.text("state").toLowerCase(Locale.ROOT);
        List<SessionInfo> all = inState(state, query);
        long cid = query.unsigned("cid");
        String account = query.text("acc");
        String user = query.text("user");
        all.removeIf(session -> cid != 0 && session.id() != cid
                || !account.isEmpty() && !session.account().equals(account)
                || !user.isEmpty() && !session.user().equals(user));
        all.removeIf(listensTo(query.text("filter_subject"), account, all).negate());
        all.sort(order(query.text("sort"), state));
        List<SessionInfo> shown =
                all.stream().skip(query.offset()).limit(query.limit()).toList();
        json.text("server_id", facts.serverId())
                .text("now", Instant.now().toString())
                .number("num_connections", shown.size())
                .number("total", cid == 0 ? all.size() : 1)
                .number("offset", query.offset())
                .number("limit", cid == 0 ? query.limit() : 1)
                .objects("connections", shown, (row, session) -> connection(row, session, query));
    }

    private Predicate<SessionInfo> listensTo(String filter, String account, List<SessionInfo> sessions) {
        if (filter.isEmpty() || filter.equals(">")) {
            return session -> true;
        }
        if (account.isEmpty()) {
            throw new BadQueryException("filter by subject only valid with account filtering");
        }
        if (!Subject.isValid(filter)) {
            return session -> false;
        }
        Subject wanted = new Subject(filter);
        Set<Long> open = overlapping(filter, sessions).keySet();
        return session -> session.stoppedAtMillis() == 0
                ? open.contains(session.id())
                : session.subscriptions().stream()
                        .anyMatch(subscription -> wanted.overlaps(new Subject(subscription.subject())));
    }

    /** By connection id: the subscriptions that overlap the pattern, in the accounts of these sessions. */
    private Map<Long, List<Subscription>> overlapping(String pattern, List<SessionInfo> sessions) {
        Map<Long, List<Subscription>> found = new HashMap<>();
        Consumer<Subscription> note =
                one -> found.computeIfAbsent(one.receiver().connection().id(), id -> new ArrayList<>())
                        .add(one);
        for (String account : sessions.stream().map(SessionInfo::account).collect(Collectors.toSet())) {
            gateway.router().eachSubscription(account, pattern, note);
        }
        return found;
    }

    private List<SessionInfo> inState(String state, Query query) {
        List<SessionInfo> all = new ArrayList<>();
        boolean isAll = state.equals("any") || state.equals("all") || state.equals("2");
        boolean isOpen = isAll || state.isEmpty() || state.equals("open") || state.equals("0");
        boolean isClosed = isAll || state.equals("closed") || state.equals("1");
        if (!isOpen && !isClosed) {
            throw new BadQueryException("Error decoding state for " + query.text("state"));
        }
        if (isOpen) {
            all.addAll(gateway.sessions().open());
        }
        if (isClosed) {
            all.addAll(gateway.sessions().closed());
        }
        return all;
    }

    private static Comparator<SessionInfo> order(String sort, String state) {
        long now = System.currentTimeMillis();
        return switch (sort) {
            case "", "cid" -> Comparator.comparingLong(SessionInfo::id);
            case "start" -> Comparator.comparingLong(SessionInfo::startedAtMillis);
            case "uptime" ->
                Comparator.comparingLong(session ->
                        (session.stoppedAtMillis() == 0 ? now : session.stoppedAtMillis()) - session.startedAtMillis());
            case "subs" -> mostFirst(session -> session.subscriptions().count());
            case "pending" -> mostFirst(SessionInfo::pendingBytes);
            case "msgs_to" -> mostFirst(session -> session.traffic().messagesOut());
            case "msgs_from" -> mostFirst(session -> session.traffic().messagesIn());
            case "bytes_to" -> mostFirst(session -> session.traffic().bytesOut());
            case "bytes_from" -> mostFirst(session -> session.traffic().bytesIn());
            case "idle" -> Comparator.comparingLong(SessionInfo::lastActivityAtMillis);
            case "last" -> mostFirst(SessionInfo::lastActivityAtMillis);
            case "rtt" -> mostFirst(SessionInfo::rttNanos);
            case "stop", "reason" -> {
                if (!state.equals("closed") && !state.equals("1")) {
                    throw new BadQueryException("sort by " + sort + " only valid on closed connections");
                }
                yield sort.equals("stop")
                        ? mostFirst(SessionInfo::stoppedAtMillis)
                        : Comparator.comparing(SessionInfo::reason);
            }
            default -> throw new BadQueryException("invalid sorting option: " + sort);
        };
    }

    private static Comparator<SessionInfo> mostFirst(ToLongFunction<SessionInfo> value) {
        return Comparator.comparingLong(value).reversed();
    }

    private static void connection(Json json, SessionInfo session, Query query) {
        boolean isOpen = session.stoppedAtMillis() == 0;
        long end = isOpen ? System.currentTimeMillis() : session.stoppedAtMillis();
        json.number("cid", session.id())
                .text("kind", "Client")
                .text("type", session.transport().type())
                .text("ip", session.address())
                .number("port", session.port())
                .text("start", time(session.startedAtMillis()))
                .text("last_activity", time(session.lastActivityAtMillis()));
        if (!isOpen) {
            json.text("stop", time(session.stoppedAtMillis())).textIfAny("reason", session.reason());
        }
        json.textIfAny("rtt", session.rttNanos() == 0 ? "" : session.rttNanos() / 1000 + "µs")
                .text("uptime", Uptime.of(Duration.ofMillis(end - session.startedAtMillis())))
                .text("idle", Uptime.of(Duration.ofMillis(Math.max(0, end - session.lastActivityAtMillis()))))
                .number("pending_bytes", session.pendingBytes())
                .number("in_msgs", session.traffic().messagesIn())
                .number("out_msgs", session.traffic().messagesOut())
                .number("in_bytes", session.traffic().bytesIn())
                .number("out_bytes", session.traffic().bytesOut())
                .numberIfAny("stalls", session.traffic().stalls())
                .number("subscriptions", session.subscriptions().count())
                .textIfAny("name", session.software().name())
                .textIfAny("lang", session.software().language())
                .textIfAny("version", session.software().version())
                .textIfAny("tls_version", session.transport().tlsVersion())
                .textIfAny("tls_cipher_suite", session.transport().tlsCipher());
        if (query.flag("auth")) {
            String account = session.account().equals("$G") ? "" : session.account();
            json.textIfAny("authorized_user", session.user())
                    .textIfAny("account", account)
                    .textIfAny("name_tag", session.account());
        }
        subscriptions(json, session, query);
    }

    private static void subscriptions(Json json, SessionInfo session, Query query) {
        if (query.text("subs").equals("detail") || query.flag("subscriptions_detail")) {
            json.objects(
                    "subscriptions_list_detail",
                    session.subscriptions().list(),
                    (row, subscription) -> subscription(row, session, subscription));
        } else if (query.flag("subs")) {
            json.textsIfAny(
                    "subscriptions_list",
                    session.subscriptions().list().stream()
                            .map(SubscriptionInfo::subject)
                            .toList());
        }
    }

    private static void subscription(Json json, SessionInfo session, SubscriptionInfo subscription) {
        json.text("subject", subscription.subject())
                .textIfAny("qgroup", subscription.queue())
                .text("sid", subscription.sid())
                .number("msgs", subscription.messages())
                .numberIfAny("max", subscription.max())
                .number("cid", session.id());
    }

    void subsz(Json json, Query query) {
        String test = query.text("test");
        if (!test.isEmpty() && !Subject.isLiteral(test)) {
            throw new BadQueryException("invalid test subject, must be valid publish subject: " + test);
        }
        String account = query.text("acc");
        boolean isListed = query.flag("subs");
        List<SessionInfo> sessions = gateway.sessions().open().stream()
                .filter(session -> account.isEmpty() || session.account().equals(account))
                .sorted(Comparator.comparingLong(SessionInfo::id))
                .toList();
        Map<Long, List<Subscription>> tested = test.isEmpty() ? null : overlapping(test, sessions);
        long total = isListed || !account.isEmpty()
                ? sessions.stream().mapToLong(session -> count(session, tested)).sum()
                : 0;
        json.text("server_id", facts.serverId())
                .text("now", Instant.now().toString())
                .number(
                        "num_subscriptions",
                        account.isEmpty() ? gateway.router().subscriptionCount() : total)
                .number("num_cache", 0)
                .number("num_inserts", 0)
                .number("num_removes", 0)
                .number("num_matches", 0)
                .number("cache_hit_rate", 0)
                .number("max_fanout", 0)
                .number("avg_fanout", 0)
                .number("total", isListed ? total : 0)
                .number("offset", query.offset())
                .number("limit", query.limit());
        if (isListed && total > 0) {
            json.objects(
                    "subscriptions_list",
                    sessions.stream()
                            .flatMap(session ->
                                    matching(session, tested).map(subscription -> Map.entry(session, subscription)))
                            .skip(query.offset())
                            .limit(query.limit())
                            .toList(),
                    (row, entry) -> {
                        String owner = entry.getKey().account();
                        row.text("account", owner).text("account_tag", owner);
                        subscription(row, entry.getKey(), entry.getValue());
                    });
        }
    }

    /** {@code tested} is null to count all subscriptions. */
    private static long count(SessionInfo session, @Nullable Map<Long, List<Subscription>> tested) {
        return tested == null
                ? session.subscriptions().count()
                : matching(session, tested).count();
    }

    private static Stream<SubscriptionInfo> matching(
            SessionInfo session, @Nullable Map<Long, List<Subscription>> tested) {
        return tested == null
                ? session.subscriptions().stream()
                : tested.getOrDefault(session.id(), List.of()).stream().map(SubscriptionInfo::of);
    }

    private static String time(long epochMillis) {
        return Instant.ofEpochMilli(epochMillis).toString();
    }
}
