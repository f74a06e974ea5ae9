package io.tidemark.bench.scenario;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.client.Bystander;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.PlainClient;
import io.tidemark.bench.client.Readiness;
import io.tidemark.bench.client.Reply;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.server.Node;
import io.tidemark.bench.server.Usage;
import io.tidemark.bench.wire.Activity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Thousands of clients with a hundred subscriptions each connect to one node, the monitoring endpoints are read,
 * another node restarts, and all clients disconnect at once. A {@link Bystander} measures responsiveness meanwhile.
 */
final class Crowd {
    private static final int SUBSCRIPTIONS = 100;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double BYTES_PER_MEGABYTE = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Run run;
    private final Node node;
    private final boolean isAlike;
    private final List<PlainClient> clients = new ArrayList<>();
    private final Figures figures = new Figures();

    private Crowd(Run run, boolean isAlike) {
        this.run = run;
        this.isAlike = isAlike;
        node = run.cluster().nodes().get(0);
    }

    /** @param isAlike whether all clients subscribe to the same subjects, rather than each to its own */
    static Scenario.Work of(boolean isAlike) {
        return run -> new Crowd(run, isAlike).measure();
    }

    private interface Step {
        void run() throws IOException;
    }

    private Figures measure() throws IOException {
        long before = subscriptions(node);
        try {
            timed("subscribe", this::subscribe);
            figures.put("RSS MB", Usage.of(node.pid()).residentBytes() / BYTES_PER_MEGABYTE);
            timed("/subsz", () -> node.page("subsz?subs=1&test=" + subject(0, 0), TIMEOUT));
            timed("/connz", () -> node.page("connz?subs=1&sort=subs", TIMEOUT));
            timed("rejoin", this::rejoin);
            timed("leave", () -> leave(before));
            return figures;
        } finally {
            closeAll();
        }
    }

    private void timed(String name, Step step) throws IOException {
        try (Bystander bystander = new Bystander(node)) {
            long began = System.nanoTime();
            step.run();
            figures.put(name + " ms", (System.nanoTime() - began) / NANOS_PER_MILLI);
            figures.put(name + ": bystander ms", bystander.longestWaitNanos() / NANOS_PER_MILLI);
        }
    }

    private String subject(int client, int number) {
        return "crowd." + (isAlike ? 0 : client) + "." + number;
    }

    private void subscribe() throws IOException {
        for (int i = 0; i < run.load().operations(); i++) {
            StringBuilder subscriptions = new StringBuilder();
            for (int number = 0; number < SUBSCRIPTIONS; number++) {
                subscriptions.append("SUB " + subject(i, number) + " " + number + "\r\n");
            }
            clients.add(new PlainClient(node.port()));
            clients.get(i).say(subscriptions.toString());
        }
        long known = subscriptions(node);
        if (known < (long) clients.size() * SUBSCRIPTIONS) {
            throw new CheckFailed("only " + known + " subscriptions are known");
        }
    }

    /**
     * Restarts another node, and waits until it knows all of the first node's interest: as many subscriptions, or all
     * subjects.
     */
    private void rejoin() throws IOException {
        Node other = run.cluster().nodes().get(1);
        other.kill();
        other.start();
        long subjects = (isAlike ? 1L : clients.size()) * SUBSCRIPTIONS;
        run.prepare(Activity.until(() -> knows(other, subjects), "the restarted node doesn't know all subjects"));
        String last = subject(clients.size() - 1, SUBSCRIPTIONS - 1);
        try (PlainClient publisher = new PlainClient(other.port())) {
            publisher.say("PUB " + last + " 0\r\n\r\n");
            clients.get(clients.size() - 1).await("MSG " + last);
        }
    }

    private void leave(long before) throws IOException {
        closeAll();
        run.prepare(Activity.until(() -> !knows(node, before + SUBSCRIPTIONS), "subscriptions stay"));
    }

    private static boolean knows(Node node, long count) {
        try {
            Readiness.pause();
            return subscriptions(node) >= count;
        } catch (IOException notYet) {
            return false;
        }
    }

    private static long subscriptions(Node node) throws IOException {
        return new Reply(node.page("varz", TIMEOUT)).numberOf("subscriptions");
    }

    private void closeAll() throws IOException {
        for (PlainClient client : clients) {
            client.close();
        }
        clients.clear();
    }
}
