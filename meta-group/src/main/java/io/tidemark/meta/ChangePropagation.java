package io.tidemark.meta;

import io.tidemark.meta.command.CallCodec;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.MetaRequest;
import io.tidemark.meta.command.MetaResponse;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the reply to a committed change until the change has propagated to every place where a client may act on it:
 * this node's image, the other nodes' images, and the streams that lose a name or subject to another stream.
 */
final class ChangePropagation {
    private static final Logger LOG = LoggerFactory.getLogger(ChangePropagation.class);
    private static final long OTHERS_BOUND_MILLIS = 300;
    private static final long IMAGE_BOUND_MILLIS = 5_000;
    private static final long FORMER_OWNERS_BOUND_MILLIS = 5_000;

    private final ImageFeed feed;
    private final MetaLink link;
    private final ScheduledExecutorService thread;
    private final Supplier<List<PeerId>> others;

    /** @param others the members on the nodes that are currently reachable */
    ChangePropagation(ImageFeed feed, MetaLink link, ScheduledExecutorService thread, Supplier<List<PeerId>> others) {
        this.feed = feed;
        this.link = link;
        this.thread = thread;
        this.others = others;
    }

    /**
     * Answers another node's request to await a revision: returns this node's image revision once it gets there, or
     * after a short timeout.
     */
    CompletableFuture<MetaResponse> awaitRevision(long revision) {
        CompletableFuture<MetaImage> reached = feed.shows(image -> image.revision() >= revision);
        thread.schedule(() -> reached.cancel(false), OTHERS_BOUND_MILLIS, TimeUnit.MILLISECONDS);
        return reached.handle(
                (at, failure) -> new MetaResponse.Revision(feed.image().revision()));
    }

    /**
     * Passes the reply on once this node's image has its revision, and the other nodes' images have it or a timeout has
     * passed.
     */
    CompletableFuture<MetaReply> seen(MetaReply reply) {
        long revision = reply.revision();
        if (revision == 0) {
            return CompletableFuture.completedFuture(reply);
        }
        return imageHas(revision).thenCompose(reached -> othersReach(revision)).thenApply(ignored -> reply);
    }

    /**
     * If a name or a subject changes owner, delays the reply until every former owner has lost it: a deleted stream
     * once a majority of its replicas has stopped, and a stream that released a subject in an update once its log has
     * applied that update. After that, the former owners acknowledge nothing that a front end with an older image sends
     * them.
     *
     * <p>A released subject stays in the image until the stream's leader reports the release as applied, so that
     * neither another leader nor another front end can miss it, even after a restart or on a retry. The leader reports
     * only after its log holds a config of that revision or a later one, even if the log never saw the subject, so that
     * a leader with an older image can't restore the subject. If the stream is deleted first, the rule for deleted
     * streams applies. A stream without a leader, even one that has permanently lost a majority of its disks, is waited
     * for until it is deleted: a minority of replicas can't establish whether another replica still acknowledges.
     *
     * <p>Unreachable replicas may still acknowledge messages, so if they are needed for the majority, the reply fails.
     * The change is committed nevertheless, and the failure reports an unknown outcome, which is the API's way of
     * asking for a retry: a repeated create or update changes nothing and waits again, and a repeated delete finds
     * nothing.
     */
    CompletableFuture<MetaReply> formerOwnersStopped(MetaCommand command, MetaReply reply) {
        // Determined as of this reply: a stream that is deleted later isn't a former owner for this command.
        List<FormerOwner> formerOwners =
                reply.revision() == 0 ? List.of() : FormerOwner.all(feed.image(), command, reply);
        if (stopped(formerOwners, feed.image())) {
            return CompletableFuture.completedFuture(reply);
        }
        CompletableFuture<MetaImage> stopped = feed.shows(image -> stopped(formerOwners, image));
        thread.schedule(
                () -> {
                    UnavailableException late = new UnavailableException(
                            Reason.UNKNOWN_OUTCOME,
                            "committed, but a former owner hasn't applied its loss, nor has a majority of its"
                                    + " replicas stopped: " + running(formerOwners, feed.image()));
                    if (stopped.completeExceptionally(late)) {
                        LOG.warn(
                                "{} isn't answered with success: {}",
                                command.unwrapped().kind(),
                                late.getMessage());
                    }
                },
                FORMER_OWNERS_BOUND_MILLIS,
                TimeUnit.MILLISECONDS);
        return stopped.thenApply(image -> reply);
    }

    private static boolean stopped(List<FormerOwner> formerOwners, MetaImage image) {
        return running(formerOwners, image).isEmpty();
    }

    private static List<FormerOwner> running(List<FormerOwner> formerOwners, MetaImage image) {
        return formerOwners.stream().filter(owner -> owner.mayStillTake(image)).toList();
    }

    private CompletableFuture<Void> othersReach(long revision) {
        Bytes request = CallCodec.encode(new MetaRequest.AwaitRevision(revision));
        List<CompletableFuture<?>> asked = new ArrayList<>();
        for (PeerId peer : others.get()) {
            try {
                asked.add(link.call(peer, request).handle((answer, failure) -> null));
            } catch (UnavailableException e) {
                LOG.debug("can't ask for the image's revision node={} reason={}", peer.node(), e.reason());
            }
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new));
        if (!all.isDone()) {
            thread.schedule(() -> all.complete(null), OTHERS_BOUND_MILLIS, TimeUnit.MILLISECONDS);
        }
        return all;
    }

    /** Completes with the image's revision once it is at least {@code revision}; fails on a timeout. */
    CompletableFuture<Long> imageHas(long revision) {
        CompletableFuture<MetaImage> here = feed.shows(image -> image.revision() >= revision);
        thread.schedule(
                () -> here.completeExceptionally(new UnavailableException(
                        Reason.UNKNOWN_OUTCOME, "committed, but revision " + revision + " hasn't arrived here")),
                IMAGE_BOUND_MILLIS,
                TimeUnit.MILLISECONDS);
        return here.thenApply(MetaImage::revision);
    }
}
