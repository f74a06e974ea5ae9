package io.tidemark.gateway.api.advisory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.api.ApiFixture;
import io.tidemark.gateway.api.ApiRouter;
import io.tidemark.gateway.api.RecordingReplies;
import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.FreeStorage;
import io.tidemark.gateway.api.request.RequestLimit;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ResourceAdvisoriesTest {
    private final ApiFixture api = ApiFixture.standalone();
    private final RequestLimit limit = new RequestLimit(1);
    private final ResourceAdvisories flushSignal =
            new ResourceAdvisories(api.router.advisories(), "$SYS", () -> true, limit);

    @Test
    void aFullDiskIsReportedOnce() {
        api.replies.listenTo("$JS.EVENT.ADVISORY.SERVER.OUT_OF_STORAGE");

        assertThat(told())
                .singleElement()
                .asString()
                .contains("server_out_of_space", "\"server\":\"n1\",\"server_id\":\"NSERVER\"");
    }

    @Test
    void requestsBeyondTheLimitAreRefusedAndReported() {
        api.replies.listenTo("$JS.EVENT.ADVISORY.API.LIMIT_REACHED");
        api.ask("STREAM.CREATE.S", "{\"name\":\"S\"}");
        CompletableFuture<StreamResponse> slow = new CompletableFuture<>();
        ApiRouter router = new ApiRouter(
                new ApiServices(
                        api.meta,
                        (request, deadline) -> slow,
                        api.replies,
                        api,
                        new ServerIdentity("n1", "NSERVER", "", "", ""),
                        () -> 1,
                        Path.of("target"),
                        FreeStorage.UNLIMITED,
                        true),
                limit);
        ApiRequest info = new ApiRequest(
                ApiFixture.ACCOUNT, "$JS.API.STREAM.INFO.S", "in", Bytes.EMPTY, Bytes.EMPTY, ApiFixture.CLIENT);

        router.handle(info, api.loop);
        router.handle(info, api.loop);
        assertThat(api.replies.takeReplies())
                .extracting(RecordingReplies.Sent::text)
                .singleElement()
                .asString()
                .contains("10008");
        slow.complete(new StreamResponse.Accepted());
        router.handle(info, api.loop);

        assertThat(told()).singleElement().asString().contains("api_limit_reached", "\"dropped\":1");
    }

    private List<String> told() {
        flushSignal.tick();
        flushSignal.tick();
        return api.replies.takePublished().stream()
                .map(RecordingReplies.Sent::text)
                .toList();
    }
}
