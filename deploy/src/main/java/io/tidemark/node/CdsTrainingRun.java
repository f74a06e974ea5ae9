package io.tidemark.node;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Exercises a node once as a client would: creates streams, publishes and consumes. Runs when the distribution is
 * built, so that the CDS archive contains the classes needed for startup and first use.
 */
final class CdsTrainingRun {
    /** Generous, because the build must succeed on a heavily loaded machine. */
    private static final int TIMEOUT_MILLIS = 300_000;

    private final Socket socket;
    private final BufferedReader in;

    private CdsTrainingRun(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Throws {@link IOException} if the node doesn't respond as expected. */
    static void of(Node node, int replicas) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.clientPort())) {
            new CdsTrainingRun(socket).play(replicas);
        }
    }

    private void play(int replicas) throws IOException {
        send("CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true,\"protocol\":1}\r\nPING\r\n");
        expect("PONG");
        send("SUB _R.> 1\r\n");
        ask("$JS.API.INFO", "", "account_info_response");
        // A second stream is placed by a different code path than the first.
        for (String name : List.of("S", "R")) {
            ask(
                    "$JS.API.STREAM.CREATE." + name,
                    "{\"name\":\"" + name + "\",\"num_replicas\":" + replicas + ",\"subjects\":[\"" + name + "\"]}",
                    "stream_create_response");
        }
        for (int i = 0; i < 100; i++) {
            request("R", "message " + i);
        }
        expect("\"seq\":100");
        ask(
                "$JS.API.CONSUMER.CREATE.R.c",
                "{\"stream_name\":\"R\",\"config\":{\"durable_name\":\"c\",\"ack_policy\":\"explicit\"}}",
                "consumer_create_response");
        request("$JS.API.CONSUMER.MSG.NEXT.R.c", "{\"batch\":100,\"no_wait\":true}");
        expect("message 99");
        ask("$JS.API.STREAM.INFO.R", "", "stream_info_response");
        request("$JS.API.STREAM.DELETE.R", "");
        expect("stream_delete_response");
    }

    /**
     * Retries until the response is not an error: the cluster must form first, and may briefly lose its leaders on a
     * busy machine.
     */
    private void ask(String subject, String body, String response) throws IOException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        while (true) {
            request(subject, body);
            String answer = find(response);
            if (!answer.contains("\"error\"")) {
                return;
            }
            if (System.nanoTime() > deadlineNanos) {
                throw new IOException("no " + response + " but " + answer);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    private void request(String subject, String body) throws IOException {
        send("PUB " + subject + " _R.x " + body.length() + "\r\n" + body + "\r\n");
    }

    private void send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        socket.getOutputStream().flush();
    }

    private void expect(String part) throws IOException {
        String line = find(part);
        if (line.contains("\"error\"")) {
            throw new IOException("expected " + part + ", heard " + line);
        }
    }

    private String find(String part) throws IOException {
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            if (line.contains(part) || line.contains("\"error\"")) {
                return line;
            }
            if (line.startsWith("-ERR")) {
                throw new IOException("expected " + part + ", heard " + line);
            }
        }
        throw new IOException("expected " + part + ", the connection ended");
    }
}
