package io.tidemark.gateway.api.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.gateway.api.ApiFixture;
import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.gateway.backup.BackupWriter;
import io.tidemark.gateway.backup.RestoreMemory;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.gateway.json.api.BackupJson;
import io.tidemark.gateway.json.api.BackupJson.RestoreRequest;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.StreamConfigRules;
import io.tidemark.stream.model.config.StreamOriginRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operation meant for one stream or consumer never affects a later one with the same name. */
class SuccessorsTest {
    private static final String STREAM = "{\"name\":\"S\",\"subjects\":[\"s\"]}";
    private static final String RESTORED = "{\"config\":{\"name\":\"S\",\"subjects\":[\"restored\"]}}";
    private static final String CONSUMER = "{\"stream_name\":\"S\",\"config\":{\"ack_policy\":\"explicit\"}}";
    private static final StreamResponse DONE = new StreamResponse.Replied(new StreamReply.Done());
    private static final StreamResponse GONE =
            new StreamResponse.Refused(JetStreamApiError.STREAM_NOT_FOUND.rejected());

    private final ApiFixture api = ApiFixture.standalone();

    @TempDir
    private Path directory;

    @Test
    void aFailedRestoreDeletesItsOwnStream() {
        assertThatThrownBy(() -> restore(() -> GONE)).hasMessage("stream not found");

        assertThat(stream()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoreLeavesItsSuccessorAlone(boolean isFilled) {
        assertThatThrownBy(() -> restore(() -> {
                    replaceStream();
                    return isFilled ? DONE : GONE;
                }))
                .hasMessage("stream not found");

        assertThat(stream().orElseThrow().config().subjects()).containsExactly("s");
    }

    @Test
    void aRestoreWhoseLastStepGotNoAnswerKeepsTheStream() {
        assertThatThrownBy(() -> restore(() -> {
                    api.meta.loseNextAnswer();
                    return DONE;
                }))
                .hasMessageContaining("no answer");

        assertThat(stream().orElseThrow().config().subjects()).containsExactly("restored");
    }

    @Test
    void aFailedRestoreKeepsAStreamThatAnOperatorHasOpened() {
        assertThatThrownBy(() -> restore(() -> {
                    api.ask("STREAM.UPDATE.S", STREAM);
                    return GONE;
                }))
                .hasMessage("stream not found");

        assertThat(stream().orElseThrow().config().subjects()).containsExactly("s");
    }

    @Test
    void aDeleteOnANodeThatIsBehindSparesTheNextStream() {
        api.ask("STREAM.CREATE.S", STREAM);
        api.meta.hiddenFromThisNode(this::replaceStream);

        assertThat(api.ask("STREAM.DELETE.S", "")).contains("\"err_code\":10008");
        assertThat(stream()).isPresent();
        assertThat(api.ask("STREAM.DELETE.S", "")).contains("\"success\":true");
    }

    @Test
    void aDeleteOnANodeThatIsBehindSparesTheNextConsumer() {
        api.ask("STREAM.CREATE.S", STREAM);
        api.ask("CONSUMER.CREATE.S.c", CONSUMER);
        api.meta.hiddenFromThisNode(() -> {
            api.ask("CONSUMER.DELETE.S.c", "");
            api.ask("CONSUMER.CREATE.S.c", CONSUMER);
        });

        assertThat(api.ask("CONSUMER.DELETE.S.c", "")).contains("\"err_code\":10008");
        assertThat(stream().orElseThrow().consumers()).containsKey("c");
    }

    private void replaceStream() {
        assertThat(api.ask("STREAM.DELETE.S", "")).doesNotContain("error");
        assertThat(api.ask("STREAM.CREATE.S", STREAM)).doesNotContain("error");
    }

    private Optional<StreamAssignment> stream() {
        return api.meta.image().stream(ApiFixture.ACCOUNT, "S");
    }

    /** Restores an empty backup; {@code filling} answers the one command that fills the stream. */
    private void restore(Supplier<StreamResponse> filling) throws IOException {
        Path file = directory.resolve("backup");
        new BackupWriter(Files.newOutputStream(file), Bytes.utf8("{\"last_seq\":7}"), 1).close();
        api.streams.onPropose(filling);
        AccountLimits limits = AccountLimits.unlimited("");
        JsonBody body = JsonBody.strict(Bytes.utf8(RESTORED));
        RestoreRequest request = accepted(BackupJson.readRestore(body, StreamOriginRules.FILLING_SUBJECTS + "id"));
        new StreamRestorer(
                        api.services,
                        ApiFixture.ACCOUNT,
                        ApiFixture.CLIENT,
                        limits,
                        request,
                        accepted(StreamConfigRules.completeUpdate(request.config(), limits.server())),
                        accepted(StreamConfigRules.completeNew(request.hidden(), limits.server())))
                .restore(file, new RestoreMemory(1 << 30));
    }

    private static <T> T accepted(Checked<T> checked) {
        return ((Checked.Accepted<T>) checked).config();
    }
}
