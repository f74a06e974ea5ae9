package io.tidemark.gateway.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    /** The client sends the next chunk when it has the answer to the last one. */
    @Test
    void whoSentTheChunkThatCantBeKeptHearsWhy(@TempDir Path scratch) throws Exception {
        ApiRouter router = new ApiRouter(new ApiServices(
                fixture.meta,
                fixture.streams,
                new Answers(),
                fixture,
                new ServerIdentity("n1", "NSERVER", "0.0.0.0", "", ""),
                () -> ApiFixture.NOW_NANOS,
                scratch,
                true));
        ApiLoop loop = router.newLoop((stream, operation) -> CompletableFuture.failedFuture(
                new UnavailableException(UnavailableException.Reason.UNREACHABLE, "not needed here")));

        send(router, loop, "$JS.API.STREAM.RESTORE.S", "{\"config\":{\"name\":\"S\",\"subjects\":[\"s\"]}}");
        Matcher begun = CHUNKS.matcher(next());
        assertThat(begun.find()).isTrue();
        send(router, loop, begun.group(1), "a chunk");
        assertThat(next()).isEmpty();
        deleteAll(scratch);
        send(router, loop, begun.group(1), "");

        assertThat(next()).contains("\"error\"").contains("restore failed");
    }

    private static void send(ApiRouter router, ApiLoop loop, String subject, String body) {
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

    /** Keeps what the API answers, on any thread. */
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
        public boolean isNamed(String account, String subject) {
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
