package io.tidemark.node.backend;

import com.google.protobuf.ByteString;
import io.tidemark.gateway.route.RouteService;
import io.tidemark.gateway.route.Routes;
import io.tidemark.meta.command.RecoveryCodec;
import io.tidemark.meta.command.RecoveryCommand.AppliedConfig;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.recovery.RecoveryLink;
import io.tidemark.meta.recovery.StreamContents;
import io.tidemark.meta.recovery.proto.RecoveryProto.Replica;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.state.StoredStream;
import io.tidemark.stream.state.StreamStateMachine;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Connects the meta group's recovery to the routes and to the stream groups' content. */
record RecoverySetup(Routes routes) implements RecoveryLink, StreamContents {
    @Override
    public Set<PeerId> reachable() {
        return routes.liveStores();
    }

    @Override
    public CompletableFuture<Bytes> call(PeerId node, Bytes request) {
        return routes.call(node, RouteService.Kind.RECOVERY, request);
    }

    @Override
    public void closeFenced() {
        routes.closeFenced();
    }

    @Override
    public ReplicatedStateMachine<?, ?, ?> machine() {
        return new StreamStateMachine();
    }

    @Override
    public void describe(Reads content, long knownRevision, Replica.Builder report) {
        report.setMetaRevision(StoredStream.droppedAtRevision(content));
        for (StoredStream stream : StoredStream.all(content)) {
            StreamState totals = stream.totals();
            long revision = stream.metaRevision();
            report.setMetaRevision(Math.max(report.getMetaRevision(), revision));
            Replica.Stream.Builder held = report.addStreamsBuilder()
                    .setNumber(stream.number())
                    .setLastSequence(totals.lastSequence())
                    .setLastTimeNanos(totals.lastTimeNanos())
                    .setHasLeft(stream.hasLeft())
                    .setMetaRevision(revision);
            Configure configured = revision > knownRevision ? stream.configured() : null;
            if (configured != null) {
                List<DesiredConsumer> consumers = stream.consumers().stream()
                        .map(consumer -> new DesiredConsumer(
                                consumer.id(), consumer.config(), consumer.createdAtNanos(), consumer.revision()))
                        .toList();
                AppliedConfig applied =
                        new AppliedConfig(new StreamId(configured.streamId()), configured.config(), consumers);
                held.setNewerConfig(
                        ByteString.copyFrom(RecoveryCodec.encode(applied).buffer()));
            }
        }
    }
}
