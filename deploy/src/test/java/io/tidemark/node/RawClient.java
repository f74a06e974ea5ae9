package io.tidemark.node;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A client on a plain socket. */
public final class RawClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 30_000;

    private final Socket socket;
    private final InputStream in;
    private int inboxes;

    public RawClient(int port, String connect) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
        line();
        send("CONNECT " + connect + "\r\nPING\r\n");
        awaitLine("PONG");
    }

    public void send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The next line, without its terminator. Throws on a timeout or if the server has closed the connection. */
    String line() throws IOException {
        StringBuilder line = new StringBuilder();
        int next;
        while ((next = in.read()) != '\n') {
            if (next < 0) {
                throw new IOException("closed after: " + line);
            }
            line.append((char) next);
        }
        return line.substring(0, Math.max(0, line.length() - 1));
    }

    /** Reads until a line starts with this prefix. */
    public String awaitLine(String begin) throws IOException {
        String line = line();
        while (!line.startsWith(begin)) {
            line = line();
        }
        return line;
    }

    /** Subscribes; messages are read by {@link #message}. */
    public void subscribe(String subject) throws IOException {
        send("SUB " + subject + " " + ++inboxes + "\r\nPING\r\n");
        awaitLine("PONG");
    }

    /** The next message: its subject and payload, separated by a space. */
    public String message() throws IOException {
        String[] parts = awaitLine("MSG ").split(" ");
        byte[] payload = in.readNBytes(Integer.parseInt(parts[parts.length - 1]));
        return parts[1] + " " + new String(payload, StandardCharsets.UTF_8);
    }

    /** The payload of the first answer. */
    public String request(String subject, String payload) throws IOException {
        String inbox = "answers." + ++inboxes;
        send("SUB " + inbox + " " + inboxes + "\r\nUNSUB " + inboxes + " 1\r\n");
        send("PUB " + subject + " " + inbox + " " + payload.length() + "\r\n" + payload + "\r\n");
        String answer = message();
        while (!answer.startsWith(inbox + " ")) {
            answer = message();
        }
        return answer.substring(inbox.length() + 1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
