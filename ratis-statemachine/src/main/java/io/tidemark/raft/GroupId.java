package io.tidemark.raft;

import java.util.UUID;
import java.util.random.RandomGenerator;

/** A group's random id. A group that is deleted and recreated gets a new id. */
public record GroupId(UUID value) {
    public static GroupId drawn(RandomGenerator random) {
        return new GroupId(new UUID(random.nextLong(), random.nextLong()));
    }

    public static GroupId parse(String text) {
        return new GroupId(UUID.fromString(text));
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
