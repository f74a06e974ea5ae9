package io.tidemark.node.system;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.api.RequestOptionsJson;
import io.tidemark.gateway.subject.InternalSubscriber;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.node.monitor.Monitoring.BadQueryException;
import io.tidemark.node.monitor.Monitoring.Query;
import io.tidemark.node.monitor.MonitoringEndpoints;
import io.tidemark.node.monitor.MonitoringExecutor;
import io.tidemark.node.monitor.MonitoringResponse;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.subject.SubjectFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers requests under {@code $SYS.REQ.}: this node's monitoring data, one account's share of it, and commands such
 * as closing a client. Every node answers. Clients of the system account may ask about everything, other clients only
 * about their own account.
 */
final class SystemRequests {
    private static final Logger LOG = LoggerFactory.getLogger(SystemRequests.class);
    private static final String SERVER = "$SYS.REQ.SERVER.";
    private static final String ACCOUNT = "$SYS.REQ.ACCOUNT.";
    private static final String DEBUG_SUBSCRIBERS = "$SYS.DEBUG.SUBSCRIBERS";
    private static final List<String> OF_EVERY_ACCOUNT =
            List.of(SERVER + "PING.CONNZ", ACCOUNT + "PING.CONNZ", ACCOUNT + "PING.STATZ");

    /** Maps option names in requests to the endpoints' query parameter names. */
    private static final Map<String, String> OPTION_NAMES = Map.of(
            "subscriptions", "subs",
            "account", "acc",
            "consumer", "consumers",
            "direct_consumer", "direct-consumers",
            "leader_only", "leader-only",
            "stream_leader_only", "stream-leader-only",
            "include_unused", "unused");

    private final Gateway gateway;
    private final SystemMessages messages;
    private final MonitoringEndpoints endpoints;
    private final MonitoringExecutor threads;
    private final Supplier<Optional<String>> reload;
    private final Set<String> served = ConcurrentHashMap.newKeySet();

    /** {@code threads} builds the responses. */
    SystemRequests(
            Gateway gateway,
            SystemMessages messages,
            MonitoringEndpoints endpoints,
            MonitoringExecutor threads,
            Supplier<Optional<String>> reload) {
        this.gateway = gateway;
        this.messages = messages;
        this.endpoints = endpoints;
        this.threads = threads;
        this.reload = reload;
    }

    /** Starts answering requests in the system account. */
    void start() {
        served.add(messages.account());
        InternalSubscriber subscriber =
                new InternalSubscriber(gateway.router(), message -> later(messages.account(), message));
        for (String subject : List.of(
                SERVER + "PING",
                SERVER + "PING.*",
                SERVER + messages.serverId() + ".*",
                ACCOUNT + "*.*",
                DEBUG_SUBSCRIBERS)) {
            subscriber.subscribe(messages.account(), subject);
        }
    }

    /** Called when an account has clients, so that they can ask about their own account. */
    void serve(String account) {
        if (served.add(account)) {
            InternalSubscriber subscriber =
                    new InternalSubscriber(gateway.router(), message -> later(account, message));
            OF_EVERY_ACCOUNT.forEach(subject -> subscriber.subscribe(account, subject));
        }
    }

    private void later(String account, Message request) {
        if (request.reply().isEmpty()) {
            return;
        }
        Runnable answering = () -> {
            try {
                answer(account, request);
            } catch (BadQueryException bad) {
                fail(account, request, 400, String.valueOf(bad.getMessage()));
            } catch (RuntimeException failed) {
                LOG.error("request failed subject={}", request.subject(), failed);
                fail(account, request, 500, String.valueOf(failed.getMessage()));
            }
        };
        try {
            threads.execute(answering);
        } catch (RejectedExecutionException busy) {
            fail(account, request, 503, "too many requests are waiting");
        }
    }

    private void answer(String account, Message request) {
        String subject = request.subject();
        if (subject.equals(DEBUG_SUBSCRIBERS)) {
            messages.reply(account, request.reply(), Bytes.utf8(Long.toString(subscribers(request.payload()))));
            return;
        }
        Map<String, String> options = RequestOptionsJson.read(request.payload())
                .orElseThrow(() -> new BadQueryException("the request isn't a JSON object"));
        if (!messages.isMeant(options, RequestOptionsJson.tags(request.payload()))) {
            return;
        }
        if (!account.equals(messages.account())) {
            ofAccount(account, request, account, last(subject), options);
        } else if (subject.startsWith(ACCOUNT)) {
            String wanted = subject.substring(ACCOUNT.length(), subject.lastIndexOf('.'));
            ofAccount(account, request, wanted.equals("PING") ? "" : wanted, last(subject), options);
        } else {
            ofServer(request, subject.equals(SERVER + "PING") ? "STATSZ" : last(subject), options);
        }
    }

    private static String last(String subject) {
        return subject.substring(subject.lastIndexOf('.') + 1);
    }

    private void ofServer(Message request, String name, Map<String, String> options) {
        switch (name) {
            case "IDZ" -> messages.reply(messages.account(), request.reply(), messages.identity());
            case "STATSZ" -> messages.reply(messages.account(), request.reply(), statsz());
            case "KICK" -> kick(request, options);
            case "RELOAD" -> reload(request);
            default -> {
                MonitoringResponse page = endpoints.find(name.toLowerCase(Locale.ROOT));
                if (page == null) {
                    fail(messages.account(), request, 501, name + " is not supported");
                } else {
                    Query query = query(options, name.equals("HEALTHZ"));
                    if (!name.equals("JSZ")
                            || !query.flag("leader-only")
                            || endpoints.jetStream().isMetaLeader()) {
                        data(messages.account(), request, json -> page.write(json, query));
                    }
                }
            }
        }
    }

    /** The statistics that dashboards poll every few seconds. */
    Bytes statsz() {
        return Json.object(json -> json.object("server", messages::server).object("statsz", endpoints.node()::statsz));
    }

    private void kick(Message request, Map<String, String> options) {
        long cid = new Query(options).unsigned("cid");
        if (cid == 0) {
            return;
        }
        if (gateway.sessions().kick(cid)) {
            messages.reply(
                    messages.account(), request.reply(), Json.object(json -> json.object("server", messages::server)));
        } else {
            fail(messages.account(), request, 500, "no such client or leafnode id");
        }
    }

    /** A reload must address one server by its id; a single request can't reload all nodes. */
    private void reload(Message request) {
        String problem = request.subject().startsWith(SERVER + "PING")
                ? "RELOAD is for one server: ask it by its id"
                : reload.get().orElse("");
        if (problem.isEmpty()) {
            messages.reply(
                    messages.account(), request.reply(), Json.object(json -> json.object("server", messages::server)));
        } else {
            fail(messages.account(), request, 500, problem);
        }
    }

    /** {@code wanted} is empty for a request about all accounts. */
    private void ofAccount(String from, Message request, String wanted, String name, Map<String, String> options) {
        Map<String, String> limited = new HashMap<>(options);
        if (!wanted.isEmpty()) {
            // Endpoints accept the account under either name.
            limited.put("account", wanted);
            limited.put("acc", wanted);
        }
        switch (name) {
            case "CONNZ", "SUBSZ", "LEAFZ" -> {
                if (name.equals("SUBSZ")) {
                    limited.put("subscriptions", "true");
                }
                MonitoringResponse page = endpoints.find(name.toLowerCase(Locale.ROOT));
                if (page != null) {
                    data(from, request, json -> page.write(json, query(limited, false)));
                }
            }
            case "STATZ" -> {
                if (wanted.isEmpty()) {
                    data(from, request, json -> endpoints.accounts().accstatz(json, query(limited, false)));
                } else {
                    data(from, request, json -> endpoints.accounts().statz(json, wanted));
                }
            }
            case "INFO" -> {
                if (endpoints.accounts().exists(wanted)) {
                    data(from, request, json -> endpoints.accounts().info(json, wanted));
                } else {
                    fail(from, request, 500, "Account " + wanted + " does not exist");
                }
            }
            case "JSZ" -> data(from, request, json -> endpoints.jetStream().account(json, wanted));
            case "CONNS" ->
                messages.connections(wanted).ifPresent(event -> messages.reply(from, request.reply(), event));
            default -> fail(from, request, 501, name + " is not supported");
        }
    }

    /**
     * Counts the subscriptions in the system account that match the payload: a subject, optionally followed by a space
     * and a queue group.
     */
    private long subscribers(Bytes payload) {
        String[] wanted = payload.utf8().strip().split("\\s+", 2);
        return gateway.sessions().open().stream()
                .filter(session -> session.account().equals(messages.account()))
                .flatMap(session -> session.subscriptions().stream())
                .filter(subscription -> SubjectFilter.of(subscription.subject()).matches(wanted[0])
                        && (wanted.length < 2 || subscription.queue().equals(wanted[1])))
                .count();
    }

    private static Query query(Map<String, String> options, boolean asTheyAre) {
        if (asTheyAre) {
            return new Query(options);
        }
        Map<String, String> named = new HashMap<>();
        options.forEach((name, value) -> named.put(OPTION_NAMES.getOrDefault(name, name), value));
        return new Query(named);
    }

    private void data(String account, Message request, Consumer<Json> fields) {
        messages.reply(
                account,
                request.reply(),
                Json.object(json -> json.object("server", messages::server).object("data", fields)));
    }

    private void fail(String account, Message request, int code, String text) {
        messages.reply(
                account,
                request.reply(),
                Json.object(json -> json.object("server", messages::server)
                        .object("error", error -> error.number("code", code).text("description", text))));
    }
}
