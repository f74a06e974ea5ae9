package io.tidemark.prelink;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

/** What is linked ahead behaves as what the JVM links. */
class PrelinkTest {
    @TempDir
    Path directory;

    @Test
    void eachKindOfLambdaAndRecordGivesWhatTheJvmMakesOfIt() throws Exception {
        List<String> expected = new Shapes().call();

        assertThat(run(linked(Path.of("target/test-classes"), "io/tidemark/prelink"), Shapes.class.getName()))
                .isEqualTo(expected);
        assertThat(expected).contains("wrong type: ClassCastException", "null to int: NullPointerException");
    }

    @Test
    void onlyWhatIsRareOrMayBeProtectedIsLeftToTheJvm() throws IOException {
        List<String> left = new ArrayList<>();
        for (ClassNode type : Jars.classes(linked(Path.of("target/test-classes"), "io/tidemark/prelink"))) {
            if (type.name.contains("/Shapes")) {
                Jars.instructions(type, InvokeDynamicInsnNode.class).forEach(site -> left.add(site.name));
            }
        }

        // The serializable Supplier, as it is made and as it is read; this::subList; and three records' texts.
        assertThat(left).containsExactlyInAnyOrder("get", "get", "apply", "toString", "toString", "toString");
    }

    /** Ratis and Log4j are compiled so. Their lambdas' bodies are private, and they know no nests. */
    @Test
    void classesOfJava8AreLinkedToo() throws Exception {
        Path source = Files.writeString(directory.resolve("Old.java"), """
            package io.tidemark;
            import java.util.concurrent.Callable;
            public class Old implements Callable<String> {
                interface Named {
                    default Callable<String> later() { return () -> "interface " + this; }
                }
                class Inner implements Named {
                    Callable<String> all() { return () -> own() + later().call(); }
                    @Override public String toString() { return "inner"; }
                }
                private String own() { return "private "; }
                public String call() throws Exception {
                    Callable<String> own = this::own;
                    return own.call() + new Inner().all().call();
                }
            }
            """);
        Path classes = directory.resolve("classes");
        tool("javac", "--release", "8", "-Xlint:-options", "-proc:none", "-d", classes.toString(), source.toString());

        Path jar = linked(classes, "io");

        assertThat(run(jar, "io.tidemark.Old")).isEqualTo("private private interface inner");
        assertThat(Jars.classes(jar))
                .allSatisfy(type -> assertThat(Jars.instructions(type, InvokeDynamicInsnNode.class))
                        .isEmpty());
    }

    private Path linked(Path classes, String part) throws IOException {
        Path plain = directory.resolve("plain.jar");
        Path linked = directory.resolve("linked.jar");
        tool("jar", "--create", "--file", plain.toString(), "-C", classes.toString(), part);
        Prelink.copy(plain, linked);
        return linked;
    }

    private static void tool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }

    private static Object run(Path jar, String callable) throws Exception {
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            return ((Callable<?>) loader.loadClass(callable).getConstructor().newInstance()).call();
        }
    }
}
