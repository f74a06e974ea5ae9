package io.tidemark.cluster.simulation;

import static io.tidemark.cluster.simulation.SimulatedFrontEnd.ACCOUNT;
import static io.tidemark.cluster.simulation.Timeline.MILLISECOND;
import static io.tidemark.cluster.simulation.Timeline.SECOND;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Templates;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.model.config.StreamTemplate;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.Subject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Clients publish through all nodes to the subjects of two templates. One is in the configuration, has room for fewer
 * streams than there are subjects, and deletes them when they are unused. An operator creates and deletes the other. A
 * reader purges the messages that it has read, which leaves the streams empty.
 */
final class TemplateWorkload implements ClusterSimulation.Workload {
    static final Simulation.Kind KIND = new ClusterSimulation.Of("templates", Fault.LIKELY, TemplateWorkload::new);

    /** The threshold is shorter than the API allows, so that many streams come and go in one run. */
    private static final StreamTemplate JOBS = template("JOBS", 2, 200 * MILLISECOND);

    private static final StreamTemplate CLIENTS = template("CLIENTS", 0, 0);
    private static final List<String> SUBJECTS = List.of("jobs.a", "jobs.b", "jobs.c", "clients.a.b", "clients.a_b");
    private static final int LARGE_BYTES = 1_200_000;

    private final ClusterSimulation simulation;
    private final ClusterInvariants invariants;
    private final Timeline timeline;
    private final Map<Integer, SimulatedFrontEnd> frontEnds = new HashMap<>();
    /** The payloads of the messages for {@link #JOBS}, by id. The others may be deleted with their template. */
    private final Map<String, String> jobs = new HashMap<>();

    private final Set<String> ackedJobs = new TreeSet<>();
    /** The stream and sequence at which the reader has found each payload. */
    private final Map<String, String> places = new HashMap<>();
    /** The number of the one large message, which most runs don't reach. */
    private final int large;

    private int published;

    private TemplateWorkload(ClusterSimulation simulation) {
        this.simulation = simulation;
        invariants = simulation.invariants;
        timeline = simulation.timeline;
        large = timeline.below(500);
        simulation.members.forEach(ClusterMember::supportNewestFeatureLevel);
        invariants.watchImages(this::check);
        repeat(300 * MILLISECOND, this::read);
        repeat(800 * MILLISECOND, () -> publish(SUBJECTS.get(timeline.below(SUBJECTS.size()))));
        repeat(3 * SECOND, this::createOrDeleteTemplate);
    }

    private static StreamTemplate template(String name, int maxStreams, long inactiveNanos) {
        return new StreamTemplate("", ACCOUNT, name, SimulatedConfigs.stream(name, 3), maxStreams, inactiveNanos);
    }

    private void repeat(long withinNanos, Runnable task) {
        timeline.after(timeline.between(MILLISECOND, withinNanos), () -> {
            task.run();
            repeat(withinNanos, task);
        });
    }

    /** The front end of a random node; empty if that node is down. */
    private Optional<SimulatedFrontEnd> frontEnd() {
        ClusterMember member = simulation.members.get(timeline.below(SimulatedCluster.NODES));
        return Optional.ofNullable(member.meta())
                .filter(meta -> meta.image().featureLevel() >= StreamTemplate.FEATURE_LEVEL)
                .map(meta -> frontEnds.compute(
                        member.node().id,
                        (id, known) -> known != null && known.meta == meta
                                ? known
                                : new SimulatedFrontEnd(
                                        member, Templates.NONE.with(JOBS), this::requested, this::acked)));
    }

    /** Publishes a few messages at almost the same moment, through random nodes. */
    private void publish(String subject) {
        for (int i = timeline.below(3); i >= 0 && (!simulation.isCalm() || ackedJobs.isEmpty()); i--) {
            String id = Integer.toString(++published);
            String payload = id + " ".repeat(published == large ? LARGE_BYTES : 0);
            if (subject.startsWith("jobs.")) {
                jobs.put(id, payload);
            }
            timeline.trace("publishes " + id + " to " + subject);
            timeline.after(
                    timeline.between(0, 5 * MILLISECOND),
                    () -> frontEnd().ifPresent(node -> node.publish(subject, id, payload)));
        }
    }

    private void acked(String id) {
        timeline.trace("ack of " + id);
        if (jobs.containsKey(id)) {
            ackedJobs.add(id);
        }
    }

    private void createOrDeleteTemplate() {
        frontEnd()
                .filter(node -> !simulation.isCalm())
                .ifPresent(node -> node.execute(() -> {
                    StreamTemplate stored =
                            node.meta.image().templates().of(ACCOUNT).get(CLIENTS.name());
                    timeline.trace((stored == null ? "creates" : "deletes") + " the template");
                    if (stored == null) {
                        node.meta.client().createTemplate(CLIENTS);
                    } else {
                        node.meta.client().deleteTemplate(stored);
                    }
                    publish("clients.racing");
                }));
    }

    /** Observes the requests of the front ends, and lets messages race the closing of their stream. */
    private void requested(StreamRequest request) {
        if (SimulatedFrontEnd.isClose(request)) {
            invariants.image().stream(request.stream()).ifPresent(stream -> {
                timeline.trace("closes " + stream.number());
                invariants.deleteAsked(stream.config().name());
                if (timeline.chance(40)) {
                    publish(stream.config().subjects().get(0));
                }
            });
        } else if (request instanceof StreamRequest.Submit submit
                && submit.frame().operation() instanceof FrameOperation.Append append) {
            for (MessageBlock.Walk walk = append.block().walk(); walk.next(); ) {
                invariants.publishSent(request.stream(), walk.payload().utf8());
            }
        }
    }

    private void read() {
        Optional<SimulatedFrontEnd> through = frontEnd();
        for (StreamAssignment stream : invariants.image().streams().values()) {
            List<StoredMessage> messages = invariants.messages(stream);
            messages.forEach(message -> publishIsStoredOnce(stream, message));
            if (!messages.isEmpty()) {
                through.ifPresent(node -> node.purge(
                        stream.number(), messages.get(messages.size() - 1).sequence() + 1));
            }
        }
    }

    private void publishIsStoredOnce(StreamAssignment stream, StoredMessage message) {
        String place = stream.number() + "/" + message.sequence();
        String other = places.put(message.payload().utf8(), place);
        if (other != null && !other.equals(place)) {
            invariants.violate(
                    "PublishIsStoredOnce", message.payload().utf8().strip() + " at " + other + " and " + place);
        }
    }

    private void check(MetaImage image) {
        Set<String> taken = new HashSet<>();
        int ofJobs = 0;
        for (StreamAssignment stream : image.streams().values()) {
            List<String> subjects = stream.config().subjects();
            String owner = StreamTemplate.ownerOf(stream.config());
            if (subjects.size() != 1 || !Subject.isLiteral(subjects.get(0)) || !taken.add(subjects.get(0))) {
                invariants.violate("ATemplateHasOneStreamPerSubject", stream.toString());
            }
            if (owner.equals(JOBS.name())) {
                ofJobs++;
            } else if (!image.templates().of(ACCOUNT).containsKey(owner)) {
                invariants.violate("NoStreamOutlivesItsTemplate", stream.toString());
            }
        }
        if (ofJobs > JOBS.maxStreams()) {
            invariants.violate("MaxStreamsHolds", taken.toString());
        }
    }

    @Override
    public @Nullable String unsettled() {
        if (ackedJobs.isEmpty()) {
            return "PublishersAreAnswered: no ack for " + published + " messages";
        }
        Set<String> left =
                invariants.image().streams().ofTemplate(ACCOUNT, JOBS.name()).keySet();
        if (!left.isEmpty()) {
            return "UnusedStreamsAreDeleted: " + left;
        }
        List<String> lost = ackedJobs.stream()
                .filter(id -> !places.containsKey(jobs.get(id)))
                .toList();
        return lost.isEmpty() ? null : "OnlyUnusedStreamsAreDeleted: acknowledged and never read " + lost;
    }
}
