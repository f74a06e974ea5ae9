package io.tidemark.gateway.route;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The route addresses of other nodes: configured seeds, cluster members, and addresses learned by gossip. Guarded by
 * its owner.
 */
final class AddressBook {
    /** The redial interval for an address that doesn't respond. */
    static final long REDIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long an address known only by gossip is kept without a link. */
    static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(10);

    private List<String> seeds;
    private final Map<String, LearnedAddress> heard = new TreeMap<>();
    private Map<String, String> members = Map.of();

    private final Set<String> own = new HashSet<>();
    private final Set<String> tried = new HashSet<>();
    private final Map<String, String> nodeAt = new HashMap<>();
    private final Map<String, Long> nextDialNanos = new HashMap<>();

    private record LearnedAddress(String address, long atNanos) {}

    /** @param seeds the configured addresses, which may include this node's own */
    AddressBook(Collection<String> seeds) {
        this.seeds = seeds.stream().distinct().toList();
    }

    /** Replaces the configured addresses. */
    void seeds(Collection<String> configured) {
        seeds = configured.stream().distinct().toList();
    }

    /** Records a node's address learned by gossip, replacing any earlier one. */
    void heard(String node, String address, long nowNanos) {
        if (!address.isEmpty()) {
            LearnedAddress before = heard.put(node, new LearnedAddress(address, nowNanos));
            nodeAt.put(address, node);
            if (before == null || !before.address.equals(address)) {
                nextDialNanos.remove(address);
            }
        }
    }

    /** Sets the cluster's permanent members and their addresses. */
    void members(Map<String, String> addresses) {
        members = Map.copyOf(addresses);
        members.forEach((node, address) -> nodeAt.put(address, node));
    }

    /** Marks the address as this node's own. */
    void isOwn(String address) {
        own.add(address);
        tried.add(address);
    }

    void answered(String address, String node) {
        nodeAt.put(address, node);
        tried.add(address);
    }

    /** Records that a link to the address has closed or failed to connect. */
    void ended(String address, long nowNanos) {
        tried.add(address);
        nextDialNanos.put(address, nowNanos + REDIAL_NANOS);
    }

    /** Records that the link to a node was lost, which restarts the expiry of its address. */
    void lost(String node, long nowNanos) {
        heard.computeIfPresent(node, (name, one) -> new LearnedAddress(one.address, nowNanos));
    }

    /** Cancels the redial delay for an address whose node has just connected to this one. */
    void isThere(String address) {
        nextDialNanos.remove(address);
    }

    /**
     * Returns the addresses to dial now.
     *
     * @param linked the names of the nodes that already have a link up
     */
    List<String> due(Set<String> linked, long nowNanos) {
        heard.values()
                .removeIf(one -> nowNanos - one.atNanos > FORGET_NANOS && !linked.contains(nodeAt.get(one.address)));
        Set<String> known = all();
        nodeAt.keySet().retainAll(known);
        tried.retainAll(known);
        nextDialNanos.keySet().retainAll(known);
        List<String> due = new ArrayList<>();
        for (String address : known) {
            String node = nodeAt.get(address);
            if (!own.contains(address)
                    && (node == null || !linked.contains(node))
                    && nowNanos - nextDialNanos.getOrDefault(address, nowNanos) >= 0) {
                nextDialNanos.put(address, nowNanos + REDIAL_NANOS);
                due.add(address);
            }
        }
        return due;
    }

    /** The addresses for which no connection attempt has finished yet. */
    List<String> untried() {
        return all().stream()
                .filter(address -> !tried.contains(address) && !own.contains(address))
                .sorted()
                .toList();
    }

    /** The number of configured addresses that aren't known to be this node's own. */
    int seedsOfOthers() {
        return (int) seeds.stream().filter(seed -> !own.contains(seed)).count();
    }

    private Set<String> all() {
        Set<String> all = new HashSet<>(seeds);
        all.addAll(members.values());
        heard.values().forEach(one -> all.add(one.address));
        return all;
    }
}
