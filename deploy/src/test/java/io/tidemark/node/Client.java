package io.tidemark.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.tidemark.gateway.json.JsonObject;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** A minimal NATS client that can request, subscribe and publish. */
final class Client implements Closeable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final AtomicInteger LAST_INBOX = new AtomicInteger();

    private final Socket socket;
    private final BufferedReader in;
    private final String inbox = "_T" + LAST_INBOX.incrementAndGet();

    Client(Node node) {
        this(node, "");
    }

    /** @param user also the password; empty for none */
    Client(Node node, String user) {
        String login = user.isEmpty() ? "" : ",\"user\":\"" + user + "\",\"pass\":\"" + user + "\"";
        try {
            socket = new Socket(InetAddress.getLoopbackAddress(), node.clientPort());
            socket.setSoTimeout(TIMEOUT_MILLIS);
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
            send("CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true,\"protocol\":1" + login
                    + "}\r\nSUB " + inbox + ".* 1\r\n");
            flush();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    void send(String text) {
        try {
            socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Returns once the node has processed everything sent so far. */
    void flush() {
        send("PING\r\n");
        find("PONG");
    }

    void subscribe(String subject) {
        send("SUB " + subject + " 2\r\n");
        flush();
    }

    void publish(String subject, String text) {
        send("PUB " + subject + " " + text.length() + "\r\n" + text + "\r\n");
    }

    /** The response's payload, or its status if it has no payload. */
    String request(String subject, String body) {
        String reply = inbox + "." + LAST_INBOX.incrementAndGet();
        send("PUB " + subject + " " + reply + " " + body.length() + "\r\n" + body + "\r\n");
        find(reply);
        return line();
    }

    /** A request to the JetStream API. Single quotes in the body stand for double quotes. */
    String api(String operation, String body) {
        return request("$JS.API." + operation, body.replace('\'', '"'));
    }

    JsonObject json(String operation, String body) {
        return JsonObject.read(api(operation, body).getBytes(ISO_8859_1)).orElseThrow();
    }

    /** Skips to the next line that contains the text, and returns that line. */
    String find(String text) {
        for (String line = line(); ; line = line()) {
            if (line.contains(text)) {
                return line;
            }
        }
    }

    private String line() {
        try {
            String line = in.readLine();
            if (line == null) {
                throw new IOException("the node has closed the connection");
            }
            if (line.equals("PING")) {
                send("PONG\r\n");
            }
            return line;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
