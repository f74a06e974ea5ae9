package io.tidemark.gateway.subject.interest;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A trie that stores values under subjects, which may contain wildcards, and matches them by literal subject.
 *
 * <p>Changes are serialized by this object's lock. Matching takes no lock: it sees every change that completed before
 * it began, and may see later ones. A result stays valid as long as {@link #generation}, read before matching, is
 * unchanged. No method recurses, because a subject may have thousands of tokens.
 */
public final class SubjectTree<V> {
    private static final Object[] NONE = new Object[0];

    /** Beyond this many values under one subject, copying the array on each change costs more than using a set. */
    private static final int FEW = 32;

    private final Node root = new Node();
    private volatile long generation;
    private volatile int size;

    /** Increases after each change. */
    public long generation() {
        return generation;
    }

    int size() {
        return size;
    }

    public synchronized void add(String subject, V value) {
        append(grow(subject), value);
    }

    /**
     * Adds a value under a subject that may have very many. The value matches like any other, but can't be replaced and
     * must be removed with {@link #removeMember}.
     */
    public synchronized void addMember(String subject, V value) {
        Node node = grow(subject);
        if (node.values.length < FEW) {
            append(node, value);
            return;
        }
        if (node.overflow.isEmpty()) {
            node.overflow = ConcurrentHashMap.newKeySet();
        }
        node.overflow.add(value);
        changed(1);
    }

    /** Removes a value added by {@code join}. Returns false if it is absent. */
    public synchronized boolean removeMember(String subject, V value) {
        return removeAt(subject, node -> node.leaves(value) ? value : removeValue(node, value::equals)) != null;
    }

    private Node grow(String subject) {
        Node node = root;
        for (int from = 0; from <= subject.length(); ) {
            int end = tokenEnd(subject, from);
            node = node.grow(subject.substring(from, end));
            from = end + 1;
        }
        return node;
    }

    private void append(Node node, V value) {
        Object[] old = node.values;
        Object[] grown = java.util.Arrays.copyOf(old, old.length + 1);
        grown[old.length] = value;
        node.values = grown;
        changed(1);
    }

    /**
     * Replaces the first value under exactly this subject that satisfies the predicate; a concurrent match sees either
     * the old or the new value. If there is no such value, adds the new one and returns true.
     */
    public synchronized boolean replace(String subject, Predicate<? super V> which, V value) {
        Node node = find(subject);
        int at = node == null ? -1 : indexOf(node.values, which);
        if (node == null || at < 0) {
            add(subject, value);
            return true;
        }
        Object[] values = node.values.clone();
        values[at] = value;
        node.values = values;
        changed(0);
        return false;
    }

    /** True if a value is stored under exactly this subject. */
    public boolean holds(String subject) {
        Node node = find(subject);
        return node != null && node.hasValues();
    }

    /** True if a value under exactly this subject satisfies the predicate. Stops at the first one that does. */
    @SuppressWarnings("unchecked")
    public boolean anyAt(String subject, Predicate<? super V> which) {
        Node node = find(subject);
        for (Object value : node == null ? NONE : node.values) {
            if (which.test((V) value)) {
                return true;
            }
        }
        return node != null && node.overflow.stream().anyMatch(value -> which.test((V) value));
    }

    /** Visits every value with its subject. */
    public void each(BiConsumer<String, ? super V> found) {
        StringBuilder subject = new StringBuilder();
        Deque<Branch> left = new ArrayDeque<>();
        root.eachChild((token, child) -> left.push(new Branch(child, token, 0)));
        while (!left.isEmpty()) {
            Branch branch = left.pop();
            subject.setLength(branch.at);
            subject.append(branch.token);
            if (branch.node.hasValues()) {
                String text = subject.toString();
                show(branch.node, value -> found.accept(text, value));
            }
            int length = subject.append('.').length();
            branch.node.eachChild((token, child) -> left.push(new Branch(child, token, length)));
        }
    }

    /** A node that is still to be visited, its token, and a position in the subject. */
    private record Branch(Node node, String token, int at) {}

    /**
     * Visits every value whose subject overlaps the pattern, so that some literal subject matches both. The pattern
     * must be valid.
     */
    public void overlapping(String pattern, Consumer<? super V> found) {
        List<Node> level = List.of(root);
        for (String token : pattern.split("\\.", -1)) {
            List<Node> next = new ArrayList<>();
            for (Node node : level) {
                node.addMatching(token, token.equals("*") || token.equals(">"), next);
                Optional.ofNullable(node.rest).ifPresent(rest -> show(rest, found));
            }
            for (int i = 0; token.equals(">") && i < next.size(); i++) {
                next.get(i).eachChild((name, child) -> next.add(child));
            }
            level = next;
        }
        level.forEach(node -> show(node, found));
    }

    private @Nullable Node find(String subject) {
        Node node = root;
        for (int from = 0; node != null && from <= subject.length(); ) {
            int end = tokenEnd(subject, from);
            node = node.child(subject.substring(from, end));
            from = end + 1;
        }
        return node;
    }

    @SuppressWarnings("unchecked")
    private int indexOf(Object[] values, Predicate<? super V> which) {
        for (int i = 0; i < values.length; i++) {
            if (which.test((V) values[i])) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Removes and returns the first value under exactly this subject that satisfies the predicate; null if there is
     * none.
     */
    public synchronized @Nullable V remove(String subject, Predicate<? super V> which) {
        return removeAt(subject, node -> removeValue(node, which));
    }

    /** Visits every value whose subject matches the literal subject. A subject with an empty token matches nothing. */
    public void match(String literal, Consumer<? super V> found) {
        Deque<Branch> left = null; // Allocated lazily: most subjects follow a single path.
        Node node = hasEmptyToken(literal) ? null : root;
        int from = 0;
        while (node != null) {
            Node next = null;
            if (from > literal.length()) {
                show(node, found);
            } else {
                Node rest = node.rest;
                if (rest != null) {
                    show(rest, found);
                }
                int end = tokenEnd(literal, from);
                Node any = node.any;
                Node child = node.children.isEmpty() ? null : node.children.get(literal.substring(from, end));
                from = end + 1;
                next = any == null ? child : any;
                if (any != null && child != null) {
                    left = left == null ? new ArrayDeque<>(4) : left;
                    left.push(new Branch(child, "", from));
                }
            }
            if (next == null && left != null && !left.isEmpty()) {
                Branch branch = left.pop();
                next = branch.node;
                from = branch.at;
            }
            node = next;
        }
    }

    /**
     * Whether the same values match every literal subject that has this one's prefix up to offset {@code from} and the
     * same number of tokens.
     */
    public boolean ignoresTokensFrom(int from, String literal) {
        if (hasEmptyToken(literal)) {
            return false;
        }
        List<Node> level = List.of(root);
        for (int at = 0; at <= literal.length() && !level.isEmpty(); at = tokenEnd(literal, at) + 1) {
            List<Node> next = new ArrayList<>(2);
            for (Node node : level) {
                if (at >= from && !node.children.isEmpty()) {
                    return false;
                }
                node.addMatching(literal.substring(at, tokenEnd(literal, at)), false, next);
            }
            level = next;
        }
        return true;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // written under the lock only
    private void changed(int difference) {
        size += difference;
        generation++;
    }

    /** {@code removal} removes and returns a value from the subject's node, or returns null. */
    private @Nullable V removeAt(String subject, Function<Node, @Nullable V> removal) {
        Deque<Branch> parents = new ArrayDeque<>();
        Node node = root;
        for (String token : subject.split("\\.", -1)) {
            parents.push(new Branch(node, token, 0));
            node = node.child(token);
            if (node == null) {
                return null;
            }
        }
        V removed = removal.apply(node);
        if (removed != null) {
            changed(-1);
        }
        while (!parents.isEmpty() && node.isEmpty()) {
            Branch parent = parents.pop();
            node = parent.node;
            node.drop(parent.token);
        }
        return removed;
    }

    @SuppressWarnings("unchecked")
    private @Nullable V removeValue(Node node, Predicate<? super V> which) {
        Object[] old = node.values;
        int at = indexOf(old, which);
        if (at < 0) {
            return null;
        }
        Object[] shrunk = new Object[old.length - 1];
        System.arraycopy(old, 0, shrunk, 0, at);
        System.arraycopy(old, at + 1, shrunk, at, shrunk.length - at);
        node.values = shrunk.length == 0 ? NONE : shrunk;
        return (V) old[at];
    }

    @SuppressWarnings("unchecked")
    private void show(Node node, Consumer<? super V> found) {
        for (Object value : node.values) {
            found.accept((V) value);
        }
        Set<Object> overflow = node.overflow;
        if (!overflow.isEmpty()) {
            overflow.forEach(value -> found.accept((V) value));
        }
    }

    private static int tokenEnd(String subject, int from) {
        int end = subject.indexOf('.', from);
        return end < 0 ? subject.length() : end;
    }

    static boolean hasEmptyToken(String subject) {
        return subject.isEmpty()
                || subject.charAt(0) == '.'
                || subject.charAt(subject.length() - 1) == '.'
                || subject.contains("..");
    }

    /** The values and the subtree under one token. */
    private static final class Node {
        private final Map<String, Node> children = new ConcurrentHashMap<>(2);
        private volatile @Nullable Node any;
        private volatile @Nullable Node rest;
        private volatile Object[] values = NONE;

        /** The values added by {@code join} after the array had reached {@code FEW}. */
        private volatile Set<Object> overflow = Set.of();

        boolean leaves(Object value) {
            boolean hasLeft = !overflow.isEmpty() && overflow.remove(value);
            if (hasLeft && overflow.isEmpty()) {
                overflow = Set.of();
            }
            return hasLeft;
        }

        boolean hasValues() {
            return values.length > 0 || !overflow.isEmpty();
        }

        @Nullable
        Node child(String token) {
            return switch (token) {
                case "*" -> any;
                case ">" -> rest;
                default -> children.get(token);
            };
        }

        void eachChild(BiConsumer<String, Node> action) {
            Optional.ofNullable(any).ifPresent(child -> action.accept("*", child));
            Optional.ofNullable(rest).ifPresent(child -> action.accept(">", child));
            children.forEach(action);
        }

        /** Adds the children that match the token, except {@link #rest}. */
        void addMatching(String token, boolean isWildcard, List<Node> into) {
            if (isWildcard) {
                into.addAll(children.values());
            } else {
                Optional.ofNullable(children.get(token)).ifPresent(into::add);
            }
            Optional.ofNullable(any).ifPresent(into::add);
        }

        Node grow(String token) {
            Node child = child(token);
            if (child == null) {
                child = new Node();
                switch (token) {
                    case "*" -> any = child;
                    case ">" -> rest = child;
                    default -> children.put(token, child);
                }
            }
            return child;
        }

        void drop(String token) {
            switch (token) {
                case "*" -> any = null;
                case ">" -> rest = null;
                default -> children.remove(token);
            }
        }

        boolean isEmpty() {
            return !hasValues() && children.isEmpty() && any == null && rest == null;
        }
    }
}
