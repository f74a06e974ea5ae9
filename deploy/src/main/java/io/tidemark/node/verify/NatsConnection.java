package io.tidemark.node.verify;

import io.tidemark.gateway.access.key.HubCredentials;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.listener.HubTls;
import io.tidemark.gateway.wire.WireText;
import io.tidemark.storage.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.UUID;

/**
 * As much of a NATS client as {@code verify} needs: one inbox, and blocking reads. Client libraries parse headers into
 * maps, but a hash covers their exact bytes.
 */
final class NatsConnection implements Closeable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int DEFAULT_PORT = 4222;
    private static final int MAX_LINE_BYTES = 1 << 20;
    private static final int MAX_MESSAGE_BYTES = 128 << 20;

    private final String inbox = "_INBOX." + UUID.randomUUID();
    private Socket socket = new Socket();
    private InputStream in = InputStream.nullInputStream();

    /** A message to the inbox. {@code reply} and {@code headers} are empty if it has none. */
    record Received(String subject, String reply, Bytes headers, Bytes payload) {}

    /**
     * Connects and logs in. The URL may have a user and a password, or a token.
     *
     * @param tls used if the server requires TLS or the URL's scheme is {@code tls}
     */
    void open(URI url, HubCredentials credentials, HubTls tls) throws IOException {
        int port = url.getPort() < 0 ? DEFAULT_PORT : url.getPort();
        socket.connect(new InetSocketAddress(url.getHost(), port), TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = socket.getInputStream();
        JsonObject info = JsonObject.read(line().replaceFirst("^INFO", "").getBytes(StandardCharsets.UTF_8))
                .orElseThrow(() -> new IOException("this isn't a NATS server"));
        if (info.flag("tls_required") || url.getScheme().equals("tls")) {
            socket = tls.encrypt(socket, url.getHost(), port);
        }
        in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
        String[] user = Objects.requireNonNullElse(url.getUserInfo(), "").split(":", 2);
        Bytes connect = Json.object(json -> credentials
                .as(user[0], user.length > 1 ? user[1] : "")
                .write(
                        json.flag("verbose", false).flag("headers", true).flag("no_responders", true),
                        info.text("nonce")));
        send("CONNECT " + connect.utf8() + "\r\nSUB " + inbox + " 1\r\n");
    }

    /** Publishes a request, whose responses {@link #receive} returns. */
    void request(String subject, String body) throws IOException {
        send("PUB " + subject + " " + inbox + " " + Bytes.utf8(body).size() + "\r\n" + body + "\r\n");
    }

    Received receive() throws IOException {
        while (true) {
            String line = line();
            if (line.startsWith("MSG ") || line.startsWith("HMSG ")) {
                return message(line.split(" +", -1));
            } else if (line.equals("PING")) {
                send("PONG\r\n");
            } else if (line.startsWith("-ERR")) {
                throw new IOException("the server says " + line);
            }
        }
    }

    private Received message(String[] words) throws IOException {
        int sizes = words[0].equals("HMSG") ? 2 : 1;
        int size = Integer.parseInt(words[words.length - 1]);
        int headerSize = sizes == 2 ? Integer.parseInt(words[words.length - 2]) : 0;
        if (headerSize < 0 || headerSize > size || size > MAX_MESSAGE_BYTES) {
            throw new IOException("the server announces a message of " + size + " bytes");
        }
        Bytes data = Bytes.wrap(in.readNBytes(size));
        line();
        return new Received(
                words[1],
                words.length > 3 + sizes ? words[3] : "",
                data.slice(0, headerSize),
                data.slice(headerSize, size));
    }

    private String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 || line.size() > MAX_LINE_BYTES) {
                throw new IOException(next < 0 ? "the server has closed the connection" : "a line is too long");
            }
            line.write(next);
        }
        return WireText.of(Bytes.wrap(line.toByteArray())).strip();
    }

    private void send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
