package io.tidemark.cluster.simulation;

import io.tidemark.gateway.OutboxReplies;
import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.request.JetStreamAccounts;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.api.template.TemplateCatalog;
import io.tidemark.gateway.api.template.TemplateStreams;
import io.tidemark.gateway.api.template.UnusedStreams;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.publish.AppendBatcher;
import io.tidemark.gateway.publish.LoopTasks;
import io.tidemark.gateway.publish.PubAcks;
import io.tidemark.gateway.subject.InternalSubscriber;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.gateway.subject.SubjectOutbox;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.image.Templates;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.JetStreamApiError;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The real publish path of one node, from its boot to its crash: routing, frames, and the creation and deletion of the
 * streams of templates. It has one event loop, one account and no sockets.
 */
final class SimulatedFrontEnd implements LoopTasks, JetStreamAccounts {
    static final String ACCOUNT = "ACC";
    private static final String ACKS = "ack.";

    final MetaGroup meta;
    private final ClusterMember member;
    private final SimulatedNode node;
    private final Consumer<StreamRequest> onRequest;
    private final SubjectRouter router;
    private final RouteCache account;
    private final AppendBatcher batcher;

    /** @param onAck receives the id of each message that is acknowledged as stored */
    SimulatedFrontEnd(
            ClusterMember member, Templates configured, Consumer<StreamRequest> onRequest, Consumer<String> onAck) {
        this.member = member;
        this.onRequest = onRequest;
        meta = Objects.requireNonNull(member.meta());
        node = member.node();
        HeapBudget memory = new HeapBudget(1 << 30);
        StreamSubjects subjects = new StreamSubjects();
        router = new SubjectRouter(subjects, memory.subscriptions(), bound -> 0);
        account = router.cacheFor(ACCOUNT);
        batcher = new AppendBatcher(
                node.id, node.boots(), this::ask, this, router, new PubAcks(router, ""), memory.frames());
        new InternalSubscriber(router, ack -> {
                    if (ack.payload().utf8().startsWith("{\"stream\"")) {
                        onAck.accept(ack.subject().substring(ACKS.length()));
                    }
                })
                .subscribe(ACCOUNT, ACKS + "*");
        serveTemplates(subjects, configured);
    }

    private void serveTemplates(StreamSubjects subjects, Templates configured) {
        TemplateCatalog catalog = new TemplateCatalog(meta::image);
        catalog.configure(configured);
        Advisories advisories = new Advisories(
                new OutboxReplies(new SubjectOutbox(router, new HeapBudget(1 << 30))),
                new ServerIdentity("", "", "", "", ""),
                this::wallNanos);
        TemplateStreams creator = new TemplateStreams(meta.client(), this, catalog, advisories, this::execute);
        meta.watch(image -> {
            subjects.update(image);
            subjects.templates(catalog.current().all(), creator);
        });
        UnusedStreams unused = new UnusedStreams(
                meta::image,
                catalog,
                creator,
                this::ask,
                stream -> node.host()
                        .find(stream.group())
                        .filter(group -> group.leadership().isLeader())
                        .isPresent());
        new SimulatedThread(node).scheduleWithFixedDelay(() -> unused.tick(nanoTime()), 0, 100, TimeUnit.MILLISECONDS);
    }

    /** Makes one attempt, which fails before any deadline. */
    private CompletableFuture<StreamResponse> ask(StreamRequest request, Duration deadline) {
        if (meta.image().isDeleted(request.stream())) {
            return CompletableFuture.completedFuture(
                    new StreamResponse.Refused(JetStreamApiError.STREAM_NOT_FOUND.rejected()));
        }
        onRequest.accept(request);
        if (isClose(request) && !node.defect().closesUnusedStreams()) {
            return CompletableFuture.completedFuture(new StreamResponse.Replied(new StreamReply.Done()));
        }
        return member.askLeader(request, 1);
    }

    static boolean isClose(StreamRequest request) {
        return request instanceof StreamRequest.Propose propose
                && propose.command() instanceof StreamCommand.CloseIfUnused;
    }

    /** Publishes once, like a client that never retries. */
    void publish(String subject, String id, String payload) {
        execute(() -> {
            Message message = new Message(subject, ACKS + id, Bytes.EMPTY, Bytes.utf8(payload));
            router.streams(account, subject).forEach(stream -> batcher.append(stream, account, message));
            batcher.flush();
        });
    }

    void purge(int stream, long beforeSequence) {
        execute(() -> {
            batcher.submit(stream, new FrameOperation.Purge("", beforeSequence, 0));
            batcher.flush();
        });
    }

    @Override
    public void execute(Runnable task) {
        schedule(task, 0);
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        node.later(delayNanos, task);
    }

    @Override
    public long nanoTime() {
        return node.timeline.nowNanos();
    }

    @Override
    public long wallNanos() {
        return node.epochNanos();
    }

    @Override
    public AccountLimits limits(String of) {
        return AccountLimits.unlimited("simulated");
    }

    @Override
    public boolean isSystem(String of) {
        return false;
    }
}
