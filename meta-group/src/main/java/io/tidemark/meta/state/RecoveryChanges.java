package io.tidemark.meta.state;

import io.tidemark.meta.command.RecoveryCommand;
import io.tidemark.meta.command.RecoveryCommand.AppliedConfig;
import io.tidemark.meta.command.RecoveryCommand.DeclareLost;
import io.tidemark.meta.command.RecoveryCommand.RecoverGroup;
import io.tidemark.meta.command.RecoveryCommand.ReportRecovered;
import io.tidemark.meta.command.RecoveryCommand.RestoreMetadata;
import io.tidemark.meta.image.GroupRecovery;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Applies the {@link RecoveryCommand}s. */
final class RecoveryChanges {
    /** The effect of a command. */
    enum Result {
        CHANGED,
        UNCHANGED,
        OUTDATED
    }

    private final MetaImage image;
    private final Change change;

    RecoveryChanges(MetaImage image, Change change) {
        this.image = image;
        this.change = change;
    }

    Result apply(RecoveryCommand command) {
        if (command instanceof DeclareLost lost) {
            return declareLost(lost.peers());
        }
        if (command instanceof RestoreMetadata restore) {
            return restore(restore);
        }
        return command instanceof RecoverGroup recover ? recover(recover) : finish((ReportRecovered) command);
    }

    private Result declareLost(List<PeerId> peers) {
        if (image.recoveries().lost().containsAll(peers)) {
            return Result.UNCHANGED;
        }
        for (PeerId peer : peers) {
            change.declareLost(peer);
            if (!change.wasRemoved(peer)) {
                change.removePeer(peer);
                change.loseCopies(peer);
            }
        }
        return Result.CHANGED;
    }

    /** A stream keeps its replica count and placement, because its peers are those of the image. */
    private Result restore(RestoreMetadata command) {
        change.beginGeneration(command.generation(), command.minRevision(), command.lastStreamNumber());
        for (AppliedConfig applied : command.configs()) {
            image.stream(applied.id()).ifPresent(stream -> {
                StreamConfig config = applied.config()
                        .withReplicas(stream.config().replicas())
                        .withPlacement(stream.config().placement());
                change.putConsumers(stream.with(config, change.revision()), applied.consumers());
            });
        }
        command.splits()
                .forEach((number, group) -> change.stream(number)
                        .ifPresent(stream -> change.putStream(
                                stream.in(group, stream.replicas().splitFrom(stream.group(), change.revision())))));
        return Result.CHANGED;
    }

    private Result recover(RecoverGroup command) {
        GroupRecovery recovery = command.recovery();
        if (recovery.equals(image.recoveries().pending().get(recovery.group()))) {
            return Result.UNCHANGED;
        }
        Collection<StreamAssignment> streams = image.streams().in(command.group());
        if (!image.streams().isInUse(command.group())
                || !recovery.members().stream().allMatch(image::isMember)
                || streams.stream().anyMatch(stream -> stream.replicas().revision() != command.replicasRevision())) {
            return Result.OUTDATED;
        }
        for (StreamAssignment stream : streams) {
            Replicas replicas = stream.replicas().recovered(recovery.members(), change.revision());
            if (recovery.isEmpty()) {
                Map<PeerId, Phase> excluded = new TreeMap<>(replicas.recovery());
                excluded.values().removeIf(phase -> phase != Phase.EXCLUDED);
                replicas = new Replicas(replicas.peers(), recovery.members(), excluded, change.revision(), null, null);
            }
            change.putStream(stream.in(recovery.group(), replicas));
        }
        change.putRecovery(recovery);
        return Result.CHANGED;
    }

    /** From now on no peer may bootstrap the group: its initial members are no longer a majority of it. */
    private Result finish(ReportRecovered report) {
        GroupRecovery recovery = image.recoveries().pending().get(report.group());
        if (recovery == null || recovery.term() != report.term()) {
            return Result.UNCHANGED;
        }
        change.removeRecovery(report.group());
        for (StreamAssignment stream : image.streams().in(report.group())) {
            if (!recovery.isEmpty() && stream.replicas().former() == null) {
                change.putStream(stream.with(stream.replicas().withoutInitialMembers()));
            }
        }
        return Result.CHANGED;
    }
}
