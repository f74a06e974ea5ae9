package io.tidemark.prelink;

import java.util.LinkedHashMap;
import java.util.Map;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** The classes of one jar, linked together: a lambda's class joins the nest whose private method it calls. */
final class JarClasses {
    private final Map<String, ClassNode> all = new LinkedHashMap<>();
    private final Map<String, ClassNode> changed = new LinkedHashMap<>();

    private JarClasses() {}

    /** Takes class files by their internal names, and returns those that are changed or new. */
    static Map<String, byte[]> linked(Map<String, byte[]> files) {
        JarClasses classes = new JarClasses();
        files.forEach((name, bytes) -> {
            ClassNode type = new ClassNode();
            new ClassReader(bytes).accept(type, 0);
            classes.all.put(name, type);
        });
        classes.all.values().forEach(classes::link);

        Map<String, byte[]> linked = new LinkedHashMap<>();
        classes.changed.forEach((name, type) -> {
            ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            type.accept(writer);
            linked.put(name, writer.toByteArray());
        });
        return linked;
    }

    private void link(ClassNode type) {
        int lambdas = 0;
        for (MethodNode method : type.methods) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (!(instruction instanceof InvokeDynamicInsnNode site)) {
                    continue;
                }
                if (LambdaClass.canReplace(type, site)) {
                    LambdaClass lambda = new LambdaClass(type.name + "$$Linked$" + lambdas++, site);
                    method.instructions.set(site, lambda.creation());
                    addToNest(type, lambda.type());
                    changed.put(type.name, type);
                } else if (RecordMethods.canReplace(site)) {
                    RecordMethods.replace(method, site);
                    changed.put(type.name, type);
                }
            }
        }
    }

    private void addToNest(ClassNode member, ClassNode added) {
        ClassNode host = member.nestHostClass == null ? member : all.get(member.nestHostClass);
        if (host == null) {
            throw new IllegalArgumentException(member.nestHostClass + " isn't in the jar of " + member.name);
        }
        // Nests came with Java 11. An older class is valid as one of that version, and a nest of its own.
        host.version = Math.max(host.version, Opcodes.V11);
        host.visitNestMember(added.name);
        added.version = host.version;
        added.nestHostClass = host.name;
        changed.put(host.name, host);
        changed.put(added.name, added);
    }
}
