package io.tidemark.cluster.seeded;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Message;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The requests of clients and operators, sent over the NATS protocol through the nodes in turn. Under faults any
 * request may be rejected or stay unanswered; the responses are recorded in the {@link Ledger}. Any thread.
 */
final class Workload {
    private static final Logger LOG = LogManager.getLogger(Workload.class);
    private static final int PULL_BATCH = 50;
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int END_OF_BATCH = 204;
    private static final int NOT_FOUND = 404;

    private final List<SeededNode> nodes;
    private final Verdict verdict;
    private final Ledger ledger;
    private final List<String> streams = new CopyOnWriteArrayList<>();
    private final Queue<CompletableFuture<?>> operations = new ConcurrentLinkedQueue<>();
    private final AtomicInteger turn = new AtomicInteger();

    private record Gateway(String node, Client client) {}

    Workload(List<SeededNode> nodes, Verdict verdict) {
        this.nodes = nodes;
        this.verdict = verdict;
        ledger = new Ledger(verdict);
    }

    /** The streams whose creation or restore was answered. */
    List<String> streams() {
        return streams;
    }

    Ledger ledger() {
        return ledger;
    }

    int messages() {
        return ledger.size();
    }

    /** Whether an operator or a reader still waits for an answer. */
    boolean isBusy() {
        operations.removeIf(CompletableFuture::isDone);
        return !operations.isEmpty();
    }

    /** The newest image on any running node. */
    MetaImage image() {
        return nodes.stream()
                .map(SeededNode::image)
                .max(Comparator.comparingLong(MetaImage::revision))
                .orElseThrow();
    }

    Optional<StreamAssignment> assignment(String stream) {
        return image().streams().values().stream()
                .filter(found -> found.config().name().equals(stream))
                .findFirst();
    }

    CompletableFuture<Boolean> create(String stream, int replicas) {
        return operate("STREAM.CREATE." + stream, config(stream, replicas))
                .thenApply(done -> done && streams.add(stream));
    }

    /** @param otherwise the replica count to use if the stream already has {@code replicas} */
    void scale(String stream, int replicas, int otherwise) {
        int present = assignment(stream).map(found -> found.config().replicas()).orElse(0);
        operate("STREAM.UPDATE." + stream, config(stream, present == replicas ? otherwise : replicas));
    }

    /** Has another node take the place of one of the stream's replicas. */
    void move(String stream, int replica) {
        assignment(stream).ifPresent(found -> {
            String node = found.peers().get(replica % found.peers().size()).node();
            operate("STREAM.PEER.REMOVE." + stream, "{\"peer\":\"" + node + "\"}");
        });
    }

    void cancelMove(String stream) {
        operate("STREAM.CANCEL_MOVE." + stream, "");
    }

    void stepDown(String stream) {
        operate("STREAM.LEADER.STEPDOWN." + stream, "");
    }

    /** Completes with whether the last message was acknowledged. */
    CompletableFuture<Boolean> publish(String stream, int count, int bytes) {
        CompletableFuture<Boolean> last = CompletableFuture.completedFuture(false);
        Optional<Gateway> through = gateway();
        for (int i = 0; i < count && through.isPresent(); i++) {
            byte[] payload = ledger.newMessage(bytes);
            long fingerprint = Ledger.fingerprint(payload);
            String source = "an ack through " + through.get().node();
            last = through.get().client().request(stream, payload).thenApply(answer -> {
                if (Client.isSuccess(answer)) {
                    ledger.record(stream, answer.path("seq").asLong(), fingerprint, source);
                }
                return Client.isSuccess(answer);
            });
        }
        return last;
    }

    /**
     * Reads the stream in the background with an ordered consumer and quick pulls. On a long stream, the consumer is
     * leased to a follower.
     */
    void consume(String stream) {
        inBackground("consume-" + stream, through -> {
            JsonNode created = through.client()
                    .api("CONSUMER.CREATE." + stream, """
                            {"stream_name":"%s","config":{"ack_policy":"none","mem_storage":true}}""".formatted(stream))
                    .join();
            String consumer = stream + "." + created.path("name").asText();
            Reader reader = new Reader(stream, through.node());
            boolean goesOn = Client.isSuccess(created);
            while (goesOn && reader.last < created.path("num_pending").asLong()) {
                reader.wanted = PULL_BATCH;
                String pull = "{\"batch\":" + PULL_BATCH + ",\"expires\":200000000}";
                goesOn = through.client().fetch("CONSUMER.MSG.NEXT." + consumer, pull, reader::take)
                        && reader.wanted == 0;
            }
            LOG.info("consumer {} has read up to {} through {}", consumer, reader.last, through.node());
            through.client().api("CONSUMER.DELETE." + consumer, "").join();
        });
    }

    /** The deliveries of one ordered consumer. Some may be lost or come twice, but then the consumer's sequence shows it. */
    private final class Reader {
        private final String stream;
        private final String node;
        private long last;
        private long lastOfConsumer;
        private int wanted;

        Reader(String stream, String node) {
            this.stream = stream;
            this.node = node;
        }

        boolean take(Message message) {
            if (!message.isJetStream()) {
                return false;
            }
            long sequence = message.metaData().streamSequence();
            long ofConsumer = message.metaData().consumerSequence();
            if (ofConsumer == lastOfConsumer + 1 && sequence > last + 1) {
                verdict.violated(
                        Invariant.CONSUMERS_SKIP_NOTHING,
                        "%s through %s: delivery %d has sequence %d after %d"
                                .formatted(stream, node, ofConsumer, sequence, last));
            }
            ledger.record(stream, sequence, Ledger.fingerprint(message.getData()), "a delivery through " + node);
            last = sequence;
            lastOfConsumer = ofConsumer;
            return --wanted > 0;
        }
    }

    /** In the background: creates and fills a stream, backs it up, deletes it, and restores it. */
    void backUpAndRestore(String stream) {
        inBackground("restore-" + stream, through -> {
            Client client = through.client();
            if (!succeeds(client, "STREAM.CREATE." + stream, config(stream, 3))
                    || !publish(stream, 50, 4000).join()) {
                return;
            }
            String inbox = client.newInbox();
            ByteArrayOutputStream backup = new ByteArrayOutputStream();
            List<JsonNode> answers = new ArrayList<>();
            String request = "{\"deliver_subject\":\"" + inbox + "\"}";
            Runnable ask = () ->
                    answers.add(client.api("STREAM.SNAPSHOT." + stream, request).join());
            boolean isWhole = client.receive(inbox, ask, chunk -> {
                client.confirm(chunk);
                backup.writeBytes(chunk.getData());
                return chunk.getData().length > 0;
            });
            if (isWhole
                    && Client.isSuccess(answers.get(0))
                    && succeeds(client, "STREAM.DELETE." + stream, "")
                    && restore(client, stream, answers.get(0), backup.toByteArray())) {
                LOG.info("stream {} is restored", stream);
                streams.add(stream);
            }
        });
    }

    private static boolean restore(Client client, String stream, JsonNode snapshot, byte[] backup) {
        String request = "{\"config\":" + snapshot.path("config") + ",\"state\":" + snapshot.path("state") + "}";
        JsonNode accepted = client.api("STREAM.RESTORE." + stream, request).join();
        String subject = accepted.path("deliver_subject").asText();
        if (!Client.isSuccess(accepted)) {
            return false;
        }
        for (int at = 0; at < backup.length; at += CHUNK_BYTES) {
            byte[] chunk = Arrays.copyOfRange(backup, at, Math.min(backup.length, at + CHUNK_BYTES));
            if (!client.request(subject, chunk).join().isMissingNode()) { // A chunk's answer is empty.
                return false;
            }
        }
        return Client.isSuccess(client.request(subject, new byte[0]).join());
    }

    /**
     * Reads the whole stream from its leader, and checks it against the ledger. Returns false if the read was
     * interrupted.
     */
    boolean readBack(String stream) {
        Optional<Gateway> through = gateway();
        TreeMap<Long, String> missing = ledger.sequences(stream);
        long[] next = {1};
        int[] status = {END_OF_BATCH};
        while (status[0] == END_OF_BATCH && through.isPresent()) {
            status[0] = 0;
            String request = "{\"seq\":" + next[0] + ",\"batch\":2000,\"max_bytes\":4000000}";
            through.get().client().fetch("DIRECT.GET." + stream, request, message -> {
                if (message.isStatusMessage()) {
                    status[0] = message.getStatus().getCode();
                    return false;
                }
                long sequence = Long.parseLong(message.getHeaders().getFirst("Nats-Sequence"));
                ledger.record(stream, sequence, Ledger.fingerprint(message.getData()), "a direct get");
                missing.remove(sequence);
                next[0] = sequence + 1;
                return true;
            });
        }
        if (status[0] == NOT_FOUND && !missing.isEmpty()) {
            verdict.violated(
                    Invariant.ACKED_MESSAGES_STAY,
                    "%s lacks %d messages; the first is sequence %d, known by %s"
                            .formatted(
                                    stream,
                                    missing.size(),
                                    missing.firstKey(),
                                    missing.firstEntry().getValue()));
        }
        return status[0] == NOT_FOUND;
    }

    private CompletableFuture<Boolean> operate(String operation, String body) {
        CompletableFuture<Boolean> done = gateway()
                .map(through -> through.client().api(operation, body).thenApply(answer -> report(operation, answer)))
                .orElse(CompletableFuture.completedFuture(false));
        operations.add(done);
        return done;
    }

    private static boolean succeeds(Client client, String operation, String body) {
        return report(
                operation,
                client.request("$JS.API." + operation, body.getBytes(StandardCharsets.UTF_8))
                        .join());
    }

    private static boolean report(String operation, JsonNode answer) {
        LOG.info("{}: {}", operation, Client.isSuccess(answer) ? "done" : answer);
        return Client.isSuccess(answer);
    }

    private void inBackground(String name, Consumer<Gateway> work) {
        gateway().ifPresent(through -> {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            operations.add(done);
            verdict.spawn(name, () -> {
                work.accept(through);
                done.complete(true);
            });
        });
    }

    private Optional<Gateway> gateway() {
        List<Gateway> open = nodes.stream()
                .flatMap(node -> node.client().map(client -> new Gateway(node.name(), client)).stream())
                .toList();
        return open.isEmpty() ? Optional.empty() : Optional.of(open.get(turn.getAndIncrement() % open.size()));
    }

    private static String config(String stream, int replicas) {
        return "{\"name\":\"%s\",\"subjects\":[\"%s\"],\"num_replicas\":%d,\"allow_direct\":true}"
                .formatted(stream, stream, replicas);
    }
}
