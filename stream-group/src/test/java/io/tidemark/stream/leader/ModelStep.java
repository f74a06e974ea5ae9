package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;

import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.leader.ReferenceStream.Draft;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.DeliverPolicy;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One random operation on a stream. Its target is chosen when it runs, so that earlier steps can be dropped during
 * shrinking.
 */
sealed interface ModelStep {
    void happenTo(ModelRun run);

    /** In one frame. */
    record Publish(List<Draft> drafts) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            run.publish(drafts);
        }
    }

    /** @param isNext false if the message is out of order */
    record PublishInBatch(String subject, String batch, boolean isNext, boolean commits) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            int number = run.model.nextOfBatch(batch) + (isNext ? 0 : 1);
            run.publish(List.of(new Draft(subject, 0, "", "", batch, number, commits)));
        }
    }

    /** @param below how far the bound lies below the last sequence; negative for no bound */
    record Purge(String filter, int below, int keep) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            run.purge(filter, below < 0 ? 0 : Math.max(1, run.model.lastSequence + 2 - below), keep);
        }
    }

    record Delete(int pick) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            run.delete(pick);
        }
    }

    /** -1 and 0: unlimited. */
    record Limit(int messages, int perSubject, int ageSeconds) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            run.limit(messages, perSubject, ageSeconds * SECOND + (ageSeconds > 0 ? SECOND / 2 : 0));
        }
    }

    /** Creates a consumer, or updates its mutable settings. */
    record PutConsumer(
            String name,
            AckPolicy acks,
            DeliverPolicy from,
            String filter,
            int maxDeliver,
            int maxAckPending,
            boolean hasBackoff)
            implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            run.putConsumer(this);
        }
    }

    record RemoveConsumer(String name) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            run.removeConsumer(name);
        }
    }

    record Pause(String name, int seconds) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            run.pause(name, seconds * SECOND + 7 * SECOND / 10);
        }
    }

    /** @param back how far before the last sequence the consumer restarts; negative to restart at its ack floor */
    record Reset(String name, int back) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            run.reset(name, back < 0 ? 0 : Math.max(1, run.model.lastSequence + 1 - back));
        }
    }

    record Pull(String name, int batch, int expiresSeconds, boolean noWait) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            long expiresNanos = expiresSeconds == 0 ? 0 : expiresSeconds * SECOND + SECOND / 1000;
            run.pull(name, LeaderHarness.expiring(batch, expiresNanos, noWait));
        }
    }

    record Ack(String name, AckKind kind, int pick, int delaySeconds, boolean isConfirmed) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            long delayNanos = delaySeconds == 0 ? -1 : delaySeconds * SECOND + 3 * SECOND / 1000;
            run.ack(name, kind, pick, delayNanos, isConfirmed ? "acks of " + name : "");
        }
    }

    record Pass(int seconds) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            run.pass(seconds * SECOND);
        }
    }

    /** @param leaderLeaves whether a replica that knows only the stored state takes over as leader */
    record ChangeReplicas(int replicas, boolean leaderLeaves) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            run.configure(run.model.config.withReplicas(replicas));
            if (leaderLeaves) {
                run.loseLeader(true);
            }
        }
    }

    /** The leader, or its whole process, crashes without warning. */
    record LoseLeader(boolean restarts) implements ModelStep {
        @Override
        public void happenTo(ModelRun run) {
            run.loseLeader(restarts);
        }
    }

    // ---- random steps

    List<String> SUBJECTS = List.of("s.a", "s.a.b", "s.b", "s.c");
    List<String> FILTERS = List.of("", "", "s.a", "s.*", "s.a.>", "s.c", "s.b");

    static ModelStep random(SplittableRandom random, Retention retention) {
        String name = "c" + random.nextInt(3);
        return switch (random.nextInt(41)) {
            case 0, 1, 2, 3, 4, 5, 6, 7 -> new Publish(drafts(random));
            case 8, 9 ->
                new PublishInBatch(
                        any(random, SUBJECTS),
                        "batch" + random.nextInt(2),
                        random.nextInt(5) > 0,
                        random.nextInt(3) == 0);
            case 10 -> purge(random);
            case 11 -> new Delete(random.nextInt(20));
            case 12 ->
                new Limit(
                        random.nextBoolean() ? -1 : 3 + random.nextInt(10),
                        random.nextBoolean() ? -1 : 1 + random.nextInt(4),
                        random.nextBoolean() ? 0 : 3 + random.nextInt(20));
            case 13, 14, 15 -> consumer(random, name, retention);
            case 16 -> new RemoveConsumer(name);
            case 17 -> new Pause(name, random.nextInt(10));
            case 18 -> new Reset(name, random.nextInt(12) - 3);
            case 19, 20, 21, 22, 23, 24, 25, 26 ->
                new Pull(name, 1 + random.nextInt(5), random.nextInt(4) * 4, random.nextInt(4) == 0);
            case 27, 28, 29, 30, 31, 32 -> new Ack(name, AckKind.ACK, random.nextInt(8), 0, random.nextBoolean());
            case 33, 34 -> new Ack(name, AckKind.NAK, random.nextInt(8), random.nextInt(4) * 3, random.nextBoolean());
            case 35 ->
                new Ack(
                        name,
                        random.nextBoolean() ? AckKind.TERMINATE : AckKind.IN_PROGRESS,
                        random.nextInt(8),
                        0,
                        true);
            case 36 -> new LoseLeader(random.nextBoolean());
            case 37 -> new ChangeReplicas(1 + random.nextInt(5), random.nextBoolean());
            default -> new Pass(1 + random.nextInt(12));
        };
    }

    private static <T> T any(SplittableRandom random, List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    private static List<Draft> drafts(SplittableRandom random) {
        List<Draft> drafts = new ArrayList<>();
        for (int i = random.nextInt(5); i >= 0; i--) {
            int ttlSeconds = random.nextInt(5) == 0 ? random.nextInt(12) - 1 : 0;
            String id = random.nextInt(5) == 0 ? "id" + random.nextInt(4) : "";
            String rollup = random.nextInt(15) == 0 ? random.nextInt(3) == 0 ? "all" : "sub" : "";
            drafts.add(new Draft(any(random, SUBJECTS), ttlSeconds, id, rollup, "", 0, false));
        }
        return drafts;
    }

    private static ModelStep purge(SplittableRandom random) {
        int below = random.nextInt(3) == 0 ? random.nextInt(12) : -1;
        return new Purge(any(random, FILTERS), below, below < 0 ? random.nextInt(3) : 0);
    }

    private static ModelStep consumer(SplittableRandom random, String name, Retention retention) {
        boolean isWorkQueue = retention == Retention.WORK_QUEUE;
        return new PutConsumer(
                name,
                isWorkQueue
                        ? AckPolicy.EXPLICIT
                        : any(random, List.of(AckPolicy.EXPLICIT, AckPolicy.EXPLICIT, AckPolicy.ALL, AckPolicy.NONE)),
                isWorkQueue
                        ? DeliverPolicy.ALL
                        : any(
                                random,
                                List.of(DeliverPolicy.ALL, DeliverPolicy.ALL, DeliverPolicy.NEW, DeliverPolicy.LAST)),
                isWorkQueue ? List.of("s.a", "s.a.>", "s.b").get(name.charAt(1) - '0') : any(random, FILTERS),
                random.nextInt(3) == 0 ? 1 + random.nextInt(3) : -1,
                random.nextInt(3) == 0 ? 2 + random.nextInt(4) : 1000,
                random.nextInt(4) == 0);
    }
}
