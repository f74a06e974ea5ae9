package io.tidemark.bench.scenario;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.wire.Activity;
import io.tidemark.bench.wire.Connection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Clients connect one after another, subscribe, and stay connected. */
final class Connecting implements Activity {
    private static final int MAX_CLIENTS = 9000;
    private static final int TIMEOUT_MILLIS = 10_000;

    private final int port;
    private final int count;
    private final List<Socket> clients = new ArrayList<>();
    private final byte[] heard = new byte[4096];

    private Connecting(int port, int count) {
        this.port = port;
        this.count = count;
    }

    static Figures run(Run run) throws IOException {
        Connecting all = new Connecting(
                run.cluster().nodes().get(0).port(),
                Math.min(MAX_CLIENTS, run.load().operations()));
        try {
            return run.measure("op", all.count, all);
        } finally {
            for (Socket client : all.clients) {
                client.setSoLinger(true, 0);
                client.close();
            }
        }
    }

    @Override
    public void turn() throws IOException {
        while (!done()) {
            Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
            clients.add(client);
            client.setSoTimeout(TIMEOUT_MILLIS);
            expect(client, "INFO");
            client.getOutputStream()
                    .write(Connection.ascii(
                            "CONNECT {\"verbose\":false}\r\nSUB c." + clients.size() + " 1\r\nPING\r\n"));
            expect(client, "PONG");
        }
    }

    private void expect(Socket client, String word) throws IOException {
        String text = new String(heard, 0, Math.max(0, client.getInputStream().read(heard)), StandardCharsets.UTF_8);
        if (!text.startsWith(word)) {
            throw new CheckFailed("instead of " + word + ": " + text);
        }
    }

    @Override
    public boolean done() {
        return clients.size() == count;
    }

    @Override
    public String progress() {
        return clients.size() + " clients of " + count;
    }
}
