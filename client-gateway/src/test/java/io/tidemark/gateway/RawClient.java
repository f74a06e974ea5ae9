package io.tidemark.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;

/** A minimal NATS client that sends exactly the protocol text that the test gives it. */
final class RawClient implements Closeable {
    static final String CONNECT =
            "CONNECT {\"verbose\":false,\"pedantic\":false,\"headers\":true,\"no_responders\":true}\r\n";

    private final Socket socket;
    private final InputStream in;

    RawClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** Uses an already connected socket. */
    RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(60_000);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Reads exactly one line without reading ahead, since a TLS handshake may follow. */
    static String firstLine(Socket socket) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = socket.getInputStream().read();
                c >= 0 && c != '\n';
                c = socket.getInputStream().read()) {
            line.append((char) c);
        }
        return line.toString();
    }

    /** Returns a client that has read INFO and sent CONNECT with headers and no-responders enabled. */
    static RawClient connected(int port) throws IOException {
        RawClient client = new RawClient(port);
        client.line();
        client.send(CONNECT);
        client.barrier();
        return client;
    }

    void send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        socket.getOutputStream().flush();
    }

    /** Sends a PING and returns everything received before its PONG. */
    String barrier() throws IOException {
        send("PING\r\n");
        StringBuilder before = new StringBuilder();
        for (String line = line(); !line.equals("PONG\r\n"); line = line()) {
            before.append(line);
        }
        return before.toString();
    }

    /** Returns the next line. The server's PINGs, which can arrive at any time, are answered and skipped. */
    String line() throws IOException {
        String line = nextLine();
        while (line.equals("PING\r\n")) {
            send("PONG\r\n");
            line = nextLine();
        }
        return line;
    }

    /** Reads up to and including the next LF, or to the end of the connection. */
    private String nextLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c >= 0; c = in.read()) {
            line.append((char) c);
            if (c == '\n') {
                break;
            }
        }
        return line.toString();
    }

    /** Reads the given number of lines. */
    String lines(int count) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < count; i++) {
            lines.append(line());
        }
        return lines.toString();
    }

    /** Reads everything until the server closes the connection. */
    String rest() throws IOException {
        return new String(in.readAllBytes(), ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
