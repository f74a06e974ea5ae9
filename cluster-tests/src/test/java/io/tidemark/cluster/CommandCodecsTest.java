package io.tidemark.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.command.MetaCodec;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.raft.Peer;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamCodec;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.model.message.MessageBlock;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Every field of every command survives the log. The commands are built by reflection, so new fields are covered too. */
final class CommandCodecsTest {
    private static final int COMMANDS = 200;

    private final SplittableRandom random = new SplittableRandom(1);

    private final Map<Type, Supplier<Object>> plain = Map.of(
            boolean.class, random::nextBoolean,
            int.class, () -> random.nextInt(Integer.MAX_VALUE),
            long.class, () -> random.nextLong(Long.MAX_VALUE),
            Integer.class, random::nextInt,
            Long.class, random::nextLong,
            String.class, () -> "\u00fc\ud83c\udf0a" + random.nextInt(1000),
            UUID.class, () -> new UUID(random.nextLong(), random.nextLong()),
            SequenceRange.class, () -> new SequenceRange(5, 5 + random.nextInt(1000)),
            MessageBlock.class, this::block);

    @Test
    void streamEntriesAreReadBack() throws ReflectiveOperationException {
        for (int i = 0; i < COMMANDS; i++) {
            StreamEntry entry = (StreamEntry) any(StreamEntry.class);
            assertThat(StreamCodec.decodeEntry(entry.encode()))
                    .usingRecursiveComparison()
                    .withEqualsForType((one, other) -> one.bytes().equals(other.bytes()), MessageBlock.class)
                    .isEqualTo(entry);
        }
    }

    @Test
    void metaCommandsAreReadBack() throws ReflectiveOperationException {
        for (int i = 0; i < COMMANDS; i++) {
            MetaCommand command = (MetaCommand) any(MetaCommand.class);
            assertThat(MetaCodec.decodeCommand(command.encode())).isEqualTo(command);
        }
    }

    private Object any(Type type) throws ReflectiveOperationException {
        Supplier<Object> known = plain.get(type);
        if (known != null) {
            return known.get();
        }
        if (type instanceof ParameterizedType generic) {
            Type[] of = generic.getActualTypeArguments();
            return of.length == 1 ? List.of(any(of[0]), any(of[0])) : Map.of(any(of[0]), any(of[1]));
        }
        Class<?> named = (Class<?>) type;
        if (named.isEnum()) {
            return oneOf(named.getEnumConstants());
        }
        if (named == MetaCommand.Deduplicated.class) {
            return new MetaCommand.Deduplicated("id", 7, ((MetaCommand) any(MetaCommand.class)).unwrapped());
        }
        return named.isSealed() ? any(oneOf(named.getPermittedSubclasses())) : anyRecord(named);
    }

    private Object anyRecord(Class<?> type) throws ReflectiveOperationException {
        RecordComponent[] components = type.getRecordComponents();
        assertThat(components).as("components of %s", type).isNotNull();
        List<Object> values = new ArrayList<>();
        for (RecordComponent component : components) {
            values.add(any(component.getGenericType()));
        }
        if (type == NodeEntry.class) {
            values.set(0, ((Peer) values.get(1)).id().node()); // A node is named by its peer id.
        }
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        return type.getConstructor(types).newInstance(values.toArray());
    }

    private <T> T oneOf(T[] all) {
        return all[random.nextInt(all.length)];
    }

    private MessageBlock block() {
        return new MessageBlock.Builder(0)
                .add(Bytes.utf8("s"), Bytes.EMPTY, Bytes.utf8("n" + random.nextInt()))
                .build();
    }
}
