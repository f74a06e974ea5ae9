package io.tidemark.meta.recovery;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.command.RecoveryCommand.ReportRecovered;
import io.tidemark.meta.image.GroupRecovery;
import io.tidemark.meta.image.GroupRecovery.RecoveredStream;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.GroupHost;
import io.tidemark.raft.Peer;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.recovery.RecoveryHost;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the recoveries in the image: forces the new members if this node is a group's source, and reports the
 * recovery once this node leads the group. Both steps may be repeated. Owned by the meta thread.
 */
public final class PendingRecoveries {
    private static final Logger LOG = LoggerFactory.getLogger(PendingRecoveries.class);
    private static final long TICK_MILLIS = 200;

    private final MetaGroup meta;
    private final GroupHost groups;
    private final RecoveryHost host;
    private final Listener listener;
    private final ScheduledExecutorService thread;
    private final Map<GroupRecovery, Progress> progress = new HashMap<>();

    /** Is told of each recovered stream on its new leader: at least once, and again after a crash. */
    public interface Listener {
        void recovered(StreamAssignment stream, RecoveredStream state, GroupRecovery recovery);
    }

    private static final class Progress {
        boolean isBusy;
        boolean isForced;
        boolean isAnnounced;
        String lastFailure = "";
    }

    public PendingRecoveries(
            MetaGroup meta, GroupHost groups, RecoveryHost host, Listener listener, ScheduledExecutorService thread) {
        this.meta = meta;
        this.groups = groups;
        this.host = host;
        this.listener = listener;
        this.thread = thread;
    }

    /** Any thread. */
    public void start() {
        thread.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** An image from before this node's start may show a recovery that has long finished. */
    private void tick() {
        MetaImage image = meta.image();
        Collection<GroupRecovery> pending = image.recoveries().pending().values();
        progress.keySet().retainAll(pending);
        for (GroupRecovery recovery : meta.isCurrent() ? pending : List.<GroupRecovery>of()) {
            Progress state = progress.computeIfAbsent(recovery, key -> new Progress());
            if (!state.isBusy) {
                state.isBusy = true;
                CompletableFuture.completedFuture(null)
                        .thenCompose(now -> advance(image, recovery, state))
                        .whenCompleteAsync((done, failure) -> finished(recovery, state, failure), thread);
            }
        }
    }

    private CompletableFuture<Void> advance(MetaImage image, GroupRecovery recovery, Progress state) {
        if (!state.isForced && !recovery.isEmpty() && recovery.source().equals(groups.self())) {
            List<Peer> members = recovery.members().stream()
                    .flatMap(peer -> Stream.ofNullable(image.nodes().get(peer.node()))
                            .map(node -> new Peer(peer, node.raft().address(), Peer.Kind.VOTER)))
                    .toList();
            return host.force(recovery.group(), recovery.term(), members, List.of())
                    .thenRunAsync(() -> state.isForced = true, thread);
        }
        if (!leadsRecovered(recovery)) {
            return CompletableFuture.completedFuture(null);
        }
        if (!state.isAnnounced) {
            state.isAnnounced = true;
            recovery.streams()
                    .forEach(recovered -> image.stream(recovered.number())
                            .ifPresent(stream -> announce(stream, recovered, recovery)));
        }
        return meta.submit(new ReportRecovered(recovery.group(), recovery.term()))
                .thenAccept(reply -> {});
    }

    /** The excluded replicas are dropped after the report, so none of them may be a member any more. */
    private boolean leadsRecovered(GroupRecovery recovery) {
        return groups.find(recovery.group())
                        .filter(group -> group.leadership().term() >= recovery.term())
                        .isPresent()
                && groups.committedMembers(recovery.group())
                        .filter(members -> members.stream().map(Peer::id).allMatch(recovery.members()::contains))
                        .isPresent();
    }

    private void announce(StreamAssignment stream, RecoveredStream state, GroupRecovery recovery) {
        LOG.warn(
                "stream '{} > {}' was recovered {}: {}",
                stream.account(),
                stream.config().name(),
                recovery.isEmpty()
                        ? "empty"
                        : "from node " + recovery.source().node() + " at sequence " + state.lastSequence(),
                state.mayLackMessages() ? "acknowledged messages may be missing" : "nothing is missing");
        listener.recovered(stream, state, recovery);
    }

    private static void finished(GroupRecovery recovery, Progress state, @Nullable Throwable failure) {
        state.isBusy = false;
        String cause = failure == null ? "" : String.valueOf(UnavailableException.causeOf(failure));
        if (!cause.isEmpty() && !cause.equals(state.lastFailure)) {
            LOG.warn("the recovery of group {} will be tried again: {}", recovery.group(), cause);
        }
        state.lastFailure = cause;
    }
}
