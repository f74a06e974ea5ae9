package io.tidemark.raft;

import io.tidemark.storage.GroupStore;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying one log entry to a group's content. The batch is not written yet.
 *
 * @param refused the exception that the entry's commands threw, in which case none of them was applied; null if they
 *     were applied
 */
public record AppliedEntry<R, E>(
        WriteBatch batch,
        List<Outcome<R, E>> outcomes,
        @Nullable RuntimeException refused) {
    /**
     * Applies an entry's commands. If they throw, the state machine is reopened from the store and they are applied
     * once more. The store's content is identical on all replicas, so a second exception occurs on every replica, and
     * the state machine may {@linkplain ReplicatedStateMachine#refuse refuse} the commands. A storage failure is local
     * to this replica and is rethrown.
     *
     * <p>This holds across builds only because exceptions are part of the behaviour of an entry's feature level: a
     * build that fixes an exception must still throw it for entries of earlier levels.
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
