package io.tidemark.meta.recovery;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.bootstrap.NodeIdentity;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.recovery.proto.RecoveryProto.Call;
import io.tidemark.meta.recovery.proto.RecoveryProto.Report;
import io.tidemark.meta.recovery.proto.RecoveryProto.Request;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.recovery.RecoveryHost;
import io.tidemark.storage.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in recoveries: runs an operator's request, answers surveys, and on the meta leader recovers the
 * groups that lose nothing by it. Thread-safe.
 */
public final class ClusterRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterRecovery.class);
    private static final long TICK_MILLIS = 500;
    private static final long MAX_PAUSE_TICKS = 120;
    private static final Duration LEADERS_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration FORWARD_TIMEOUT = Duration.ofMinutes(20);

    private final MetaGroup meta;
    private final NodeIdentity identity;
    private final Surveyor surveyor;
    private final ExecutorService blocking;
    private final RandomGenerator random;

    /** Held while a recovery is planned and recorded. */
    private final Object planning = new Object();

    // Owned by the meta thread.
    private boolean isAutomaticRunning;
    private long triedAtRevision = -1;
    private long ticksSinceChange;

    /** @param blocking runs tasks that wait for disks and for other nodes; must have no limit on its threads */
    public ClusterRecovery(
            MetaGroup meta,
            NodeIdentity identity,
            RecoveryHost host,
            StreamContents contents,
            RecoveryLink link,
            ExecutorService blocking,
            RandomGenerator random) {
        this.meta = meta;
        this.identity = identity;
        this.blocking = blocking;
        this.random = random;
        surveyor = new Surveyor(identity.peer(), host, contents, identity.fence(), link);
    }

    /** Starts looking for groups that can be recovered without the operator. */
    public void start(ScheduledExecutorService metaThread) {
        metaThread.scheduleWithFixedDelay(() -> tick(metaThread), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Encodes a request for {@link #handle}. */
    public static Bytes encode(Request request) {
        return Bytes.wrap(Call.newBuilder().setRequest(request).build().toByteArray());
    }

    /** Decodes the answer to a request. */
    public static Report decodeReport(Bytes answer) {
        return Surveyor.parse(Report.parser(), answer);
    }

    /** Answers a call from another node or from the command line. */
    public CompletableFuture<Bytes> handle(Bytes bytes) {
        Call call = Surveyor.parse(Call.parser(), bytes);
        return CompletableFuture.supplyAsync(
                () -> Bytes.wrap((call.hasSurvey() ? surveyor.answer(call.getSurvey()) : answer(call.getRequest()))
                        .toByteArray()),
                blocking);
    }

    /** Plans the recovery, and runs it if it is confirmed. A problem is an error in the report. */
    public CompletableFuture<Report> run(Request request) {
        return CompletableFuture.supplyAsync(() -> answer(request), blocking);
    }

    private Report answer(Request request) {
        try {
            return coordinate(request);
        } catch (RecoveryException e) {
            return Report.newBuilder().setError(String.valueOf(e.getMessage())).build();
        }
    }

    /** The node with the best replica of the meta group coordinates, so that concurrent requests meet there. */
    private Report coordinate(Request request) {
        if (identity.clusterId().isEmpty()) {
            throw new RecoveryException(
                    "this node belongs to no cluster yet: run the command on a node that has its data");
        }
        RecoveryRun run = newRun();
        PeerId coordinator;
        Report report = null;
        synchronized (planning) {
            ClusterSurvey survey = run.surveyMeta();
            Survivors survivors = new Survivors(survey.of(MetaGroup.groupId(identity.clusterId())));
            checkRescue(request, survivors);
            coordinator = survivors
                    .source()
                    .map(SurveyedReplica::node)
                    .orElseThrow(() -> new RecoveryException(
                            "the metadata is lost: " + survivors.unavailable().orElseGet(survivors::loss)
                                    + ". Take the streams out with 'tidemark backup'"));
            if (survivors.hasQuorum()
                    && (request.getForwarded() || meta.isCurrent() || coordinator.equals(meta.self()))) {
                report = run.recoverStreams(request);
            } else if (request.getForwarded() || coordinator.equals(meta.self())) {
                report = run.recoverMeta(request, survey);
            }
        }
        if (report == null) {
            CompletableFuture<Bytes> answer = surveyor.link()
                    .call(
                            coordinator,
                            encode(request.toBuilder().setForwarded(true).build()));
            return decodeReport(RecoveryException.await(
                    answer,
                    FORWARD_TIMEOUT,
                    "the outcome is unknown; run the command again. Node " + coordinator.node() + " didn't answer"));
        }
        return request.getConfirm() && request.getRescueQuorum() == 0 ? awaitLeaders(report) : report;
    }

    /** The errors are worded as in nats-server. */
    private static void checkRescue(Request request, Survivors survivors) {
        int wanted = request.getRescueQuorum();
        SurveyedReplica source = survivors.source().orElse(null);
        if (wanted == 0 || source == null) {
            return;
        }
        if (wanted > source.log().latestConfiguration().voters().size() / 2 + 1) {
            throw new RecoveryException("raft: rescue quorum must be between 1 and current quorum");
        }
        if (survivors.hasQuorum()) {
            throw new RecoveryException("raft: leader is known");
        }
        long left = survivors.replicas().stream()
                .filter(SurveyedReplica::isReadable)
                .count();
        if (left < wanted) {
            throw new RecoveryException("only " + left + " of the " + wanted + " servers needed are reachable");
        }
    }

    /** Marks the streams that have no leader yet when the wait is over. */
    private Report awaitLeaders(Report report) {
        Predicate<MetaImage> hasMeta =
                image -> image.revision() >= report.getMeta().getRevision();
        CompletableFuture<MetaImage> done =
                meta.shows(hasMeta.and(image -> image.recoveries().pending().isEmpty()));
        done.completeOnTimeout(MetaImage.EMPTY, LEADERS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        RecoveryException.await(done, LEADERS_TIMEOUT.multipliedBy(2), "no answer");
        MetaImage image = meta.image();
        if (!hasMeta.test(image)) {
            throw new RecoveryException("the meta group has elected no leader yet: run the command again");
        }
        Report.Builder finished = report.toBuilder();
        for (Report.Stream.Builder line : finished.getStreamsBuilderList()) {
            line.setInProgress(image.stream(line.getAccount(), line.getName())
                    .filter(stream -> image.recoveries().pending().containsKey(stream.group()))
                    .isPresent());
        }
        return finished.build();
    }

    private RecoveryRun newRun() {
        return new RecoveryRun(meta, surveyor, MetaGroup.groupId(identity.clusterId()), random);
    }

    /** After each change of the image, attempts become rarer, because a survey replays logs. */
    private void tick(Executor metaThread) {
        MetaImage image = meta.image();
        if (isAutomaticRunning || !meta.leads() || image.featureLevel() < 7) {
            return;
        }
        ticksSinceChange = image.revision() == triedAtRevision ? ticksSinceChange + 1 : 0;
        triedAtRevision = image.revision();
        if (Long.bitCount(ticksSinceChange) > 1 && ticksSinceChange % MAX_PAUSE_TICKS != 0) {
            return;
        }
        List<StreamAssignment> candidates = image.streams().groups().stream()
                .map(streams -> streams.iterator().next())
                .filter(stream -> hasLostHalf(image, stream.replicas()))
                .toList();
        if (!candidates.isEmpty()) {
            isAutomaticRunning = true;
            CompletableFuture.runAsync(() -> candidates.forEach(this::recoverIfComplete), blocking)
                    .whenCompleteAsync(
                            (done, failure) -> {
                                isAutomaticRunning = false;
                                if (failure != null) {
                                    LOG.error("an automatic recovery failed, and will be tried again", failure);
                                }
                            },
                            metaThread);
        }
    }

    /** If exactly half of the voters were removed, each majority includes one of the others. */
    private static boolean hasLostHalf(MetaImage image, Replicas replicas) {
        List<PeerId> voters = replicas.voters();
        return 2 * voters.stream().filter(image::isMember).count() == voters.size();
    }

    private void recoverIfComplete(StreamAssignment stream) {
        try {
            synchronized (planning) {
                newRun().recoverIfComplete(stream);
            }
        } catch (RecoveryException e) {
            LOG.warn("stream {} isn't recovered yet: {}", stream.config().name(), e.getMessage());
        }
    }
}
