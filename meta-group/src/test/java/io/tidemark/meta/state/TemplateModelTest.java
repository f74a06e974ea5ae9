package io.tidemark.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaEffect;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.Outcome;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies random commands for templates and their streams, and compares the state machine with two maps. */
class TemplateModelTest {
    private static final int COMMANDS = 600;

    private MetaMachineFixture replica = new MetaMachineFixture();
    private final Map<Name, StreamTemplate> templates = new HashMap<>();
    private final Map<Name, MetaCommand.CreateStream> streams = new HashMap<>();
    /** Also the deleted and the refused ones, as a node with an outdated image or a configuration file knows them. */
    private final List<StreamTemplate> known = new ArrayList<>();

    private record Name(String account, String name) {
        static Name of(StreamTemplate template) {
            return new Name(template.account(), template.name());
        }

        static Name ofOwner(MetaCommand.CreateStream stream) {
            return new Name(stream.account(), StreamTemplate.ownerOf(stream.config()));
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void theStateMachineAgreesWithTheModel(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        replica.apply(new MetaCommand.BootstrapCluster("11111111-1111-1111-1111-111111111111", Samples.node("n1")));
        createTemplate(random);
        for (int step = 1; step <= COMMANDS; step++) {
            StreamTemplate recent = known.get(Math.max(0, known.size() - 1 - random.nextInt(4)));
            switch (random.nextInt(12)) {
                case 0, 1 -> createTemplate(random);
                case 2 -> deleteTemplate(recent);
                case 3 -> deleteTemplate(templates.getOrDefault(Name.of(recent), recent));
                case 4 -> deleteStream(new StreamId("stream-" + (step - random.nextInt(20))));
                case 5 -> replica = replica.snapshot();
                case 6 -> createStream(step, recent.withId(""), random);
                default -> createStream(step, recent, random);
            }
            compare(replica.image());
        }
    }

    private void createTemplate(SplittableRandom random) {
        StreamTemplate template = new StreamTemplate(
                "id-" + known.size(),
                "A" + random.nextInt(2),
                "T" + random.nextInt(2),
                Samples.stream("_", "s" + random.nextInt(3) + ".*"),
                random.nextInt(3),
                0);
        known.add(template);
        StreamTemplate present = templates.get(Name.of(template));
        boolean isFree = present == null
                && streamsOf(Name.of(template)).isEmpty()
                && templates.values().stream()
                        .noneMatch(other -> other.account().equals(template.account())
                                && other.config().equals(template.config()));
        if (isFree) {
            templates.put(Name.of(template), template);
        }
        apply(
                new MetaCommand.CreateTemplate(template),
                isFree || present != null && template.withId(present.id()).equals(present));
    }

    private void deleteTemplate(StreamTemplate template) {
        boolean isStored = templates.remove(Name.of(template), template);
        streams.values().removeIf(stream -> isStored && Name.ofOwner(stream).equals(Name.of(template)));
        apply(new MetaCommand.DeleteTemplate(template.account(), template.name(), template.id()), isStored);
    }

    private void createStream(int number, StreamTemplate template, SplittableRandom random) {
        String subject = template.config().subjects().get(0).replace("*", "k" + random.nextInt(4));
        Name name = new Name(template.account(), template.name() + "_" + subject.substring(subject.indexOf('.') + 1));
        StreamConfig config =
                StreamTemplate.ownedBy(template.name(), template.config().named(name.name, List.of(subject)));
        MetaCommand.CreateStream command = new MetaCommand.CreateStream(
                new StreamId("stream-" + number),
                Samples.group(number),
                List.of(Samples.peer("n1")),
                name.account,
                config,
                -1,
                null,
                new MetaCommand.CreateStream.FromTemplate(template.id(), template.maxStreams()));
        StreamTemplate stored = templates.get(Name.of(template));
        MetaCommand.CreateStream present = streams.get(name);
        boolean isCreated = present == null
                && (stored == null ? template.id().isEmpty() : stored.equals(template))
                && !template.isFull(streamsOf(Name.of(template)).size())
                && streams.values().stream()
                        .noneMatch(other -> other.account().equals(name.account)
                                && other.config().subjects().contains(subject));
        if (isCreated) {
            streams.put(name, command);
        }
        apply(command, isCreated || present != null && present.config().equals(config));
    }

    private void deleteStream(StreamId id) {
        if (streams.values().removeIf(stream -> stream.id().equals(id))) {
            apply(new MetaCommand.DeleteStream(id), true);
        }
    }

    private Set<String> streamsOf(Name template) {
        return streams.values().stream()
                .filter(stream -> Name.ofOwner(stream).equals(template))
                .map(stream -> stream.config().name())
                .collect(Collectors.toSet());
    }

    private void apply(MetaCommand command, boolean isAccepted) {
        Outcome<MetaReply, MetaEffect> outcome = replica.outcome(command);
        assertThat(outcome.reply() instanceof MetaReply.Refused)
                .as("%s: %s", command, outcome.reply())
                .isEqualTo(!isAccepted);
        outcome.effects().forEach(effect -> compare(((MetaEffect.ImageChanged) effect).image()));
    }

    private void compare(MetaImage image) {
        assertThat(image.templates().all()).containsExactlyInAnyOrderElementsOf(templates.values());
        assertThat(image.streams().values().stream().map(StreamAssignment::id))
                .containsExactlyInAnyOrderElementsOf(streams.values().stream()
                        .map(MetaCommand.CreateStream::id)
                        .toList());
        known.stream()
                .map(Name::of)
                .distinct()
                .forEach(template -> assertThat(Set.copyOf(image.streams()
                                .ofTemplate(template.account, template.name)
                                .keySet()))
                        .isEqualTo(streamsOf(template)));
    }
}
