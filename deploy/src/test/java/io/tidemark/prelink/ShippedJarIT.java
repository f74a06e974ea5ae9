package io.tidemark.prelink;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodInsnNode;

/** The distribution's jar, also in what no test runs: nothing that merging or linking did may fail at its first use. */
class ShippedJarIT {
    private static final Path LIB = Path.of("target/tidemark/lib");
    private static final String OWN = "(io/tidemark|org/apache/ratis/(server|statemachine))/.*";

    @Test
    void eachClassOfTidemarkAndOfRatisServerIsValidAndMayCallWhatItsLambdasCall() throws IOException {
        List<String> failures = new ArrayList<>();
        int lambdas = 0;
        try (URLClassLoader loader = shipped()) {
            for (ClassNode type : Jars.classes(LIB.resolve("tidemark.jar"))) {
                if (!type.name.matches(OWN)) {
                    continue;
                }
                try {
                    Class<?> linked = link(type.name, loader);
                    if (type.name.contains("$$Linked$")) {
                        resolveCalls(type, linked);
                        lambdas++;
                    }
                } catch (ReflectiveOperationException | LinkageError failed) {
                    failures.add(type.name + ": " + failed);
                }
            }
        }
        assertThat(failures).isEmpty();
        assertThat(lambdas).isGreaterThan(1_000);
    }

    /** Parts of Ratis' libraries and of Bouncy Castle are left out; a new version of either may need them. */
    @Test
    void nothingIsLeftOutThatTidemarkOrRatisServerCanReach() throws IOException {
        Map<String, ClassNode> shipped = new HashMap<>();
        Jars.classes(LIB.resolve("tidemark.jar")).forEach(type -> shipped.put(type.name, type));
        Set<String> reached = new HashSet<>(shipped.keySet());
        reached.removeIf(name -> !name.matches(OWN));
        Deque<String> unread = new ArrayDeque<>(reached);
        Set<String> lacking = new HashSet<>();
        while (!unread.isEmpty()) {
            ClassNode user = Objects.requireNonNull(shipped.get(unread.remove()));
            for (String used : Jars.uses(user)) {
                if (shipped.containsKey(used)) {
                    if (reached.add(used)) {
                        unread.add(used);
                    }
                } else if (used.matches("org/(apache/ratis|bouncycastle)/.*")) {
                    lacking.add(user.name);
                }
            }
        }
        // Neither is used: the settings of Ratis' own transports, and a reader of keys that Netty finds to be optional.
        assertThat(lacking)
                .containsExactlyInAnyOrder(
                        "org/apache/ratis/security/TlsConf",
                        "org/apache/ratis/security/TlsConf$Builder",
                        "io/netty/handler/ssl/BouncyCastlePemReader");
    }

    @Test
    void theClassesOfAStartAreListedAndThoseOfAClusterAreNot() throws IOException {
        assertThat(Files.readAllLines(LIB.resolve("start-classes")))
                .contains("org.apache.ratis.server.impl.LeaderStateImpl", "io.tidemark.stream.leader.RecordedConsumer")
                .doesNotContain("io.grpc.internal.ServerImpl");
    }

    private static URLClassLoader shipped() throws IOException {
        return new URLClassLoader(
                new URL[] {LIB.resolve("start.jar").toUri().toURL()}, ClassLoader.getPlatformClassLoader());
    }

    /** The JVM verifies a class whose fields are asked for. */
    @SuppressWarnings("ReturnValueIgnored")
    private static Class<?> link(String name, ClassLoader loader) throws ClassNotFoundException {
        Class<?> type = Class.forName(name.replace('/', '.'), false, loader);
        type.getFields();
        return type;
    }

    private static void resolveCalls(ClassNode type, Class<?> linked) throws ReflectiveOperationException {
        MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(linked, MethodHandles.lookup());
        for (MethodInsnNode call : Jars.instructions(type, MethodInsnNode.class)) {
            Class<?> owner = lookup.findClass(call.owner.replace('/', '.'));
            MethodType signature = MethodType.fromMethodDescriptorString(call.desc, linked.getClassLoader());
            switch (call.getOpcode()) {
                case Opcodes.INVOKESTATIC -> lookup.findStatic(owner, call.name, signature);
                case Opcodes.INVOKESPECIAL -> lookup.findConstructor(owner, signature);
                default -> lookup.findVirtual(owner, call.name, signature);
            }
        }
    }
}
