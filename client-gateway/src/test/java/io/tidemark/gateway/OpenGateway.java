package io.tidemark.gateway;

import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.session.info.SessionListener;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A JUnit extension that runs a gateway without streams. The gateway and its clients are closed after each test. */
final class OpenGateway implements AfterEachCallback {
    private final HeapBudget memory;
    private final List<RawClient> clients = new ArrayList<>();
    private Gateway gateway;
    private int port;

    /** Starts a gateway without authentication. */
    OpenGateway() {
        this(HeapBudget.ofThisProcess());
    }

    OpenGateway(HeapBudget memory) {
        this.memory = memory;
        gateway = open(GatewayMain.config(-1, AuthConfig.OPEN));
    }

    private Gateway open(GatewayConfig config) {
        Gateway opened = new Gateway(config, SessionListener.NONE, memory);
        opened.streamsThrough(GatewayMain.NO_STREAMS);
        port = opened.open().get(0);
        return opened;
    }

    /** Replaces the gateway with one that has this auth configuration. */
    void restart(AuthConfig auth) {
        restart(GatewayMain.config(-1, auth));
    }

    /** Replaces the gateway with one that has this listener and auth configuration. */
    void restart(ListenerConfig listener, AuthConfig auth) {
        restart(GatewayMain.config(listener, auth));
    }

    /** Replaces the gateway with one that has this {@code max_payload}. */
    void allowPayload(long bytes) {
        restart(GatewayMain.config(ListenerConfig.plain("127.0.0.1", -1), AuthConfig.OPEN, bytes));
    }

    private void restart(GatewayConfig config) {
        gateway.close();
        gateway = open(config);
    }

    Gateway get() {
        return gateway;
    }

    /** Sends a service's response. Returns false if this node knows of no subscriber for it. */
    boolean answer(InternalService.Request request, Bytes payload) {
        return gateway.outbox()
                .deliver(
                        request.requester().account(),
                        request.reply(),
                        null,
                        request.reply(),
                        "",
                        Bytes.EMPTY,
                        payload);
    }

    int port() {
        return port;
    }

    /** A client that has logged in. */
    RawClient client() throws IOException {
        return known(RawClient.connected(port));
    }

    /** A client that has read INFO and sent nothing. */
    RawClient stranger() throws IOException {
        RawClient client = silent();
        client.line();
        return client;
    }

    /** A client that hasn't even read INFO. */
    RawClient silent() throws IOException {
        return known(new RawClient(port));
    }

    private RawClient known(RawClient client) {
        clients.add(client);
        return client;
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        gateway.close();
    }
}
