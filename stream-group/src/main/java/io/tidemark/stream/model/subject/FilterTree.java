package io.tidemark.stream.model.subject;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A trie of subject filters that finds the owners whose filters match a subject without testing every filter. Owners
 * that match all subjects are kept separately. There is no recursion, because a subject may have thousands of tokens.
 * Safe for one thread, or for many that only read.
 */
public final class FilterTree<T> {
    private final Set<T> all = new LinkedHashSet<>();
    private final Node<T> root = new Node<>();
    private int filtered;

    public void clear() {
        all.clear();
        root.children.clear();
        filtered = 0;
    }

    public void add(SubjectFilter filter, T owner) {
        if (filter.isAll()) {
            all.add(owner);
            return;
        }
        filtered++;
        for (Subject subject : filter.subjects()) {
            Node<T> node = root;
            for (String token : subject.text().split("\\.", -1)) {
                node = node.children.computeIfAbsent(token, unused -> new Node<>());
            }
            node.owners.add(owner);
        }
    }

    /** Undoes an {@link #add} with the same filter. */
    public void remove(SubjectFilter filter, T owner) {
        if (filter.isAll()) {
            all.remove(owner);
            return;
        }
        filtered--;
        for (Subject subject : filter.subjects()) {
            remove(subject.text().split("\\.", -1), owner);
        }
    }

    private void remove(String[] tokens, T owner) {
        List<Node<T>> path = new ArrayList<>(List.of(root));
        for (String token : tokens) {
            Node<T> child = path.get(path.size() - 1).children.get(token);
            if (child == null) {
                return;
            }
            path.add(child);
        }
        path.get(tokens.length).owners.remove(owner);
        for (int depth = tokens.length;
                depth > 0
                        && path.get(depth).owners.isEmpty()
                        && path.get(depth).children.isEmpty();
                depth--) {
            path.get(depth - 1).children.remove(tokens[depth - 1]);
        }
    }

    /** The owners whose filters match every subject. */
    public Set<T> all() {
        return all;
    }

    /** Whether any owner has a filter that does not match every subject. */
    public boolean hasFiltered() {
        return filtered > 0;
    }

    /** The distinct owners whose filters match this literal subject, excluding {@link #all()}. */
    public Set<T> filtered(String subject) {
        Set<T> found = new LinkedHashSet<>();
        find(subject, Match.LITERAL, owner -> {
            found.add(owner);
            return false;
        });
        return found;
    }

    /**
     * Whether an owner accepted by {@code whom} has a filter that overlaps this subject, which may contain wildcards.
     */
    public boolean overlaps(Subject subject, Predicate<? super T> ownerFilter) {
        return all.stream().anyMatch(ownerFilter) || find(subject.text(), Match.OVERLAPS, ownerFilter);
    }

    /** Whether an owner accepted by {@code whom} has a single filter subject that covers this subject entirely. */
    public boolean covers(Subject subject, Predicate<? super T> ownerFilter) {
        return all.stream().anyMatch(ownerFilter) || find(subject.text(), Match.COVERS, ownerFilter);
    }

    /** How wildcards in the searched subject are interpreted. */
    private enum Match {
        LITERAL,
        OVERLAPS,
        COVERS
    }

    /** Tests the owners of matching filters until {@code whom} accepts one. Descends one level per token. */
    private boolean find(String subject, Match match, Predicate<? super T> ownerFilter) {
        List<Node<T>> level = List.of(root);
        for (int from = 0; from <= subject.length() && !level.isEmpty(); ) {
            int dot = subject.indexOf('.', from);
            String token = subject.substring(from, dot < 0 ? subject.length() : dot);
            from += token.length() + 1;
            boolean isRest = match != Match.LITERAL && token.equals(">");
            boolean takesAny = match == Match.OVERLAPS && (isRest || token.equals("*"));
            List<Node<T>> next = new ArrayList<>(2);
            for (Node<T> node : level) {
                Node<T> rest = node.children.get(">");
                if (rest != null && rest.hasOwner(ownerFilter)) {
                    return true;
                }
                if (takesAny) {
                    next.addAll(node.children.values());
                } else if (!isRest) {
                    node.addChildren(token, next);
                }
            }
            if (isRest) {
                return isAnyBelow(next, ownerFilter);
            }
            level = next;
        }
        for (Node<T> node : level) {
            if (node.hasOwner(ownerFilter)) {
                return true;
            }
        }
        return false;
    }

    private static <T> boolean isAnyBelow(List<Node<T>> tops, Predicate<? super T> ownerFilter) {
        Deque<Node<T>> left = new ArrayDeque<>(tops);
        while (!left.isEmpty()) {
            Node<T> node = left.pop();
            if (node.hasOwner(ownerFilter)) {
                return true;
            }
            node.children.values().forEach(left::push);
        }
        return false;
    }

    /** A trie node for one filter token. */
    private static final class Node<T> {
        private final Map<String, Node<T>> children = new HashMap<>();
        private final Set<T> owners = new LinkedHashSet<>();

        private void addChildren(String token, List<Node<T>> into) {
            Node<T> named = children.get(token);
            Node<T> any = children.get("*");
            if (named != null) {
                into.add(named);
            }
            if (any != null && any != named) {
                into.add(any);
            }
        }

        private boolean hasOwner(Predicate<? super T> ownerFilter) {
            for (T owner : owners) {
                if (ownerFilter.test(owner)) {
                    return true;
                }
            }
            return false;
        }
    }
}
