package io.tidemark.gateway.api.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.gateway.api.ApiFixture;
import io.tidemark.gateway.api.ApiLoop;
import io.tidemark.gateway.api.ApiRouter;
import io.tidemark.gateway.api.request.ApiReplies;
import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.FreeStorage;
import io.tidemark.gateway.api.request.Handling;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreJobTest {
    private static final Pattern CHUNKS = Pattern.compile("\"deliver_subject\":\"([^\"]+)\"");

    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final ApiFixture fixture = ApiFixture.standalone();
    private volatile long accountBytes = Long.MAX_VALUE;

    @TempDir
    private Path scratch;

    private ApiRouter router() {
        return new ApiRouter(new ApiServices(
                fixture.meta,
                fixture.streams,
                new Answers(),
                fixture,
                new ServerIdentity("n1", "NSERVER", "0.0.0.0", "", ""),
                () -> ApiFixture.NOW_NANOS,
                scratch,
                (account, stream) -> new FreeStorage.Free(accountBytes, Long.MAX_VALUE),
                true));
    }

    /** Returns the subject for the chunks, or the refusal. */
    private String begin(ApiRouter router, String stream) throws InterruptedException {
        send(router, "$JS.API.STREAM.RESTORE." + stream, "{\"config\":{\"name\":\"" + stream + "\"}}");
        String answer = next();
        Matcher begun = CHUNKS.matcher(answer);
        return begun.find() ? begun.group(1) : answer;
    }

    /** The client sends the next chunk only after the response to the previous one. */
    @Test
    void aChunkThatCantBeStoredGetsAnErrorResponse() throws Exception {
        ApiRouter router = router();
        String chunks = begin(router, "S");
        send(router, chunks, "a chunk");
        assertThat(next()).isEmpty();
        deleteAll(scratch);
        send(router, chunks, "");

        assertThat(next()).contains("\"error\"").contains("restore failed");
    }

    @Test
    void theUploadsOfAnAccountTogetherStayWithinItsLimit() throws Exception {
        accountBytes = 0;
        ApiRouter router = router();
        String one = begin(router, "S");
        String two = begin(router, "T");

        send(router, one, "x".repeat(600_000));
        assertThat(next()).isEmpty();
        send(router, two, "x".repeat(600_000));

        assertThat(next()).contains("resource limits exceeded for account");
        send(router, one, "");
        assertThat(next()).contains("restore failed");
        await().until(() -> Objects.requireNonNull(scratch.toFile().list()).length == 0);
    }

    private static void send(ApiRouter router, String subject, String body) {
        ApiLoop loop = router.newLoop((stream, operation) -> CompletableFuture.failedFuture(
                new UnavailableException(UnavailableException.Reason.UNREACHABLE, "not needed here")));
        ApiRequest request = new ApiRequest(
                ApiFixture.ACCOUNT, subject, "_INBOX.1", Bytes.EMPTY, Bytes.utf8(body), ApiFixture.CLIENT);
        assertThat(router.handle(request, loop)).isEqualTo(Handling.HANDLED);
    }

    private String next() throws InterruptedException {
        return String.valueOf(answers.poll(60, TimeUnit.SECONDS));
    }

    private static void deleteAll(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    /** Records the API's responses. Thread-safe. */
    private final class Answers implements ApiReplies {
        @Override
        public void reply(String account, String replySubject, Bytes headers, Bytes payload) {
            answers.add(payload.utf8());
        }

        @Override
        public boolean request(String account, String subject, String reply, Bytes payload) {
            return false;
        }

        @Override
        public boolean hasSubscribers(String account, String subject) {
            return false;
        }

        @Override
        public boolean hasExactSubscription(String account, String subject) {
            return false;
        }

        @Override
        public boolean isTaken(String account, String subject) {
            return false;
        }

        @Override
        public void publish(String account, String subject, Bytes payload) {}
    }
}
