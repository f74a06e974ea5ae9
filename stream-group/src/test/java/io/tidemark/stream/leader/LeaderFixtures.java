package io.tidemark.stream.leader;

import io.tidemark.stream.leader.context.AdvisorySink;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.ArrayList;
import java.util.Collections;

/** Fixtures shared by the runtime tests and the leader tests. */
public final class LeaderFixtures {
    private LeaderFixtures() {}

    /** A stream named S that captures all subjects under {@code s}. */
    public static StreamConfig stream() {
        return TestConfigs.stream(StreamConfig.Retention.LIMITS);
    }

    public static ConsumerConfig pullConsumer(String name) {
        return TestConfigs.pull(name).build();
    }

    public static AdvisorySink silentAdvisories() {
        return new RecordingAdvisories(Collections.synchronizedList(new ArrayList<>()));
    }
}
