package io.tidemark.bench.scenario;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.client.AllOf;
import io.tidemark.bench.client.Api;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.client.TimedRequest;
import io.tidemark.bench.client.TimedRequest.Step;
import io.tidemark.bench.wire.Activity;
import io.tidemark.bench.wire.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * A mix of small, independent operations, each at its own rate: publishes with ids, work queue jobs, key-value puts,
 * requests, and short-lived consumers and buckets.
 */
record OrdinaryLoad(int replicas) implements Scenario.Work {
    private static final String VALUE = "x".repeat(300);
    private static final String API = "$JS.API.";

    @Override
    public Figures run(Run run) throws IOException {
        String orders = run.stream() + "ORDERS";
        String jobs = run.stream() + "JOBS";
        String state = run.stream() + "STATE";
        run.api().createStream(orders, replicas, ",\"max_msgs\":200000,\"duplicate_window\":20000000000");
        run.api().createStream(jobs, replicas, ",\"retention\":\"workqueue\"");
        run.api().createStream(state, replicas, ",\"max_msgs_per_subject\":5,\"discard\":\"new\"");
        Connection client = run.connect();
        Worker worker = new Worker(run, client, jobs);
        client.subscribe("echo", request -> client.answer(request, Connection.ascii(VALUE)));
        List<TimedRequest> chores = new ArrayList<>(IntStream.range(0, 4)
                .mapToObj(p -> new TimedRequest(
                        client,
                        "orders",
                        Duration.ofMillis(4),
                        i -> List.of(new Step(orders + "." + p + "." + i % 5000, p + "-" + i, VALUE))))
                .toList());
        TimedRequest job = new TimedRequest(
                client, "jobs", Duration.ofMillis(7), i -> List.of(new Step(jobs + "." + i % 50, worker.job(i))));
        TimedRequest tenant =
                new TimedRequest(client, "tenants", Duration.ofSeconds(2), i -> tenant(run.stream() + "T" + i));
        chores.addAll(List.of(
                job,
                tenant,
                new TimedRequest(
                        client,
                        "puts",
                        Duration.ofMillis(10),
                        i -> List.of(new Step(state + "." + i * 7919L % 20_000, VALUE))),
                new TimedRequest(client, "requests", Duration.ofMillis(10), i -> List.of(new Step("echo", VALUE))),
                new TimedRequest(client, "readers", Duration.ofMillis(200), i -> reader(orders, i))));
        int count = run.load().operations();
        Activity enough = Activity.until(() -> TimedRequest.rounds(chores) >= count, "too few operations");
        Figures figures = run.measure("op", count, new AllOf(List.of(new AllOf(chores), enough)));
        run.prepare(Activity.until(() -> worker.confirmed >= TimedRequest.rounds(List.of(job)), "a job is lost"));
        return figures.put(chores.get(0).latencies())
                .put("job to its worker p50 ms", Figures.percentile(worker.latencies, 50) / 1e6)
                .put("bucket made, used, removed ms", Figures.percentile(tenant.latencies(), 50) / 1e6);
    }

    /** Creates a consumer, reads the latest matching order, and abandons the consumer without deleting it. */
    private static List<Step> reader(String stream, int number) {
        String name = "r" + number;
        String config = "\"filter_subject\":\"%s.%d.*\",\"deliver_policy\":\"last\",\"ack_policy\":\"explicit\""
                .formatted(stream, number % 4);
        return List.of(
                new Step(API + "CONSUMER.CREATE." + stream + "." + name, Api.consumerJson(stream, name, config)),
                new Step(API + "CONSUMER.MSG.NEXT." + stream + "." + name, "1"));
    }

    private List<Step> tenant(String name) {
        List<Step> steps = new ArrayList<>();
        steps.add(
                new Step(API + "STREAM.CREATE." + name, Api.streamJson(name, replicas, ",\"max_msgs_per_subject\":1")));
        IntStream.range(0, 20).forEach(key -> steps.add(new Step(name + "." + key, VALUE)));
        steps.add(new Step(API + "STREAM.DELETE." + name, ""));
        return steps;
    }

    /** Receives each job once and in order through a waiting pull, and asks for confirmation of its ack. */
    private static final class Worker {
        private final Histogram latencies = Figures.newHistogram();
        private final ArrayDeque<Long> publishedAt = new ArrayDeque<>();
        private int taken;
        private int confirmed;

        Worker(Run run, Connection client, String stream) throws IOException {
            run.api().createConsumer(stream, "worker", "\"durable_name\":\"worker\",\"ack_policy\":\"explicit\"");
            String inbox = "_INBOX." + stream;
            client.subscribe(inbox + ".acked", done -> confirmed++);
            client.subscribe(inbox, job -> {
                if (!job.payload().equals("job " + taken)) {
                    throw new CheckFailed("instead of job " + taken + ": " + job.headers() + job.payload());
                }
                taken++;
                latencies.recordValue(System.nanoTime() - publishedAt.remove());
                client.answer(job, Connection.ascii(inbox + ".acked"), Connection.ascii("+ACK"));
            });
            byte[] all = Connection.ascii("{\"batch\":" + Integer.MAX_VALUE + "}");
            client.publish(
                    Api.subject("CONSUMER.MSG.NEXT." + stream + ".worker"),
                    Connection.ascii(inbox),
                    -1,
                    all,
                    all.length);
        }

        /** The payload of a job that is published now. */
        String job(int number) {
            publishedAt.add(System.nanoTime());
            return "job " + number;
        }
    }
}
