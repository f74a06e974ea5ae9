package io.tidemark.meta.bootstrap;

import io.tidemark.meta.bootstrap.Announcement.Standing;
import io.tidemark.meta.bootstrap.NodeIdentity.Stage;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A pure function that decides whether a node bootstraps a cluster, joins one, or waits.
 *
 * <p>Empty nodes bootstrap together: each durably grants the right to bootstrap to the smallest node name that it sees,
 * and a node bootstraps once it holds its own grant and those of all nodes that it sees. A grant only ever moves to a
 * smaller name, and only after its current holder has given up its own claim. So two nodes that see a common third node
 * can't both bootstrap.
 */
final class BootstrapDecision {
    private BootstrapDecision() {}

    /** The next action; it is decided again after every change. */
    sealed interface Decision {
        /** Wait, and log the reason. */
        record Wait(String reason) implements Decision {}

        /** Durably grant that node the right to bootstrap, and announce it. */
        record Grant(String node) implements Decision {}

        /** Bootstrap a cluster, or continue doing so. */
        record BootstrapCluster() implements Decision {}

        /** Join the cluster, or continue doing so. */
        record Join(String clusterId) implements Decision {}

        /** Abandon this node's own cluster, which never held a stream, and join the given one. */
        record Abandon(String clusterId) implements Decision {}

        /** Change nothing, and log the problem. */
        record Refuse(String reason) implements Decision {}

        /** The node is a member of its cluster. */
        record Stay() implements Decision {}
    }

    /**
     * The inputs from the configuration and the links.
     *
     * @param configuredRoutes how many routes are configured
     * @param routesToOthers how many of them don't lead to this node itself
     * @param unheard describes the information still expected from reachable nodes; empty if there is none
     * @param initialMembers the exact names of the nodes that bootstrap together; empty if the routes determine them
     */
    record KnownNodes(
            boolean clustered,
            int configuredRoutes,
            int routesToOthers,
            String unheard,
            Set<String> initialMembers,
            List<Announcement> present) {}

    /** This node's durable identity, and whether it may still abandon its cluster. */
    record Self(String name, Stage stage, String clusterId, String grantedTo, Standing standing) {}

    static Decision decide(Self self, KnownNodes around) {
        return switch (self.stage()) {
            case NONE -> empty(self, around);
            case FOUNDING -> new Decision.BootstrapCluster();
            case JOINING -> new Decision.Join(self.clusterId());
            case MEMBER -> member(self, around);
        };
    }

    private static Decision member(Self self, KnownNodes around) {
        for (Announcement other : around.present()) {
            if (other.clusterId().isEmpty() || other.clusterId().equals(self.clusterId())) {
                continue;
            }
            boolean bothYield = self.standing() == Standing.YIELDING && other.standing() == Standing.YIELDING;
            if (self.standing() == Standing.YIELDING
                    && (!bothYield || other.id().node().compareTo(self.name()) < 0)) {
                return new Decision.Abandon(other.clusterId());
            }
            if (other.standing() == Standing.MEMBER) {
                return new Decision.Refuse("node " + other.id().node() + " belongs to cluster " + other.clusterId()
                        + ", this one to " + self.clusterId());
            }
        }
        return new Decision.Stay();
    }

    private static Decision empty(Self self, KnownNodes around) {
        if (!around.clustered()) {
            return new Decision.BootstrapCluster();
        }
        List<Announcement> founded = around.present().stream()
                .filter(other -> !other.clusterId().isEmpty())
                .sorted(Comparator.comparing(Announcement::standing).reversed())
                .toList();
        if (!founded.isEmpty()) {
            return joinOneOf(founded);
        }
        if (around.configuredRoutes() == 0 && around.initialMembers().isEmpty()) {
            return new Decision.BootstrapCluster();
        }
        return together(self, around);
    }

    /** Members sort before yielding nodes, which will join them. */
    private static Decision joinOneOf(List<Announcement> founded) {
        Announcement first = founded.get(0);
        for (Announcement other : founded) {
            if (other.standing() == Standing.MEMBER && !other.clusterId().equals(first.clusterId())) {
                return new Decision.Refuse("node " + first.id().node() + " belongs to cluster " + first.clusterId()
                        + ", node " + other.id().node() + " to " + other.clusterId());
            }
        }
        return new Decision.Join(first.clusterId());
    }

    private static Decision together(Self self, KnownNodes around) {
        TreeMap<String, String> grants = new TreeMap<>();
        around.present().stream()
                .filter(Announcement::hasStore)
                .forEach(other -> grants.put(other.id().node(), other.waitsFor()));
        grants.put(self.name(), self.grantedTo());
        if (around.initialMembers().isEmpty()) {
            int missing =
                    Math.max(1, around.routesToOthers()) - around.present().size();
            if (missing > 0) {
                return new Decision.Wait("for " + missing + " more of the nodes that the routes name; here are "
                        + String.join(", ", grants.keySet()));
            }
            if (grants.size() == 1 && !around.unheard().isEmpty()) {
                return new Decision.Wait(
                        "for " + around.unheard() + ": those here have no store, and may know some that have");
            }
        } else {
            grants.keySet().retainAll(around.initialMembers());
            Set<String> missing = new TreeSet<>(around.initialMembers());
            missing.removeAll(grants.keySet());
            if (!missing.isEmpty()) {
                return new Decision.Wait("for the founders " + String.join(", ", missing));
            }
            if (!around.initialMembers().contains(self.name())) {
                return new Decision.Wait("to be taken in by the founders");
            }
        }
        return settle(self, grants);
    }

    private static Decision settle(Self self, SortedMap<String, String> grants) {
        String smallest = grants.firstKey();
        String holder = self.grantedTo();
        if (holder.isEmpty()) {
            return new Decision.Grant(smallest);
        }
        if (smallest.compareTo(holder) < 0) {
            boolean ownClaim = holder.equals(self.name());
            String holdersGrant = grants.getOrDefault(holder, "");
            boolean released = !holdersGrant.isEmpty() && !holdersGrant.equals(holder);
            return ownClaim || released
                    ? new Decision.Grant(smallest)
                    : new Decision.Wait("for " + holder + " to found or to make way for " + smallest);
        }
        if (!holder.equals(self.name())) {
            return new Decision.Wait("for " + holder + " to found the cluster");
        }
        Set<String> open = new TreeSet<>();
        grants.forEach((node, grant) -> {
            if (!grant.equals(self.name())) {
                open.add(node);
            }
        });
        return open.isEmpty()
                ? new Decision.BootstrapCluster()
                : new Decision.Wait("for the word of " + String.join(", ", open));
    }
}
