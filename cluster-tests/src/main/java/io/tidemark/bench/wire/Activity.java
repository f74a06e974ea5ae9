package io.tidemark.bench.wire;

import java.io.IOException;
import java.util.function.BooleanSupplier;

/** A task that an {@link EventLoop} drives until it is done. */
public interface Activity {
    /** Sends what may be sent now. Called at the start and whenever something was received. */
    void turn() throws IOException;

    boolean done();

    /** Describes the progress so far, for the error message of a run that times out. */
    String progress();

    /** A part of this activity, which can be continued afterwards. */
    default Activity stoppingWhen(BooleanSupplier condition) {
        Activity whole = this;
        return new Activity() {
            @Override
            public void turn() throws IOException {
                whole.turn();
            }

            @Override
            public boolean done() {
                return condition.getAsBoolean();
            }

            @Override
            public String progress() {
                return whole.progress();
            }
        };
    }

    /** An activity that only waits for the condition. */
    static Activity until(BooleanSupplier condition, String progress) {
        return new Activity() {
            @Override
            public void turn() {}

            @Override
            public boolean done() {
                return condition.getAsBoolean();
            }

            @Override
            public String progress() {
                return progress;
            }
        };
    }
}
