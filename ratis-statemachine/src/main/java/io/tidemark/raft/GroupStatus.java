package io.tidemark.raft;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The status of a group as this member sees it.
 *
 * @param members the followers' lag is known only on the leader
 */
public record GroupStatus(
        Leadership leadership, long leaderSinceNanos, long commitIndex, long appliedIndex, List<Member> members) {
    public GroupStatus {
        members = List.copyOf(members);
    }

    /**
     * An up-to-date voter that can take over leadership from the given leader. Voters take turns in the order of their ids.
     *
     * @param isWanted selects the eligible members
     */
    public Optional<PeerId> successor(PeerId leader, Predicate<PeerId> isWanted) {
        return members.stream()
                .filter(member -> member.current()
                        && member.peer().kind() == Peer.Kind.VOTER
                        && !member.peer().id().equals(leader)
                        && isWanted.test(member.peer().id()))
                .map(member -> member.peer().id())
                .min(Comparator.comparing((PeerId peer) -> peer.compareTo(leader) < 0)
                        .thenComparing(Comparator.naturalOrder()));
    }

    /**
     * The status of one member.
     *
     * @param lag the number of entries by which the member trails the leader; 0 unless this node is the leader
     * @param activeNanos the time since the member's last response; -1 unless this node is the leader
     */
    public record Member(Peer peer, boolean current, boolean offline, long lag, long activeNanos) {}
}
