package io.tidemark.bench.sizes;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.client.Readiness;
import io.tidemark.bench.server.Cluster;
import io.tidemark.bench.server.ServerChoice;
import io.tidemark.bench.server.Topology;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The entry point of {@code cluster-tests/sizes}. */
public final class Main {
    private static final String USAGE = """
        usage: cluster-tests/sizes [--size N] [--only CASE,…] SERVER
               cluster-tests/sizes list

          SERVER    nats://HOST:PORT, or a program that takes nats-server's flags: it is started for each case,
                    and its memory and disk are measured, too
          --size N  of the smaller run, 20000 messages by default; the other one has ten times that
        """;

    private static final int DEFAULT_SIZE = 20_000;
    private static final int FACTOR = 10;

    private final int size;
    private final List<Case> cases;
    private final String server;
    private final PrintStream out;

    private Main(int size, List<Case> cases, String server, PrintStream out) {
        this.size = size;
        this.cases = cases;
        this.server = server;
        this.out = out;
    }

    public static void main(String[] arguments) throws IOException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        if (arguments.length == 1 && arguments[0].equals("list")) {
            for (Case each : Case.all(true)) {
                out.printf("  %-16s %s%n", each.label(), each.about());
            }
            return;
        }
        Optional<Main> parsed = parse(arguments, out);
        if (parsed.isEmpty()) {
            System.err.print(USAGE);
            System.exit(2);
        }
        System.exit(parsed.get().run() ? 0 : 1);
    }

    private static Optional<Main> parse(String[] arguments, PrintStream out) {
        int size = DEFAULT_SIZE;
        List<Case> cases = Case.all(arguments.length > 0 && !isUrl(arguments[arguments.length - 1]));
        int at = 0;
        try {
            for (; at + 1 < arguments.length; at += 2) {
                switch (arguments[at]) {
                    case "--size" -> size = Integer.parseInt(arguments[at + 1]);
                    case "--only" -> {
                        cases = new ArrayList<>();
                        for (String name : arguments[at + 1].split(",", -1)) {
                            cases.add(Case.named(name));
                        }
                    }
                    default -> throw new IllegalArgumentException("unknown option " + arguments[at]);
                }
            }
        } catch (IllegalArgumentException mistake) {
            System.err.println(mistake.getMessage());
            return Optional.empty();
        }
        return at == arguments.length || size < 1000 || arguments[at].startsWith("-")
                ? Optional.empty()
                : Optional.of(new Main(size, cases, arguments[at], out));
    }

    private boolean run() {
        out.printf("%-16s %9s %12s %9s %9s %12s%n", "case", "size", "time", "CPU", "RSS", "disk a unit");
        int failed = 0;
        for (Case each : cases) {
            try {
                Figures small = measure(each, size);
                print(each.label(), size, small);
                Figures large = measure(each, size * FACTOR);
                print("", size * FACTOR, large);
                out.printf("%-16s %9s %s%n", "", "x " + FACTOR, large.ratioTo(small));
            } catch (IOException | CheckFailed failure) {
                failed++;
                out.printf("%-16s failed: %s%n", each.label(), failure.getMessage());
            }
        }
        out.printf("%d passed, %d failed%n", cases.size() - failed, failed);
        return failed == 0;
    }

    private void print(String label, int of, Figures figures) {
        out.printf("%-16s %9d %s%n", label, of, figures.text());
    }

    private Figures measure(Case work, int of) throws IOException {
        if (isUrl(server)) {
            URI address = URI.create(server);
            return Session.run(new InetSocketAddress(address.getHost(), address.getPort()), Optional.empty(), work, of);
        }
        ServerChoice choice = new ServerChoice("server", Path.of(server).toAbsolutePath(), false, Optional.empty());
        try (Cluster cluster = Cluster.start(choice, 1, Topology.ROUTES)) {
            Readiness.await(cluster);
            int port = cluster.nodes().get(0).port();
            return Session.run(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port), Optional.of(cluster), work, of);
        }
    }

    private static boolean isUrl(String server) {
        return server.startsWith("nats://");
    }
}
