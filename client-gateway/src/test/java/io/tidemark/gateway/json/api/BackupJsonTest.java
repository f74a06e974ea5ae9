package io.tidemark.gateway.json.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.json.JsonBody;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.ConsumerStatus;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.config.ConsumerConfigRequest;
import io.tidemark.stream.model.config.StreamConfig;
import org.junit.jupiter.api.Test;

final class BackupJsonTest {
    @Test
    void aStreamNeitherAgesNorRepublishesWhileItIsFilled() {
        JsonBody body = JsonBody.strict(
                Bytes.utf8("{\"config\":{\"name\":\"S\",\"max_age\":1000000000,\"republish\":{\"dest\":\"to.>\"}}}"));

        StreamConfig hidden = ((Checked.Accepted<BackupJson.RestoreRequest>) BackupJson.readRestore(body, "held"))
                .config()
                .hidden()
                .raw();

        assertThat(hidden.limits().maxAgeNanos()).isZero();
        assertThat(hidden.features().republish()).isNull();
    }

    @Test
    void aConsumersAckFloorIsCappedAtTheBackupsLastSequence() {
        ConsumerStatus ahead = new ConsumerStatus(
                "id", ConsumerConfigRequest.EMPTY, 0, 9, 9, 0, 9, 9, 0, 0, 0, 0, 0, false, StreamResponse.Pin.NONE);

        assertThat(BackupJson.consumer(ahead, 7).utf8())
                .contains("\"ack_floor\":{\"consumer_seq\":9,\"stream_seq\":7}");
    }
}
