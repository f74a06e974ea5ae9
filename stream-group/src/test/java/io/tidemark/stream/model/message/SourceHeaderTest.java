package io.tidemark.stream.model.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SourceHeaderTest {
    private static final StreamSource PLAIN = new StreamSource("O", 0, 0, "", List.of());

    @Test
    void theHeaderIsReadAsItWasWritten() {
        StreamSource source = new StreamSource(
                "O",
                0,
                0,
                "",
                List.of(new SubjectTransform("a.*", "b.$1"), new SubjectTransform("c", "")),
                new StreamSource.External("JS.A.API", "x"),
                null);

        String header = SourceHeader.of(source, 7, "a.1", "N3tcYbjQ").toString();

        assertThat(header).isEqualTo("O:3V17LQ3b 7 a.*\fc b.$1\f> a.1 N3tcYbjQ");
        SourceHeader read = SourceHeader.parse(header).orElseThrow();
        assertThat(read.sequence()).isEqualTo(7);
        assertThat(read.origin()).isEqualTo("N3tcYbjQ");
        assertThat(read.isOf(source)).isTrue();
        assertThat(read.isOf(PLAIN)).isFalse();
    }

    @Test
    void aMessageSourcedThroughAConsumerIsRecognised() {
        StreamSource source = new StreamSource(
                "Wsources", 0, 0, "", List.of(), null, new StreamSource.SourceConsumer("C", "to.Wsources"));

        SourceHeader mark = SourceHeader.of(source, 3, "Wsources.2", "iboCpFpb");

        assertThat(mark.toString()).isEqualTo("Wsources:C=jZ6RvVRH 3 > > Wsources.2 iboCpFpb");
        assertThat(mark.isOf(source)).isTrue();
        assertThat(mark.isOf(PLAIN)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"O 7", "O 7 > > a", "O 7 > > a N3tcYbjQ"})
    void olderFormsAreRead(String header) {
        assertThat(SourceHeader.parse(header)).hasValueSatisfying(mark -> {
            assertThat(mark.sequence()).isEqualTo(7);
            assertThat(mark.isOf(PLAIN)).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "O", "O x", "O -1", "O 99999999999999999999"})
    void aMalformedHeaderIsIgnored(String header) {
        assertThat(SourceHeader.parse(header)).isEmpty();
    }
}
