package io.tidemark.bench.scenario;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.client.Api;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Reply;
import io.tidemark.bench.client.Requester;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.wire.Connection;
import io.tidemark.bench.wire.Message;
import java.io.IOException;

/** Creates buckets of three replicas, puts their keys one by one, and deletes them. */
record BucketLives(String prefix) implements Requester.Requests {
    private static final int NEIGHBOURS = 16;
    private static final int KEYS = 20;
    private static final int STEPS = KEYS + 2;

    static Figures run(Run run) throws IOException {
        int lives = run.load().operations();
        return run.measure("op", lives, new Requester(run.connect(), lives * STEPS, new BucketLives(run.stream())));
    }

    /** Runs with enough other streams that Tidemark's buckets join existing Raft groups. */
    static Figures amongOthers(Run run) throws IOException {
        for (int i = 0; i < NEIGHBOURS; i++) {
            run.api().createStream("NEIGHBOUR" + i, 3, "");
        }
        return run(run);
    }

    @Override
    public byte[] subject(int number) {
        return switch (number % STEPS) {
            case 0 -> Api.subject("STREAM.CREATE." + name(number));
            case STEPS - 1 -> Api.subject("STREAM.DELETE." + name(number));
            default -> Connection.ascii(name(number) + ".k" + number);
        };
    }

    @Override
    public byte[] payload(int number) {
        return Connection.ascii(
                switch (number % STEPS) {
                    case 0 -> Api.streamJson(name(number), 3, ",\"max_msgs_per_subject\":1");
                    case STEPS - 1 -> "";
                    default -> "value";
                });
    }

    @Override
    public void check(int number, Message answer) {
        Reply reply = new Reply(answer.payload()).orFail(name(number));
        int step = number % STEPS;
        if (step >= 1 && step <= KEYS && reply.numberOf("seq") != step) {
            throw new CheckFailed("put " + step + " into " + name(number) + ": " + reply.text());
        }
    }

    /** See {@code Api#awaitTaken}. */
    @Override
    public boolean isTooEarly(int number, Message answer) {
        return number % STEPS == 1 && answer.hasHeaders() && answer.headers().startsWith(Api.NO_RESPONDERS);
    }

    private String name(int number) {
        return prefix + "-" + number / STEPS;
    }
}
