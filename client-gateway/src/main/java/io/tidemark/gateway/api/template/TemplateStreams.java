package io.tidemark.gateway.api.template;

import io.tidemark.gateway.api.account.AccountReservations;
import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.request.JetStreamAccounts;
import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.gateway.subject.StreamCreator;
import io.tidemark.meta.MetaClient;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfigRequest;
import io.tidemark.stream.model.config.StreamConfigRules;
import io.tidemark.stream.model.config.StreamTemplate;
import io.tidemark.stream.model.subject.Subject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a template's stream when the first message on its subject arrives. Several nodes may try at once: the meta
 * group accepts one stream for a subject, and the others route their messages to it. Thread-safe.
 */
public final class TemplateStreams implements StreamCreator {
    private static final Logger LOG = LoggerFactory.getLogger(TemplateStreams.class);

    /** Each creation has a deadline, so further ones wait on this node and not at the meta leader. */
    private static final int AT_ONCE = 16;

    private static final long LOG_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** After these refusals, the current meta image has a stream for the subject, or another template. */
    private static final Set<JetStreamApiError> OVERTAKEN = Set.of(
            JetStreamApiError.STREAM_SUBJECT_OVERLAP,
            JetStreamApiError.STREAM_NAME_IN_USE,
            JetStreamApiError.TEMPLATE_NOT_FOUND);

    private final MetaClient meta;
    private final JetStreamAccounts accounts;
    private final TemplateCatalog catalog;
    private final Advisories advisories;

    /** The last creation in each of the queues. Guarded by itself. */
    private final List<CompletableFuture<?>> queues =
            new ArrayList<>(Collections.nCopies(AT_ONCE, CompletableFuture.completedFuture(null)));

    private final AtomicLong loggedAtNanos = new AtomicLong(System.nanoTime() - LOG_EVERY_NANOS);
    private final Executor executor;

    /** @param executor starts the creations, so that a long queue doesn't become a deep recursion */
    public TemplateStreams(
            MetaClient meta,
            JetStreamAccounts accounts,
            TemplateCatalog catalog,
            Advisories advisories,
            Executor executor) {
        this.meta = meta;
        this.accounts = accounts;
        this.catalog = catalog;
        this.advisories = advisories;
        this.executor = executor;
    }

    @Override
    public CompletableFuture<Optional<Rejected>> streamFor(
            String account, String template, String subject, int closed) {
        int queue = Math.floorMod(Objects.hash(account, subject), AT_ONCE);
        synchronized (queues) {
            CompletableFuture<Optional<Rejected>> result = queues.get(queue)
                    .thenComposeAsync(
                            before -> template.isEmpty() ? awaitDeletion(closed) : create(account, template, subject),
                            executor)
                    .exceptionally(failure -> Optional.of(JetStreamApiError.SYSTEM_UNAVAILABLE.with(
                            String.valueOf(UnavailableException.causeOf(failure).getMessage()))));
            queues.set(queue, result);
            result.thenAccept(refusal -> refusal.ifPresent(reason -> log(account, subject, reason)));
            return result;
        }
    }

    /** The node that closed the stream may have failed before it deleted it. */
    private CompletableFuture<Optional<Rejected>> awaitDeletion(int closed) {
        CompletableFuture<Void> deleted =
                meta.image().stream(closed).map(this::delete).orElseGet(() -> CompletableFuture.completedFuture(null));
        return deleted.thenCompose(done -> routeAgain());
    }

    /** Deletes a stream that is closed. */
    CompletableFuture<Void> delete(StreamAssignment stream) {
        return meta.deleteStream(stream.id()).thenAccept(reply -> {
            if (reply instanceof MetaReply.Done) {
                advisories.streamDeleted(stream.account(), stream.config().name());
            }
        });
    }

    private CompletableFuture<Optional<Rejected>> routeAgain() {
        return meta.caughtUp().thenApply(revision -> Optional.empty());
    }

    private CompletableFuture<Optional<Rejected>> create(String account, String name, String subject) {
        MetaImage image = meta.image();
        StreamTemplate template = catalog.current().of(account).get(name);
        if (template == null) {
            return routeAgain();
        }
        AccountLimits all = accounts.limits(account);
        AccountLimits limits = all == null ? null : all.of(template.config().replicas());
        if (limits == null) {
            return refused(
                    (all == null ? JetStreamApiError.NOT_ENABLED_FOR_ACCOUNT : JetStreamApiError.NO_LIMITS).rejected());
        }
        if (!Subject.isLiteral(subject)) {
            return refused(JetStreamApiError.STREAM_INVALID_CONFIG.with(
                    "a template creates no stream for a subject with wildcards"));
        }
        Predicate<StreamAssignment> isOfSubject =
                stream -> stream.config().subjects().equals(List.of(subject));
        String streamName = StreamName.of(
                template,
                subject,
                wanted -> image.stream(account, wanted)
                        .filter(isOfSubject.negate())
                        .isPresent());
        if (image.stream(account, streamName).filter(isOfSubject).isPresent()) {
            return routeAgain();
        }
        Checked<StreamConfig> config = StreamConfigRules.completeNew(
                StreamConfigRequest.of(template.config().named(streamName, List.of(subject))), limits.server());
        return config instanceof Checked.Accepted<StreamConfig> accepted
                ? create(image, template, limits, accepted.config())
                : refused(((Checked.Refused<StreamConfig>) config).reason());
    }

    private CompletableFuture<Optional<Rejected>> create(
            MetaImage image, StreamTemplate template, AccountLimits limits, StreamConfig config) {
        if (template.isFull(
                image.streams().ofTemplate(template.account(), template.name()).size())) {
            return refused(JetStreamApiError.MAXIMUM_STREAMS.rejected());
        }
        if (AccountReservations.hasTooManyConsumers(limits, config)) {
            return refused(JetStreamApiError.MAXIMUM_CONSUMERS.rejected());
        }
        Collection<StreamAssignment> present = image.streams(template.account());
        Optional<Rejected> refusal =
                TemplateApi.refuseLevel(image).or(() -> AccountReservations.refuseNew(limits, present, config));
        if (refusal.isPresent()) {
            return refused(refusal.get());
        }
        return meta.createStream(template, config, AccountReservations.maxStreams(limits, present))
                .thenCompose(reply -> {
                    if (reply instanceof MetaReply.Refused refused) {
                        return OVERTAKEN.contains(refused.reason().error()) ? routeAgain() : refused(refused.reason());
                    }
                    if (reply instanceof MetaReply.Put put && put.created()) {
                        advisories.streamCreated(template.account(), config.name());
                    }
                    return CompletableFuture.completedFuture(Optional.empty());
                });
    }

    private static CompletableFuture<Optional<Rejected>> refused(Rejected reason) {
        return CompletableFuture.completedFuture(Optional.of(reason));
    }

    /** A publisher that asks for no ack learns nothing else of the refusal. */
    private void log(String account, String subject, Rejected reason) {
        long last = loggedAtNanos.get();
        long now = System.nanoTime();
        if (now - last >= LOG_EVERY_NANOS && loggedAtNanos.compareAndSet(last, now)) {
            LOG.warn(
                    "JetStream could not create stream for account \"{}\" on subject \"{}\": {}",
                    account,
                    subject,
                    reason.description());
        }
    }
}
