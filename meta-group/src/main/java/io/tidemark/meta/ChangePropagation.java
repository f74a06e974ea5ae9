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
 * When a committed change may be answered: once it has arrived wherever a client may act on it. That is this node's image, the
 * other nodes' images, and the streams that lose what the change gives to another one.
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

    /** @param others the members on the nodes that can be reached now */
    ChangePropagation(ImageFeed feed, MetaLink link, ScheduledExecutorService thread, Supplier<List<PeerId>> others) {
        this.feed = feed;
        this.link = link;
        this.thread = thread;
        this.others = others;
    }

    /** What another node is told that asks whether the image here has a revision: which one it has, after a short wait. */
    CompletableFuture<MetaResponse> awaitRevision(long revision) {
        CompletableFuture<MetaImage> reached = feed.shows(image -> image.revision() >= revision);
        thread.schedule(() -> reached.cancel(false), OTHERS_BOUND_MILLIS, TimeUnit.MILLISECONDS);
        return reached.handle(
                (at, failure) -> new MetaResponse.Revision(feed.image().revision()));
    }

    /** Hands the reply on once this node's image has it, and the other nodes' have it or the bound has passed. */
    CompletableFuture<MetaReply> seen(MetaReply reply) {
        long revision = reply.revision();
        if (revision == 0) {
            return CompletableFuture.completedFuture(reply);
        }
        return imageHas(revision).thenCompose(reached -> othersReach(revision)).thenApply(ignored -> reply);
    }

    /**
     * Where a name or a subject changes hands, the answer comes after each former owner has lost it: a stream that was deleted,
     * once a majority of its replicas is gone; one that gave up a subject in an update, once its log has applied that. Then
     * nothing that a gateway with an older image sends is acknowledged by them.
     *
     * <p>What was given up stands in the image until the stream's leader reports the loss as applied, so neither another
     * leader nor another gateway, restarted or repeating, can miss it. The leader reports only after a configuration of that
     * revision or a later one stands in its log, even where the log never saw the subject: a leader with an older image can
     * then not give it back. A stream that is deleted first is waited for as such. One that has no leader, be it because it
     * lost a majority of its disks for good, is waited for until it is deleted: fewer copies than a majority say nothing
     * certain about who acknowledges.
     *
     * <p>Replicas that can't be reached may yet acknowledge something, so where they are needed for the majority there is no
     * success: the answer fails. The change is committed nevertheless and the failure says that its outcome is unknown, which
     * is what the API has for "ask again": a create or an update that is repeated changes nothing and waits in its turn, and a
     * delete that is repeated finds nothing.
     */
    CompletableFuture<MetaReply> formerOwnersStopped(MetaCommand command, MetaReply reply) {
        // As of this reply: a stream that is deleted later isn't a former owner of what this command took over.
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

    /** Completes with the image's revision once it is at least that one; fails where it doesn't arrive. */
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
