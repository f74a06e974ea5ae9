package io.tidemark.raft;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A group as this member sees it.
 *
 * @param members followers' lag is known on the leader only
 */
public record GroupStatus(
        Leadership leadership, long leaderSinceNanos, long commitIndex, long appliedIndex, List<Member> members) {
    public GroupStatus {
        members = List.copyOf(members);
    }

    /**
     * The member that can take the lead from the one whose status this is.
     *
     * @param isWanted which members come into question
     */
    public Optional<PeerId> successor(PeerId leader, Predicate<PeerId> isWanted) {
        return members.stream()
                .filter(member -> member.current()
                        && member.peer().kind() == Peer.Kind.VOTER
                        && !member.peer().id().equals(leader)
                        && isWanted.test(member.peer().id()))
                .map(member -> member.peer().id())
                .findFirst();
    }

    /**
     * One member.
     *
     * @param lag entries behind the leader; 0 where this member doesn't lead
     * @param activeNanos since its last answer; -1 where this member doesn't lead
     */
    public record Member(Peer peer, boolean current, boolean offline, long lag, long activeNanos) {}
}
