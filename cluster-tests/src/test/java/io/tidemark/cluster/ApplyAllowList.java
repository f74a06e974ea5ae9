package io.tidemark.cluster;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.tidemark.meta.state.MetaStateMachine;
import io.tidemark.stream.state.StreamStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the external code used by the state machines and by all Tidemark classes reachable from them, and checks it
 * against {@code apply-may-use.txt}.
 */
final class ApplyAllowList {
    /**
     * Excluded packages. Their classes (stores, and the leader's block cache) implement interfaces that apply also
     * uses.
     */
    private static final String[] NOT_APPLY = {
        "..storage.rocks..", "..storage.memory..", "..raft.ratis..", "..stream.leader.."
    };

    private ApplyAllowList() {}

    /** One line of the file. Empty {@code users} allows any class. */
    private record Allowance(String owner, List<String> members, List<String> users) {
        static Allowance parse(String line) {
            String[] parts = line.split(" in ", 2);
            List<String> words = List.of(parts[0].split(" +"));
            return new Allowance(
                    words.get(0),
                    words.subList(1, words.size()),
                    parts.length == 1 ? List.of() : List.of(parts[1].split(" +")));
        }

        boolean allows(Use use) {
            return (owner.endsWith(".*") ? use.owner.startsWith(owner.replace("*", "")) : owner.equals(use.owner))
                    && (members.contains("*") || members.contains(use.name) || members.contains(use.signature))
                    && (users.isEmpty() || users.contains(use.user));
        }
    }

    /** A call, a method reference or an access to a field. */
    private record Use(String owner, String name, String signature, String user) {
        static Use of(JavaAccess<?> access) {
            String full = access.getTarget().getFullName();
            String signature = full.substring(access.getTargetOwner().getName().length() + 1)
                    .replaceAll("[\\w.]+\\.| ", "");
            String user = access.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", "");
            return new Use(declarer(access).getName(), access.getName(), signature, user);
        }
    }

    /** The uses that the file doesn't allow, each formatted as the line that would allow it. */
    static SortedSet<String> violations(JavaClasses classes) throws IOException {
        List<Allowance> allowed = read();
        return reached(classes).stream()
                .flatMap(each -> each.getAccessesFromSelf().stream())
                .filter(access ->
                        !isOurs(declarer(access)) && !access.getTargetOwner().isArray())
                .map(Use::of)
                .filter(use -> allowed.stream().noneMatch(allowance -> allowance.allows(use)))
                .map(use -> use.owner + " " + use.signature + " in " + use.user)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The class that declares the member, even if one of our classes inherits it. */
    private static JavaClass declarer(JavaAccess<?> access) {
        JavaClass owner = access.getTargetOwner();
        return isOurs(owner)
                ? access.getTarget()
                        .resolveMember()
                        .map(member -> member.getOwner())
                        .orElse(owner)
                : owner;
    }

    /** Follows code references, not type references, and continues from an interface to its implementations. */
    private static Set<JavaClass> reached(JavaClasses classes) {
        Set<JavaClass> reached = new LinkedHashSet<>();
        Deque<JavaClass> next =
                new ArrayDeque<>(List.of(classes.get(StreamStateMachine.class), classes.get(MetaStateMachine.class)));
        while (!next.isEmpty()) {
            JavaClass each = next.remove();
            if (isOurs(each) && !isGenerated(each) && reached.add(each)) {
                each.getAccessesFromSelf()
                        .forEach(access -> next.addAll(List.of(access.getTargetOwner(), declarer(access))));
                each.getAllSubclasses().stream()
                        .filter(JavaClass.Predicates.resideOutsideOfPackages(NOT_APPLY))
                        .forEach(next::add);
            }
        }
        return reached;
    }

    private static boolean isOurs(JavaClass type) {
        return type.getName().startsWith("io.tidemark.");
    }

    private static boolean isGenerated(JavaClass type) {
        return type.getName().matches(".*(\\.proto\\.|MetaProto).*");
    }

    private static List<Allowance> read() throws IOException {
        try (InputStream in = Objects.requireNonNull(ApplyAllowList.class.getResourceAsStream("/apply-may-use.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceAll("\n +", " ")
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(Allowance::parse)
                    .toList();
        }
    }
}
