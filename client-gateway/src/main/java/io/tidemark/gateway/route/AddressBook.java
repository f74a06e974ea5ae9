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
 * Where other nodes may be reached: the addresses of the configuration, those of the cluster's members, and what other nodes
 * tell. Guarded by its owner.
 */
final class AddressBook {
    /** How often an address that doesn't answer is dialled again. */
    static final long REDIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long an address that only other nodes have told of is kept without an answer. */
    static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(10);

    private List<String> seeds;
    private final Map<String, Heard> heard = new TreeMap<>();
    private Map<String, String> members = Map.of();

    private final Set<String> own = new HashSet<>();
    private final Set<String> tried = new HashSet<>();
    private final Map<String, String> nodeAt = new HashMap<>();
    private final Map<String, Long> nextDialNanos = new HashMap<>();

    private record Heard(String address, long atNanos) {}

    /** @param seeds as configured; one of them may be this node's own */
    AddressBook(Collection<String> seeds) {
        this.seeds = seeds.stream().distinct().toList();
    }

    /** The configuration names these addresses now. */
    void seeds(Collection<String> configured) {
        seeds = configured.stream().distinct().toList();
    }

    /** A node was heard of; its latest address counts. */
    void heard(String node, String address, long nowNanos) {
        if (!address.isEmpty()) {
            Heard before = heard.put(node, new Heard(address, nowNanos));
            nodeAt.put(address, node);
            if (before == null || !before.address.equals(address)) {
                nextDialNanos.remove(address);
            }
        }
    }

    /** The nodes that belong to the cluster for good, with their addresses. */
    void members(Map<String, String> addresses) {
        members = Map.copyOf(addresses);
        members.forEach((node, address) -> nodeAt.put(address, node));
    }

    /** The address leads to this very node. */
    void isOwn(String address) {
        own.add(address);
        tried.add(address);
    }

    void answered(String address, String node) {
        nodeAt.put(address, node);
        tried.add(address);
    }

    /** A link to the address has ended, or didn't come about. */
    void ended(String address, long nowNanos) {
        tried.add(address);
        nextDialNanos.put(address, nowNanos + REDIAL_NANOS);
    }

    /** A node that was linked has gone: from now on its address is kept for a while. */
    void lost(String node, long nowNanos) {
        heard.computeIfPresent(node, (name, one) -> new Heard(one.address, nowNanos));
    }

    /** Waits no longer with an address whose node has just shown that it is there. */
    void isThere(String address) {
        nextDialNanos.remove(address);
    }

    /** @param linked names of the nodes that a link is up to, which need no other */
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

    /** Addresses that weren't found out about yet. */
    List<String> untried() {
        return all().stream()
                .filter(address -> !tried.contains(address) && !own.contains(address))
                .sorted()
                .toList();
    }

    /** How many of the configured addresses lead to other nodes. */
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
