package io.tidemark.raft;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member of a group with its Raft address.
 *
 * @param address host:port
 */
public record Peer(PeerId id, String address, Kind kind) {
    /** Whether the member counts in elections and commits. */
    public enum Kind {
        VOTER,
        /** Replicates, doesn't vote. */
        LISTENER
    }

    /**
     * Throws if more than one voter is added or removed. In Ratis 3.3.0 a new leader drops an uncommitted joint
     * configuration, so the majorities before and after a change must overlap even without joint consensus.
     */
    public static void checkOneVoterChanges(List<Peer> before, List<Peer> after) {
        Set<PeerId> was = voters(before);
        Set<PeerId> is = voters(after);
        long changed = Stream.concat(was.stream(), is.stream())
                .filter(id -> was.contains(id) != is.contains(id))
                .count();
        if (changed > 1) {
            throw new IllegalArgumentException("one voter changes at a time, not " + was + " to " + is);
        }
    }

    private static Set<PeerId> voters(List<Peer> members) {
        return members.stream()
                .filter(member -> member.kind() == Kind.VOTER)
                .map(Peer::id)
                .collect(Collectors.toSet());
    }
}
