package io.tidemark.raft;

import java.util.List;

/** The result of an applied command: its reply, and the side effects to perform outside the state machine. */
public record Outcome<R, E>(R reply, List<E> effects) {
    public Outcome {
        effects = List.copyOf(effects);
    }

    public static <R, E> Outcome<R, E> of(R reply) {
        return new Outcome<>(reply, List.of());
    }
}
