package io.tidemark.gateway.api;

import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.ClientDescription;
import io.tidemark.gateway.api.request.FreeStorage;
import io.tidemark.gateway.api.request.Handling;
import io.tidemark.gateway.api.request.JetStreamAccounts;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import io.tidemark.gateway.json.api.AdvisoryJson.ClientView;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.model.JetStreamApiError;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the API on fakes, so that every request is answered before the call returns. */
public final class ApiFixture implements JetStreamAccounts {
    public static final String ACCOUNT = "$G";
    public static final long NOW_NANOS = 1_700_000_999_000_000_000L;

    public final FakeMetaClient meta = new FakeMetaClient();
    public final FakeStreamClient streams = new FakeStreamClient(meta);
    public final RecordingReplies replies = new RecordingReplies();
    public final ApiServices services;
    public final ApiRouter router;
    public final ApiLoop loop;

    public static final ClientDescription CLIENT = new ClientDescription() {
        @Override
        public boolean mayPublish(String subject) {
            return true;
        }

        @Override
        public ClientView view() {
            return new ClientView(NOW_NANOS, "127.0.0.1", 7, ACCOUNT, "", "probe", "java", "1", "n1", "");
        }
    };

    AccountCaps caps = AccountCaps.UNLIMITED;
    Map<Integer, AccountCaps> tiers = Map.of();
    private final String clusterName;

    ApiFixture(String clusterName) {
        this(clusterName, "", true);
    }

    ApiFixture(String clusterName, String domain, boolean isStrict) {
        this.clusterName = clusterName;
        ServerIdentity server = new ServerIdentity("n1", "NSERVER", "0.0.0.0", clusterName, domain);
        services = new ApiServices(
                meta,
                streams,
                replies,
                this,
                server,
                () -> NOW_NANOS,
                Path.of("target"),
                FreeStorage.UNLIMITED,
                isStrict);
        router = new ApiRouter(services);
        loop = router.newLoop(this::submit);
    }

    public static ApiFixture standalone() {
        return new ApiFixture("");
    }

    static ApiFixture clustered() {
        return new ApiFixture("C");
    }

    /**
     * Sends a request to an API subject, given without its prefix. Returns the text of the replies, with CRLF shown as
     * a bar.
     */
    public String ask(String subject, String body) {
        return ask(subject, "", body);
    }

    String ask(String subject, String headers, String body) {
        Handling handling = send(subject.startsWith("$") ? subject : "$JS.API." + subject, headers, body);
        if (handling == Handling.NOT_HANDLED) {
            return "(no responders)";
        }
        List<RecordingReplies.Sent> sent = replies.takeReplies();
        return sent.isEmpty()
                ? "(silence)"
                : sent.stream().map(RecordingReplies.Sent::text).collect(Collectors.joining("\n"));
    }

    Handling send(String subject, String headers, String body) {
        return router.handle(
                new ApiRequest(ACCOUNT, subject, "_INBOX.1", Bytes.utf8(headers), Bytes.utf8(body), CLIENT), loop);
    }

    @Override
    public @Nullable AccountLimits limits(String account) {
        return account.equals(ACCOUNT)
                ? new AccountLimits(caps, AccountLimits.unlimited(clusterName).server(), tiers)
                : null;
    }

    @Override
    public boolean isSystem(String account) {
        return account.equals("$SYS");
    }

    /** Implements purges and deletes, as far as the tests need them. */
    private CompletableFuture<FrameOutcome> submit(int stream, FrameOperation operation) {
        StreamAssignment assignment = meta.image().stream(stream).orElse(null);
        if (assignment == null) {
            return CompletableFuture.failedFuture(
                    new UnavailableException(UnavailableException.Reason.DEADLINE, "no stream " + stream));
        }
        return CompletableFuture.completedFuture(outcome(assignment.config().name(), operation));
    }

    private FrameOutcome outcome(String stream, FrameOperation operation) {
        if (operation instanceof FrameOperation.Delete delete) {
            return streams.remove(stream, delete.sequence())
                    ? new FrameOutcome.Deleted()
                    : new FrameOutcome.Declined(JetStreamApiError.SEQUENCE_NOT_FOUND.with("" + delete.sequence()));
        }
        return new FrameOutcome.Purged(streams.purge(stream, ((FrameOperation.Purge) operation).filter()));
    }
}
