package io.tidemark.gateway.api.template;

import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.request.ApiCall;
import io.tidemark.gateway.api.request.ApiResponse;
import io.tidemark.gateway.api.request.JetStreamAccounts;
import io.tidemark.gateway.api.request.ListPage;
import io.tidemark.gateway.json.api.PagedRequestJson;
import io.tidemark.gateway.json.api.TemplateJson;
import io.tidemark.meta.MetaClient;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Handles {@code $JS.API.STREAM.TEMPLATE}, as nats-server did until 2.12, but on clusters too. */
public final class TemplateApi {
    private final MetaClient meta;
    private final TemplateCatalog catalog;
    private final Advisories advisories;

    public TemplateApi(MetaClient meta, TemplateCatalog catalog, Advisories advisories) {
        this.meta = meta;
        this.catalog = catalog;
        this.advisories = advisories;
    }

    public CompletableFuture<ApiResponse> create(ApiCall call) {
        Checked<StreamTemplate> read = TemplateJson.read(call.body(), call.account(), replicas -> {
            JetStreamAccounts.AccountLimits limits = call.limits().of(replicas);
            return limits == null ? null : limits.server();
        });
        return call.with(read, template -> {
            if (!template.name().equals(name(call))) {
                return call.refused(JetStreamApiError.TEMPLATE_NAME_MISMATCH);
            }
            Optional<Rejected> refusal =
                    refuseLevel(meta.image()).or(() -> catalog.configured().refuse(template));
            return refusal.isPresent()
                    ? call.refused(refusal.get())
                    : meta.createTemplate(template)
                            .thenCompose(reply ->
                                    reply instanceof MetaReply.Done ? describe(call, template) : call.refused(reply));
        });
    }

    static Optional<Rejected> refuseLevel(MetaImage image) {
        return image.featureLevel() >= StreamTemplate.FEATURE_LEVEL
                ? Optional.empty()
                : Optional.of(JetStreamApiError.TEMPLATE_CREATE.with("stream templates need feature level "
                        + StreamTemplate.FEATURE_LEVEL + ": upgrade all nodes first"));
    }

    public CompletableFuture<ApiResponse> names(ApiCall call) {
        return call.with(PagedRequestJson.readConsumers(call.body()), request -> {
            ListPage<String> page = ListPage.of(
                    List.copyOf(catalog.current().of(call.account()).keySet()), request.offset(), ListPage.NAMES);
            return call.succeeded(json -> {
                page.write(json);
                json.texts("streams", page.items());
            });
        });
    }

    public CompletableFuture<ApiResponse> info(ApiCall call) {
        return withTemplate(call, template -> describe(call, template));
    }

    public CompletableFuture<ApiResponse> delete(ApiCall call) {
        return withTemplate(
                call,
                template -> template.id().isEmpty()
                        ? call.refused(JetStreamApiError.TEMPLATE_DELETE.with(
                                "template is defined in the configuration file: remove it there"))
                        : delete(template)
                                .thenCompose(reply -> reply instanceof MetaReply.Done
                                        ? CompletableFuture.completedFuture(call.success())
                                        : call.refused(reply)));
    }

    /** Deletes the account's stored templates, one after the other. One with an offline stream stays. */
    public CompletableFuture<?> deleteAll(String account) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (StreamTemplate template : meta.image().templates().of(account).values()) {
            done = done.thenCompose(before -> delete(template));
        }
        return done;
    }

    /** A stream can't be updated while its template exists. */
    public Optional<Rejected> refuseUpdate(StreamAssignment stream) {
        return catalog.current().of(stream.account()).containsKey(StreamTemplate.ownerOf(stream.config()))
                ? Optional.of(JetStreamApiError.STREAM_INVALID_CONFIG.with(
                        "stream configuration update not allowed on template owned stream"))
                : Optional.empty();
    }

    private CompletableFuture<MetaReply> delete(StreamTemplate template) {
        Set<String> streams = streams(template);
        return meta.deleteTemplate(template).thenApply(reply -> {
            if (reply instanceof MetaReply.Done) {
                streams.forEach(stream -> advisories.streamDeleted(template.account(), stream));
            }
            return reply;
        });
    }

    private CompletableFuture<ApiResponse> withTemplate(
            ApiCall call, Function<StreamTemplate, CompletableFuture<ApiResponse>> next) {
        if (!call.isBodyEmpty()) {
            return call.refused(JetStreamApiError.NOT_EMPTY_REQUEST);
        }
        StreamTemplate template = catalog.current().of(call.account()).get(name(call));
        return template == null ? call.refused(JetStreamApiError.TEMPLATE_NOT_FOUND) : next.apply(template);
    }

    private CompletableFuture<ApiResponse> describe(ApiCall call, StreamTemplate template) {
        return call.succeeded(json -> TemplateJson.write(json, template, streams(template)));
    }

    private Set<String> streams(StreamTemplate template) {
        return meta.image()
                .streams()
                .ofTemplate(template.account(), template.name())
                .keySet();
    }

    private static String name(ApiCall call) {
        return call.arguments().get(0);
    }
}
