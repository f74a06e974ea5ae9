package io.tidemark.gateway;

import io.tidemark.gateway.api.ApiLoop;
import io.tidemark.gateway.api.ApiRouter;
import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ClientDescription;
import io.tidemark.gateway.api.request.Handling;
import io.tidemark.gateway.json.api.AdvisoryJson.ClientView;
import io.tidemark.gateway.session.Sessions;
import io.tidemark.gateway.session.info.SessionInfo;
import io.tidemark.gateway.session.limit.DefaultDomains;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.wire.ServerInfo;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Passes messages that clients publish under {@code $JS.} to the JetStream API. Each event loop batches its acks until
 * the end of its current burst of reads.
 */
final class JetStreamService implements InternalService {
    /** The subjects that the API serves. */
    static final List<String> SUBJECTS = List.of("$JS.API.>", "$JS.ACK.>", "$JS.FC.>", "$JS.SNAPSHOT.>");

    private final ApiRouter api;
    private final Gateway gateway;
    private final String ofDomain;
    private final DefaultDomains defaultDomains;
    private final Map<Integer, ApiLoop> loops = new ConcurrentHashMap<>();

    /** {@code ofDomain} is the API prefix of this node's JetStream domain; empty if the node has no domain. */
    JetStreamService(ApiRouter api, Gateway gateway, String ofDomain, DefaultDomains defaultDomains) {
        this.defaultDomains = defaultDomains;
        this.ofDomain = ofDomain;
        this.api = api;
        this.gateway = gateway;
    }

    @Override
    public boolean offer(Request request) {
        Requester requester = request.requester();
        if (request.subject().startsWith("$JS.API.") && usesImportedApiOnly(requester.account())) {
            return false;
        }
        if (defaultDomains.sharesApi(requester.account()) && api.isDisabledFor(requester.account())) {
            return false; // the other side of a leaf node connection answers
        }
        ApiLoop loop = loops.get(requester.loop());
        if (loop == null) {
            loop = loops.computeIfAbsent(requester.loop(), this::newLoop);
        }
        ApiRequest apiRequest = new ApiRequest(
                requester.account(),
                withoutDomain(request.subject()),
                request.reply(),
                request.headers(),
                request.payload(),
                new Client(requester, gateway.sessions()));
        return api.handle(apiRequest, loop) == Handling.HANDLED;
    }

    /**
     * An account without JetStream that imports the account info gets no responders for the subjects that it doesn't
     * import. Client libraries go on after that, but not after an error.
     */
    private boolean usesImportedApiOnly(String account) {
        return api.isDisabledFor(account)
                && !gateway.router()
                        .destination(account, "$JS.API.INFO")
                        .account()
                        .equals(account);
    }

    private String withoutDomain(String subject) {
        return !ofDomain.isEmpty() && subject.startsWith(ofDomain)
                ? "$JS.API." + subject.substring(ofDomain.length())
                : subject;
    }

    private ApiLoop newLoop(int number) {
        return api.newLoop((stream, operation) -> gateway.submit(number, stream, operation));
    }

    @Override
    public void burstEnded(int number) {
        ApiLoop loop = loops.get(number);
        if (loop != null) {
            loop.flush();
        }
    }

    /** Describes the requesting client. The session is looked up only on demand. */
    private record Client(Requester requester, Sessions sessions) implements ClientDescription {
        @Override
        public ClientView view() {
            return sessions.find(requester.connectionId()).map(this::view).orElseGet(this::gone);
        }

        @Override
        public boolean mayPublish(String subject) {
            return requester.mayPublish().test(subject);
        }

        private ClientView view(SessionInfo session) {
            ServerInfo server = sessions.info();
            return new ClientView(
                    TimeUnit.MILLISECONDS.toNanos(session.startedAtMillis()),
                    session.address(),
                    session.id(),
                    session.account(),
                    session.user(),
                    session.software().name(),
                    session.software().language(),
                    session.software().version(),
                    server.identity().serverName(),
                    server.cluster().name());
        }

        private ClientView gone() {
            return new ClientView(
                    0, "", requester.connectionId(), requester.account(), requester.user(), "", "", "", "", "");
        }
    }
}
