package io.tidemark.stream.state.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.StreamHarness;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RowGapsTest {
    private static final SubjectFilter JOBS = SubjectFilter.of("b");

    private final StreamHarness stream = new StreamHarness(100);
    private final TreeSet<Long> jobs = new TreeSet<>();

    /**
     * Other messages stay between the jobs, so that small blocks are merged and jobs move to blocks that had no row for
     * their subject.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theLastOfASubjectIsFoundWhereverJobsAreLeftOrMoved(long seed) {
        Random random = new Random(seed);
        stream.configure();
        for (int i = 0; i < 3; i++) {
            publishJob();
        }
        for (int step = 0; step < 4000; step++) {
            int dice = random.nextInt(100);
            if (dice < 30) {
                stream.publish(1, i -> "a.other");
            } else if (dice < 64 || jobs.size() <= 3) {
                publishJob();
            } else {
                stream.frame(new FrameOperation.Delete(jobs.last(), FrameOperation.Erase.UNLINK));
                jobs.pollLast();
            }
            stream.free();

            assertThat(stream.reader().lastSequence(JOBS, Long.MAX_VALUE))
                    .as("step %d", step)
                    .isEqualTo(jobs.last());
        }
    }

    private void publishJob() {
        stream.publish(1, i -> "b");
        jobs.add(stream.reader().lastSequence());
    }
}
