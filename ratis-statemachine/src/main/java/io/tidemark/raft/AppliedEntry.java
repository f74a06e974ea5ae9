package io.tidemark.raft;

import io.tidemark.storage.GroupStore;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one entry of a log does to a group's content: nothing is written yet.
 *
 * @param refused what the entry's commands threw, so that none of them was applied; null where they were
 */
public record AppliedEntry<R, E>(
        WriteBatch batch,
        List<Outcome<R, E>> outcomes,
        @Nullable RuntimeException refused) {
    /**
     * Applies an entry's commands. Where they throw, they are applied once more, by a state machine that knows nothing but
     * the store: all replicas hold that alike, so where they throw again, they do so everywhere, and the state machine may
     * {@linkplain ReplicatedStateMachine#refuse refuse} them. A failure of the store is this replica's own, and thrown.
     *
     * <p>That holds across builds only because an exception is part of the rules of an entry's feature level: a build that
     * mends one still throws it for entries of the levels before.
     */
    public static <C extends Command, R, E> AppliedEntry<R, E> of(
            ReplicatedStateMachine<C, R, E> machine, GroupStore store, Position position, List<C> commands) {
        try {
            return apply(machine, store, position, commands);
        } catch (StorageException e) {
            throw e;
        } catch (RuntimeException e) {
            machine.open(store);
        }
        try {
            return apply(machine, store, position, commands);
        } catch (StorageException e) {
            throw e;
        } catch (RuntimeException e) {
            machine.open(store);
            WriteBatch batch = store.batch();
            return new AppliedEntry<>(batch, machine.refuse(position, commands, e, batch), e);
        }
    }

    private static <C extends Command, R, E> AppliedEntry<R, E> apply(
            ReplicatedStateMachine<C, R, E> machine, GroupStore store, Position position, List<C> commands) {
        WriteBatch batch = store.batch();
        List<Outcome<R, E>> outcomes = new ArrayList<>(commands.size());
        for (C command : commands) {
            outcomes.add(machine.apply(position, command, batch));
        }
        return new AppliedEntry<>(batch, outcomes, null);
    }
}
