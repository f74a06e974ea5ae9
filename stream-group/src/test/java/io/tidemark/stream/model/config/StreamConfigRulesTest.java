package io.tidemark.stream.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.ServerLimits.AccountLimits;
import io.tidemark.stream.model.config.StreamConfig.StreamPermissions;
import io.tidemark.stream.model.config.StreamSource.SourceConsumer;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the edge cases of the rules. Each error text is covered by the client front end's request tables. */
class StreamConfigRulesTest {
    private static final StreamConfig.StreamPermissions DIRECT =
            new StreamConfig.StreamPermissions(false, false, false, false, true, false);
    private static final ServerLimits CLUSTERED = new ServerLimits(0, 0, 0, "C1", AccountLimits.NONE);

    @Test
    void completeConfigIsLeftAsItIs() {
        StreamConfig once = accepted(StreamConfigRules.completeNew(named("A"), CLUSTERED));

        StreamConfig twice = accepted(StreamConfigRules.completeNew(StreamConfigRequest.of(once), CLUSTERED));

        assertThat(twice).isEqualTo(once);
    }

    @Test
    void nameIsRequiredAndBounded() {
        assertThat(text(StreamConfigRules.completeNew(named(""), CLUSTERED))).startsWith("stream name is required");
        assertThat(text(StreamConfigRules.completeNew(named("a".repeat(256)), CLUSTERED)))
                .isEqualTo("stream name is too long, maximum allowed is 255");
        assertThat(text(StreamConfigRules.completeNew(named("a/b"), CLUSTERED)))
                .isEqualTo("Stream name can not contain path separators");
        assertThat(StreamConfigRules.completeNew(named("a".repeat(255)), CLUSTERED))
                .isInstanceOf(Checked.Accepted.class);
    }

    @Test
    void metadataIsBoundedWithTheServersOwnEntry() {
        assertThat(StreamConfigRules.completeNew(withMetadata("v".repeat(131055)), CLUSTERED))
                .isInstanceOf(Checked.Accepted.class);
        assertThat(text(StreamConfigRules.completeNew(withMetadata("v".repeat(131056)), CLUSTERED)))
                .isEqualTo("stream metadata exceeds maximum size of 131072 bytes");
    }

    @Test
    void messageTtlCannotBeDisabledOnceAllowed() {
        StreamConfig allowed = accepted(StreamConfigRules.completeNew(allowing(true, true), CLUSTERED));

        assertThat(allowed.metadata()).containsEntry("_nats.req.level", "2");
        assertThat(StreamConfigRules.checkUpdate(
                        allowed, accepted(StreamConfigRules.completeUpdate(allowing(false, true), CLUSTERED))))
                .hasValueSatisfying(rejected ->
                        assertThat(rejected.description()).isEqualTo("message TTL status can not be disabled"));
        assertThat(StreamConfigRules.checkUpdate(
                        allowed, accepted(StreamConfigRules.completeUpdate(allowing(true, false), CLUSTERED))))
                .isEmpty();
    }

    @Test
    void onlyARestoredStreamBecomesAMirror() {
        StreamConfig ordinary = accepted(StreamConfigRules.completeNew(named("A"), CLUSTERED));
        StreamSource ofB = new StreamSource("B", 0, 0, "", List.of());
        StreamSource ofC = new StreamSource("C", 0, 0, "", List.of());
        StreamConfig sourced = copying(new StreamOrigins(null, List.of(ofB)));
        StreamConfig mirror = copying(new StreamOrigins(ofB, List.of()));
        StreamConfig restored = accepted(StreamConfigRules.completeNew(
                with("A", List.of(StreamOriginRules.HOLDING_SUBJECTS + "id"), Map.of(), ordinary.permissions()),
                CLUSTERED));
        StreamConfig other = copying(new StreamOrigins(ofC, List.of()));

        for (StreamConfig before : List.of(ordinary, sourced)) {
            assertThat(StreamConfigRules.checkUpdate(before, mirror))
                    .contains(JetStreamApiError.MIRROR_NOT_UPDATABLE.rejected());
        }
        assertThat(StreamConfigRules.checkUpdate(mirror, other))
                .contains(JetStreamApiError.MIRROR_NOT_UPDATABLE.rejected());
        assertThat(StreamConfigRules.checkUpdate(mirror, ordinary)).isEmpty();
        assertThat(StreamConfigRules.checkUpdate(mirror, mirror)).isEmpty();
        assertThat(StreamConfigRules.checkUpdate(restored, mirror)).isEmpty();
    }

    private static StreamConfig copying(StreamOrigins origins) {
        return accepted(StreamConfigRules.completeNew(
                StreamConfigRequest.of(named("A").raw().withOrigins(origins)), CLUSTERED));
    }

    @Test
    void aMirrorAnswersDirectGetsIfItsOriginDoes() {
        StreamConfig mirror = copying(new StreamOrigins(new StreamSource("B", 0, 0, "", List.of()), List.of()));
        StreamConfig direct = named("B").raw().withPermissions(DIRECT);

        assertThat(accepted(StreamOriginRules.completeBeside(mirror, false, name -> direct))
                        .permissions()
                        .mirrorDirect())
                .isTrue();
        assertThat(text(StreamOriginRules.completeBeside(mirror, true, name -> direct)))
                .isEqualTo("pedantic mode: origin stream has direct get set, mirror has it disabled");
        assertThat(accepted(StreamOriginRules.completeBeside(mirror, true, name -> null)))
                .isEqualTo(mirror);
    }

    @Test
    void aSourceWithItsOwnConsumerMayNotSetAStartOrFilter() {
        SourceConsumer consumer = new SourceConsumer("C", "to.me");
        StreamSource plain = new StreamSource("B", 0, 0, "", List.of(), null, consumer);
        StreamSource renaming =
                new StreamSource("B", 0, 0, "", List.of(new SubjectTransform("a", "b")), null, consumer);

        assertThat(copying(new StreamOrigins(null, List.of(plain))).origins().sources())
                .containsExactly(plain);
        assertThat(refusal(plain, renaming)).isEqualTo(JetStreamApiError.SOURCE_CONSUMER_DUPLICATE);
        for (StreamSource bad : List.of(
                new StreamSource("B", 3, 0, "", List.of(), null, consumer),
                new StreamSource("B", 0, 3, "", List.of(), null, consumer),
                new StreamSource("B", 0, 0, "a", List.of(), null, consumer),
                new StreamSource("B", 0, 0, "", List.of(), null, new SourceConsumer("C.D", "to.me")),
                new StreamSource("B", 0, 0, "", List.of(), null, new SourceConsumer("C", "to.*")),
                new StreamSource("B", 0, 0, "", List.of(), null, new SourceConsumer("C", "")))) {
            assertThat(refusal(bad)).isEqualTo(JetStreamApiError.SOURCE_CONSUMER_INVALID);
        }
    }

    private static JetStreamApiError refusal(StreamSource... sources) {
        StreamConfig raw = named("A").raw().withOrigins(new StreamOrigins(null, List.of(sources)));
        return ((Checked.Refused<StreamConfig>) StreamConfigRules.completeNew(StreamConfigRequest.of(raw), CLUSTERED))
                .reason()
                .error();
    }

    @Test
    void ownClusterIsTheOnlyPlacement() {
        assertThat(StreamConfigRules.completeNew(placedIn("C1"), CLUSTERED)).isInstanceOf(Checked.Accepted.class);
        assertThat(text(StreamConfigRules.completeNew(placedIn("C2"), CLUSTERED)))
                .isEqualTo("no suitable peers for placement");
    }

    private static StreamConfigRequest placedIn(String cluster) {
        StreamConfig raw = named("A").raw().withPlacement(new StreamPlacement(cluster, List.of("ssd")));
        return StreamConfigRequest.of(raw);
    }

    @Test
    void subjectsOverlapIfOneSubjectMatchesBoth() {
        assertThat(StreamConfigRules.overlaps(List.of("a.*", "b"), List.of("c", "*.x")))
                .isTrue();
        assertThat(StreamConfigRules.overlaps(List.of("a.*", "b"), List.of("c", "b.>")))
                .isFalse();
    }

    private static StreamConfigRequest named(String name) {
        return with(name, Map.of());
    }

    private static StreamConfigRequest withMetadata(String value) {
        return with("A", Map.of("k", value));
    }

    private static StreamConfigRequest allowing(boolean messageTtl, boolean atomic) {
        return with("A", Map.of(), new StreamPermissions(false, false, false, false, false, false, messageTtl, atomic));
    }

    private static StreamConfigRequest with(String name, Map<String, String> metadata) {
        return with(name, metadata, StreamConfigRequest.EMPTY.permissions());
    }

    private static StreamConfigRequest with(String name, Map<String, String> metadata, StreamPermissions permissions) {
        return with(name, List.of(), metadata, permissions);
    }

    private static StreamConfigRequest with(
            String name, List<String> subjects, Map<String, String> metadata, StreamPermissions permissions) {
        StreamConfig empty = StreamConfigRequest.EMPTY;
        return StreamConfigRequest.of(new StreamConfig(
                name,
                "",
                subjects,
                empty.retention(),
                empty.storage(),
                0,
                false,
                empty.limits(),
                0,
                0,
                empty.compression(),
                permissions,
                empty.consumerLimits(),
                metadata));
    }

    private static StreamConfig accepted(Checked<StreamConfig> checked) {
        return ((Checked.Accepted<StreamConfig>) checked).config();
    }

    private static String text(Checked<StreamConfig> checked) {
        return ((Checked.Refused<StreamConfig>) checked).reason().description();
    }
}
