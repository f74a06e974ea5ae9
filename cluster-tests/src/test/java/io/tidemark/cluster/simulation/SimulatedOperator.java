package io.tidemark.cluster.simulation;

import static io.tidemark.cluster.simulation.Timeline.MILLISECOND;
import static io.tidemark.cluster.simulation.Timeline.SECOND;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** An operator that creates, deletes and recreates streams through the nodes' gateways, and reports the responses. */
final class SimulatedOperator {
    private static final String ACCOUNT = "ACC";
    private static final List<String> NAMES = List.of("A", "B", "C");
    private static final long TIMEOUT_NANOS = 12 * SECOND;

    private final ClusterSimulation simulation;
    private final Timeline timeline;
    private final ClientLink link;
    private int asked;
    private int done;

    SimulatedOperator(ClusterSimulation simulation, int address) {
        this.simulation = simulation;
        timeline = simulation.timeline;
        link = simulation.link(address);
    }

    void begin() {
        next();
    }

    private void next() {
        timeline.after(timeline.between(20 * MILLISECOND, 1500 * MILLISECOND), this::act);
    }

    private void act() {
        ClusterMember gateway = simulation.members.get(timeline.below(SimulatedCluster.NODES));
        MetaGroup meta = gateway.meta();
        if (simulation.isCalm()) {
            return;
        }
        if (meta == null || meta.image().clusterId().isEmpty()) {
            next();
            return;
        }
        int turn = ++asked;
        timeline.after(TIMEOUT_NANOS, () -> over(turn));
        String name = NAMES.get(timeline.below(NAMES.size()));
        boolean isThere = meta.image().stream(ACCOUNT, name).isPresent();
        if (isThere && timeline.chance(60)) {
            delete(meta, name).whenComplete((reply, failure) -> over(turn));
        } else if (isThere && timeline.chance(50)) {
            (timeline.chance(70) ? resize(meta, name) : relocate(meta, name))
                    .thenCompose(reply -> timeline.chance(60)
                            ? cancelOrRedirectMove(meta, name)
                            : CompletableFuture.completedFuture(reply))
                    .whenComplete((reply, failure) -> over(turn));
        } else if (isThere) {
            putConsumer(meta, name).whenComplete((reply, failure) -> over(turn));
        } else {
            create(meta, name, turn);
        }
    }

    /** Starts the next operation, once this one was answered or abandoned. */
    private void over(int turn) {
        if (turn > done) {
            done = turn;
            next();
        }
    }

    private void create(MetaGroup meta, String name, int turn) {
        int replicas = timeline.chance(30) ? 1 : 3;
        timeline.trace("c" + link.address() + " creates " + name + " x" + replicas);
        meta.client()
                .createStream(ACCOUNT, SimulatedConfigs.stream(name, replicas), -1)
                .whenComplete((reply, failure) -> {
                    if (reply instanceof MetaReply.Put put) {
                        describe(put, timeline.nowNanos() + TIMEOUT_NANOS);
                    }
                    over(turn);
                });
    }

    /** Describes the stream, as the API does before it responds. */
    private void describe(MetaReply.Put put, long untilNanos) {
        link.ask(new StreamRequest.DescribeStream(put.stream(), put.revision(), false, null, 0), response -> {
            if (response instanceof StreamResponse.StreamStatus) {
                timeline.trace("c" + link.address() + " created " + put.stream());
                simulation.invariants.createAnswered(put.stream());
            } else if (timeline.nowNanos() < untilNanos) {
                timeline.after(100 * MILLISECOND, () -> describe(put, untilNanos));
            }
        });
    }

    private CompletableFuture<MetaReply> resize(MetaGroup meta, String name) {
        int replicas = timeline.chance(50) ? 1 : 3;
        timeline.trace("c" + link.address() + " resizes " + name + " to x" + replicas);
        return meta.client().updateStream(ACCOUNT, SimulatedConfigs.stream(name, replicas));
    }

    private CompletableFuture<MetaReply> relocate(MetaGroup meta, String name) {
        String from =
                meta.image().stream(ACCOUNT, name).orElseThrow().peers().get(0).node();
        timeline.trace("c" + link.address() + " moves " + name + " from " + from);
        return meta.client().move(ACCOUNT, name, new Move.MoveTarget(Move.Cause.RELOCATION, from));
    }

    /** Cancels or redirects a move, at whatever step it has reached. */
    private CompletableFuture<MetaReply> cancelOrRedirectMove(MetaGroup meta, String name) {
        CompletableFuture<Boolean> cancels = new CompletableFuture<>();
        timeline.after(
                timeline.between(0, timeline.chance(50) ? 50 * MILLISECOND : SECOND),
                () -> cancels.complete(timeline.chance(70)));
        return cancels.thenCompose(isCancel -> {
            timeline.trace("c" + link.address() + (isCancel ? " cancels" : " diverts") + " the move of " + name);
            return isCancel ? meta.client().cancelMove(ACCOUNT, name) : resize(meta, name);
        });
    }

    private CompletableFuture<MetaReply> putConsumer(MetaGroup meta, String name) {
        String consumer = "c" + timeline.below(2);
        return meta.client()
                .putConsumer(
                        ACCOUNT,
                        name,
                        SimulatedConfigs.durable(consumer),
                        MetaCommand.PutConsumer.Action.CREATE_OR_UPDATE,
                        -1);
    }

    private CompletableFuture<MetaReply> delete(MetaGroup meta, String name) {
        Optional<StreamAssignment> before = meta.image().stream(ACCOUNT, name);
        timeline.trace("c" + link.address() + " deletes " + name);
        simulation.invariants.deleteAsked(name);
        return meta.client().deleteStream(ACCOUNT, name).whenComplete((reply, failure) -> {
            if (reply instanceof MetaReply.Done) {
                timeline.trace("c" + link.address() + " deleted " + name);
                before.filter(stream -> simulation.invariants.isGone(stream.id()))
                        .ifPresent(stream -> simulation.invariants.deleteAnswered(stream.id(), timeline.nowNanos()));
            }
        });
    }
}
