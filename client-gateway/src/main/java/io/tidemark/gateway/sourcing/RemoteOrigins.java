package io.tidemark.gateway.sourcing;

import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.model.config.SourcingConsumer;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.port.SourceStreams.Origin;
import io.tidemark.stream.port.SourceStreams.Page;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the origins whose API prefix doesn't lead to this cluster, and deletes their durable consumers when they are no
 * longer copied. Thread-safe.
 */
public final class RemoteOrigins {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteOrigins.class);
    private static final long DELETE_RETRY_SECONDS = 10;
    private static final int MAX_DELETE_ATTEMPTS = 360;

    private final Supplier<MetaImage> images;
    private final SubjectRouter router;
    private final SourceResolver resolver;
    private final String domain;
    private final ScheduledExecutorService timer;

    /** @param domain this server's JetStream domain; empty for none */
    public RemoteOrigins(
            Supplier<MetaImage> images, SubjectRouter router, String domain, ScheduledExecutorService timer) {
        this.images = images;
        this.router = router;
        this.domain = domain;
        this.timer = timer;
        resolver = new SourceResolver(router, domain);
    }

    /** Opens an external source. {@code local} opens it whenever the account's imports lead to this cluster. */
    Origin open(String account, StreamConfig copy, StreamSource source, BufferBudget budget, Supplier<Origin> local) {
        SourcingConsumer consumer = SourcingConsumer.ofRemote(account, domain, copy, source);
        return new Origin() {
            private @Nullable Origin current;
            private boolean isClosed;

            @Override
            public synchronized CompletableFuture<Page> read(MessageSelector selector) {
                if (isClosed) {
                    return CompletableFuture.failedFuture(new IllegalStateException("closed"));
                }
                boolean isRemote = resolver.isRemote(account, source);
                if (current != null && isRemote != (current instanceof RemoteSource)) {
                    current.close();
                    current = null;
                }
                if (current == null) {
                    current = isRemote ? new RemoteSource(api(account, source), consumer, budget) : local.get();
                }
                return current.read(selector);
            }

            @Override
            public synchronized void dropBuffered() {
                if (current != null) {
                    current.dropBuffered();
                }
            }

            @Override
            public synchronized void close() {
                isClosed = true;
                if (current != null) {
                    current.close();
                }
            }
        };
    }

    /** Deletes the consumer of a former source in the background, unless the stream still uses it. */
    void release(String account, StreamConfig copy, StreamSource source) {
        if (source.consumer() == null && resolver.isRemote(account, source)) {
            scheduleDelete(account, copy.name(), SourcingConsumer.ofRemote(account, domain, copy, source), 0);
        }
    }

    private void scheduleDelete(String account, String copy, SourcingConsumer consumer, int attempts) {
        if (attempts < MAX_DELETE_ATTEMPTS && !timer.isShutdown()) {
            timer.schedule(
                    () -> delete(account, copy, consumer, attempts),
                    attempts == 0 ? 0 : DELETE_RETRY_SECONDS,
                    TimeUnit.SECONDS);
        }
    }

    private void delete(String account, String copy, SourcingConsumer consumer, int attempts) {
        if (images.get().stream(account, copy)
                .filter(stream -> uses(account, stream.config(), consumer))
                .isPresent()) {
            return;
        }
        RemoteApi api = api(account, consumer.source());
        new RemoteConsumer(api, consumer).delete().whenComplete((deleted, failure) -> {
            if (failure == null) {
                return;
            }
            if (attempts == 0) {
                LOG.warn(
                        "a work queue or interest origin may keep the consumer of a removed mirror or source api={} stream={} consumer={} cause={}",
                        api.prefix(),
                        consumer.source().name(),
                        consumer.name(),
                        UnavailableException.causeOf(failure).getMessage());
            }
            scheduleDelete(account, copy, consumer, attempts + 1);
        });
    }

    private boolean uses(String account, StreamConfig copy, SourcingConsumer consumer) {
        return copy.origins().all().stream()
                .filter(source -> source.external() != null
                        && source.name().equals(consumer.source().name()))
                .anyMatch(source -> SourcingConsumer.ofRemote(account, domain, copy, source)
                        .name()
                        .equals(consumer.name()));
    }

    private RemoteApi api(String account, StreamSource source) {
        return new RemoteApi(
                router, account, Objects.requireNonNull(source.external()).api());
    }
}
