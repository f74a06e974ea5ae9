package io.tidemark.gateway.subject.interest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The receivers of messages on one subject. Immutable. */
public final class Match {
    private static final Subscription[] NO_SUBSCRIPTIONS = {};
    private static final QueueGroup[] NO_QUEUES = {};
    private static final String[] NO_NODES = {};
    private static final Leaf[] NO_LEAFS = {};
    private static final SubjectImport[] NO_IMPORTS = {};

    public final Subscription[] plain;
    public final QueueGroup[] queues;
    public final String[] plainNodes;
    /** The leaf nodes with plain subscribers. */
    public final Leaf[] leafs;

    public final SubjectImport[] imports;
    /** If this node has no store, the nodes whose streams capture the subject; always in the same order. */
    public final String[] storeNodes;
    /** The generation of the account's interest when it was matched. The match is stale if the current one differs. */
    public final long generation;

    /** Null if no service handles the subject. */
    public final @Nullable InternalService service;

    private final List<StreamTarget> streams;

    private Match(Builder builder) {
        generation = builder.generation;
        plain = builder.plain.toArray(NO_SUBSCRIPTIONS);
        queues = builder.queueGroups();
        plainNodes = builder.plainNodes.toArray(NO_NODES);
        leafs = builder.leafs.toArray(NO_LEAFS);
        imports = builder.imports.toArray(NO_IMPORTS);
        storeNodes = builder.storeNodes.stream().sorted().distinct().toArray(String[]::new);
        streams = List.copyOf(builder.streams);
        service = builder.service;
    }

    /** The streams that capture the subject. */
    public List<StreamTarget> streams() {
        return streams;
    }

    /** The number of plain subscriptions and queue group members. */
    public int subscribers() {
        int count = plain.length;
        for (QueueGroup queue : queues) {
            count += queue.members.length;
        }
        return count;
    }

    public boolean hasSubscribers() {
        return hasPlainSubscribers() || queues.length > 0;
    }

    public boolean hasPlainSubscribers() {
        return plain.length > 0 || plainNodes.length > 0 || leafs.length > 0;
    }

    /** The only plain subscription on this node; null if there are none or several, or if a leaf node has any. */
    public @Nullable Subscription onlyPlain() {
        return plain.length == 1 && leafs.length == 0 ? plain[0] : null;
    }

    /** True if the subject has no queue group, no subscriber on another node and no import. */
    public boolean isPlainAndHere() {
        return queues.length == 0 && plainNodes.length == 0 && imports.length == 0;
    }

    /** True if a subscriber on any node, a stream or an import receives the message. */
    public boolean isTaken() {
        return hasSubscribers() || !streams.isEmpty() || imports.length > 0;
    }

    /** The other nodes with subscribers of any kind, possibly with duplicates. */
    public Stream<String> nodes() {
        return Stream.concat(
                Arrays.stream(plainNodes),
                Arrays.stream(queues)
                        .flatMap(queue -> Arrays.stream(queue.members))
                        .filter(RemoteInterest.class::isInstance)
                        .map(member -> ((RemoteInterest) member).node()));
    }

    /** The queue group with this name; null if it has no members. */
    public @Nullable QueueGroup queue(String name) {
        for (QueueGroup queue : queues) {
            if (queue.name.equals(name)) {
                return queue;
            }
        }
        return null;
    }

    /** The members of one queue group, regardless of the patterns that they subscribed with. */
    public static final class QueueGroup {
        public final String name;
        public final Interest[] members;
        public final int weight;
        /** The members on this node and its leaf nodes; null if there are none. */
        public final @Nullable QueueGroup here;

        /** The members on leaf nodes, tried only if no other member accepts a message; null if there are none. */
        public final @Nullable QueueGroup behindLeafs;

        private QueueGroup(List<Interest> all) {
            List<Interest> behind =
                    all.stream().filter(QueueGroup::isBehindLeaf).toList();
            List<Interest> near = behind.isEmpty()
                    ? all
                    : all.stream().filter(member -> !isBehindLeaf(member)).toList();
            List<Interest> first = near.isEmpty() ? all : near;
            this.name = all.get(0).queue();
            this.members = first.toArray(new Interest[0]);
            int sum = 0;
            for (Interest member : members) {
                sum += weight(member);
            }
            this.weight = sum;
            this.behindLeafs = near.isEmpty() || behind.isEmpty() ? null : new QueueGroup(behind);
            List<Interest> local = all.stream()
                    .filter(member -> !(member instanceof RemoteInterest))
                    .toList();
            this.here = local.size() == all.size() ? this : local.isEmpty() ? null : new QueueGroup(local);
        }

        private static boolean isBehindLeaf(Interest member) {
            return member instanceof LeafInterest
                    || member instanceof RemoteInterest remote && !remote.leaf().isEmpty();
        }

        /** The index of the member at offset {@code point} in the cumulative weights. */
        public int memberAt(int point) {
            int rest = point;
            for (int i = 0; i < members.length; i++) {
                rest -= weight(members[i]);
                if (rest < 0) {
                    return i;
                }
            }
            return members.length - 1;
        }

        private static int weight(Interest member) {
            return member instanceof RemoteInterest remote
                    ? remote.count()
                    : member instanceof LeafInterest behind ? behind.count() : 1;
        }
    }

    /** Collects the results of a tree lookup. Most subjects have one plain subscriber and nothing else. */
    public static final class Builder {
        private final List<Subscription> plain = new ArrayList<>(2);
        private final List<String> plainNodes = new ArrayList<>(0);
        private final List<Leaf> leafs = new ArrayList<>(0);
        private final List<SubjectImport> imports = new ArrayList<>(0);
        private final List<StreamTarget> streams = new ArrayList<>(0);
        private final List<String> storeNodes = new ArrayList<>(0);
        private final long generation;
        private @Nullable Map<String, List<Interest>> queues;
        private @Nullable InternalService service;

        /** {@code generation} is the interest's generation, read before the lookup. */
        public Builder(long generation) {
            this.generation = generation;
        }

        public void add(Interest interest) {
            if (interest instanceof SubjectImport subjectImport) {
                imports.add(subjectImport);
            } else if (interest instanceof ServiceInterest found) {
                service = found.service();
            } else if (interest instanceof StreamTarget stream) {
                if (!streams.contains(stream)) {
                    streams.add(stream);
                }
            } else if (interest instanceof RemoteStreams remote) {
                storeNodes.add(remote.node());
            } else if (!interest.queue().isEmpty()) {
                Map<String, List<Interest>> known = queues == null ? new LinkedHashMap<>() : queues;
                known.computeIfAbsent(interest.queue(), name -> new ArrayList<>())
                        .add(interest);
                queues = known;
            } else if (interest instanceof Subscription subscription) {
                plain.add(subscription);
            } else if (interest instanceof RemoteInterest remote && !plainNodes.contains(remote.node())) {
                plainNodes.add(remote.node());
            } else if (interest instanceof LeafInterest behind && !leafs.contains(behind.leaf())) {
                leafs.add(behind.leaf());
            }
        }

        private QueueGroup[] queueGroups() {
            return queues == null
                    ? NO_QUEUES
                    : queues.values().stream().map(QueueGroup::new).toArray(QueueGroup[]::new);
        }

        public Match build() {
            return new Match(this);
        }
    }
}
