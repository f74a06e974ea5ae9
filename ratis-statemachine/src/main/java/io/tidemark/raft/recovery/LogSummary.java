package io.tidemark.raft.recovery;

import io.tidemark.raft.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a replica's log says about its group.
 *
 * @param applied the last applied entry, which is certainly committed
 * @param termEnds the last entry of each term after {@code applied}, ascending
 * @param configurations the configurations that may be in force, oldest first: the last one that is known to be
 *     committed, and all later ones. Empty if the replica has no record of its members
 */
public record LogSummary(LogPosition applied, List<LogPosition> termEnds, List<Configuration> configurations) {
    public LogSummary {
        termEnds = List.copyOf(termEnds);
        configurations = List.copyOf(configurations);
    }

    /** @param formerVoters the previous voters of a joint configuration; otherwise empty */
    public record Configuration(Set<PeerId> voters, Set<PeerId> formerVoters) {
        public Configuration {
            voters = Set.copyOf(voters);
            formerVoters = Set.copyOf(formerVoters);
        }

        /** Whether these peers can elect a leader and commit entries. */
        public boolean isQuorum(Set<PeerId> peers) {
            return isMajority(voters, peers) && (formerVoters.isEmpty() || isMajority(formerVoters, peers));
        }

        /** Whether each majority of the voters, current or former, includes one of these peers. */
        public boolean needsOneOf(Set<PeerId> peers) {
            Set<PeerId> others = all();
            others.removeAll(peers);
            return !isMajority(voters, others) && !isMajority(formerVoters, others);
        }

        /** The current and former voters, in a new set. */
        public Set<PeerId> all() {
            Set<PeerId> all = new TreeSet<>(voters);
            all.addAll(formerVoters);
            return all;
        }

        private static boolean isMajority(Set<PeerId> voters, Set<PeerId> peers) {
            return 2 * voters.stream().filter(peers::contains).count() > voters.size();
        }
    }

    /** The log of an initial member that hasn't received any entry. */
    public static LogSummary empty(Collection<PeerId> initialMembers) {
        return new LogSummary(
                LogPosition.NONE, List.of(), List.of(new Configuration(Set.copyOf(initialMembers), Set.of())));
    }

    public LogPosition last() {
        return termEnds.isEmpty() ? applied : termEnds.get(termEnds.size() - 1);
    }

    public Configuration latestConfiguration() {
        return configurations.get(configurations.size() - 1);
    }

    /** Whether the replica has this committed entry. */
    public boolean holds(LogPosition committed) {
        return committed.index() <= applied.index()
                || termEnds.stream()
                        .filter(end -> end.index() >= committed.index())
                        .findFirst()
                        .filter(end -> end.term() == committed.term())
                        .isPresent();
    }
}
