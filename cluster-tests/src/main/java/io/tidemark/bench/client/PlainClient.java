package io.tidemark.bench.client;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.wire.Connection;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;

/** A blocking client that uses so little memory that thousands can run at once. */
public final class PlainClient implements Closeable {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket;
    private final InputStream in;
    private String unsaid = "CONNECT {\"verbose\":false}\r\n";

    public PlainClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setSoLinger(true, 0);
        in = new BufferedInputStream(socket.getInputStream(), 1024);
        await("INFO");
    }

    /** Returns when the server has read the operations. */
    public void say(String operations) throws IOException {
        socket.getOutputStream().write(Connection.ascii(unsaid + operations + "PING\r\n"));
        unsaid = "";
        await("PONG");
    }

    /** Reads until a line starts with this prefix. */
    public void await(String beginning) throws IOException {
        for (String line = line(); !line.startsWith(beginning); line = line()) {
            if (line.startsWith("-ERR")) {
                throw new CheckFailed("instead of " + beginning + ": " + line);
            }
        }
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new IOException("the server closed the connection");
            }
            line.append((char) next);
        }
        return line.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
