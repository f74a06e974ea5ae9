package io.tidemark.raft.ratis;

import io.tidemark.raft.Command;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.raft.ratis.apply.GroupStateMachine;
import io.tidemark.raft.ratis.apply.GroupTasks;
import io.tidemark.raft.ratis.audit.Replica;
import io.tidemark.raft.ratis.log.SegmentFile;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Reads;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts a group member to the {@code Replica} interface that the audit uses.
 *
 * @param log the directory of the member's log segments
 */
record AuditedGroup<C extends Command, R, E>(
        RatisGroup<C, R, E> group, GroupSpec<C, R, E> spec, RatisHost host, GroupTasks tasks, Path log)
        implements Replica {
    private static final Logger LOG = LoggerFactory.getLogger(AuditedGroup.class);

    @Override
    public GroupId id() {
        return spec.id();
    }

    @Override
    public String name() {
        return spec.name();
    }

    @Override
    public GroupStore store() {
        return group.store();
    }

    @Override
    public Leadership leadership() {
        return group.leadership();
    }

    @Override
    public long appliedIndex() {
        return group.machine().applied().index();
    }

    @Override
    public Set<PeerId> voters() {
        List<Set<PeerId>> sets = group.isDown() ? List.of() : group.voters();
        return sets.size() == 1 ? sets.get(0) : Set.of();
    }

    @Override
    public Map<Integer, ReplicaExtent> extents(Reads content) {
        return spec.machine().extents(content);
    }

    @Override
    public void beginComparison() {
        group.proposeEmptyEntry();
    }

    @Override
    public void transferLeadership(PeerId target) {
        host.transferLeadership(id(), target).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.debug("leadership wasn't handed over group={} cause={}", id(), failure.toString());
            }
        });
    }

    @Override
    public void giveUp(String reason) {
        host.recovery().giveUp(group, reason);
    }

    @Override
    public void betweenEntries(Runnable change) throws InterruptedException {
        try {
            tasks.run(id(), () -> {
                        if (host.find(id()).orElse(null) != group) {
                            throw GroupStateMachine.stopped();
                        }
                        group.machine().betweenEntries(change);
                        return null;
                    })
                    .get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }

    /** If a segment is corrupt, the member is failed and reopened; {@code LogVerifier} then checks the log. */
    @Override
    public Optional<Segment> checkLogAfter(long index) throws IOException {
        SegmentFile segment = SegmentFile.list(log).stream()
                .filter(file -> !file.isOpen() && file.start() > index)
                .findFirst()
                .orElse(null);
        if (segment == null) {
            return Optional.empty();
        }
        long bytes = 0;
        try {
            bytes = Files.size(segment.path());
            // A segment that was truncated in the meantime has been renamed.
            if (!segment.read(new ArrayList<>()) && Files.exists(segment.path())) {
                group.failed(new IllegalStateException("the scrub has found damage in " + segment.path()));
                return Optional.empty();
            }
        } catch (FileNotFoundException | NoSuchFileException e) {
            LOG.debug("segment was purged during the scrub segment={}", segment.path());
        } catch (IOException e) {
            group.failed(e);
            return Optional.empty();
        }
        return Optional.of(new Segment(segment.end(), bytes));
    }
}
