package io.tidemark.prelink;

import static org.objectweb.asm.Opcodes.ACC_FINAL;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SUPER;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.GETSTATIC;
import static org.objectweb.asm.Opcodes.H_INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.H_INVOKESTATIC;
import static org.objectweb.asm.Opcodes.H_NEWINVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKEINTERFACE;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.INVOKEVIRTUAL;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

/** The class that {@link java.lang.invoke.LambdaMetafactory#metafactory} would make for one lambda or method reference. */
final class LambdaClass {
    private static final Type OBJECT = Type.getType(Object.class);
    private static final Set<String> PLAIN_PARENTS = Set.of("java/lang/Object", "java/lang/Record", "java/lang/Enum");
    private static final String INSTANCE = "INSTANCE";
    private static final String CREATE = "create";

    private final ClassNode type = new ClassNode();
    private final Type self;
    private final InvokeDynamicInsnNode site;
    private final Type implemented;
    private final Type[] captured;
    private final Handle target;

    /** {@code site} is one that {@link #canReplace} accepts. */
    LambdaClass(String name, InvokeDynamicInsnNode site) {
        this.site = site;
        self = Type.getObjectType(name);
        implemented = Type.getReturnType(site.desc);
        captured = Type.getArgumentTypes(site.desc);
        target = (Handle) site.bsmArgs[1];
        type.name = name;
        type.access = ACC_FINAL | ACC_SUPER | ACC_SYNTHETIC;
        type.superName = OBJECT.getInternalName();
        type.interfaces.add(implemented.getInternalName());
        writeCreation(writeConstructor());
        writeCall((Type) site.bsmArgs[0], (Type) site.bsmArgs[2]);
    }

    /**
     * Left to the JVM are lambdas that are serializable or need bridges, and references to what may be a protected method of a
     * superclass: only the caller itself could call that.
     */
    static boolean canReplace(ClassNode caller, InvokeDynamicInsnNode site) {
        if (!site.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                || !site.bsm.getName().equals("metafactory")) {
            return false;
        }
        Handle target = (Handle) site.bsmArgs[1];
        boolean isOwn = target.getOwner().equals(caller.name)
                && caller.methods.stream()
                        .anyMatch(
                                method -> method.name.equals(target.getName()) && method.desc.equals(target.getDesc()));
        return isOwn
                || target.getTag() != H_INVOKESPECIAL
                        && (target.isInterface()
                                || target.getTag() == H_NEWINVOKESPECIAL
                                || PLAIN_PARENTS.contains(caller.superName));
    }

    /** Without its version and its nest. */
    ClassNode type() {
        return type;
    }

    /** What takes the place of the call site: it takes the same from the stack, and leaves the same. */
    AbstractInsnNode creation() {
        return captured.length == 0
                ? new FieldInsnNode(GETSTATIC, type.name, INSTANCE, implemented.getDescriptor())
                : new MethodInsnNode(INVOKESTATIC, type.name, CREATE, site.desc);
    }

    private Method writeConstructor() {
        Method constructor = new Method("<init>", Type.VOID_TYPE, captured);
        GeneratorAdapter code = method(ACC_PRIVATE, constructor);
        code.loadThis();
        code.invokeConstructor(OBJECT, new Method("<init>", "()V"));
        for (int i = 0; i < captured.length; i++) {
            type.visitField(ACC_PRIVATE | ACC_FINAL, field(i), captured[i].getDescriptor(), null, null);
            code.loadThis();
            code.loadArg(i);
            code.putField(self, field(i), captured[i]);
        }
        code.returnValue();
        return constructor;
    }

    private void writeCreation(Method constructor) {
        boolean isSingle = captured.length == 0;
        GeneratorAdapter code =
                method(ACC_STATIC, isSingle ? new Method("<clinit>", "()V") : new Method(CREATE, site.desc));
        code.newInstance(self);
        code.dup();
        code.loadArgs();
        code.invokeConstructor(self, constructor);
        if (isSingle) {
            type.visitField(ACC_STATIC | ACC_FINAL, INSTANCE, implemented.getDescriptor(), null, null);
            code.putStatic(self, INSTANCE, implemented);
        }
        code.returnValue();
    }

    /** {@code erased} is the interface's method, {@code typed} the same with the type arguments of this lambda. */
    private void writeCall(Type erased, Type typed) {
        GeneratorAdapter code = method(ACC_PUBLIC, new Method(site.name, erased.getDescriptor()));
        Type owner = Type.getObjectType(target.getOwner());
        Type result = Type.getReturnType(target.getDesc());
        List<Type> parameters = new ArrayList<>(List.of(Type.getArgumentTypes(target.getDesc())));
        if (target.getTag() == H_NEWINVOKESPECIAL) {
            code.newInstance(owner);
            code.dup();
            result = owner;
        } else if (target.getTag() != H_INVOKESTATIC) {
            parameters.add(0, owner);
        }
        for (int i = 0; i < captured.length; i++) {
            code.loadThis();
            code.getField(self, field(i), captured[i]);
        }
        for (int i = 0; i < erased.getArgumentCount(); i++) {
            Type argument = typed.getArgumentTypes()[i];
            code.loadArg(i);
            convert(code, erased.getArgumentTypes()[i], argument);
            convert(code, argument, parameters.get(captured.length + i));
        }
        code.visitMethodInsn(opcode(), target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
        // A result that nobody wants stays on the stack.
        if (erased.getReturnType().getSort() != Type.VOID) {
            convert(code, result, erased.getReturnType());
        }
        code.returnValue();
    }

    /** Within a nest, private methods are called like all others. */
    private int opcode() {
        return switch (target.getTag()) {
            case H_INVOKESTATIC -> INVOKESTATIC;
            case H_NEWINVOKESPECIAL -> INVOKESPECIAL;
            default -> target.isInterface() ? INVOKEINTERFACE : INVOKEVIRTUAL;
        };
    }

    private static void convert(GeneratorAdapter code, Type from, Type to) {
        if (from.equals(to)) {
            return;
        }
        if (isPrimitive(from) && isPrimitive(to)) {
            code.cast(from, to);
        } else if (isPrimitive(from)) {
            code.valueOf(from);
        } else if (!isPrimitive(to)) {
            code.checkCast(to);
        } else if (from.equals(Type.getType(Character.class))) {
            // The only box that widens to numbers without being a Number.
            code.unbox(Type.CHAR_TYPE);
            code.cast(Type.CHAR_TYPE, to);
        } else {
            code.unbox(to);
        }
    }

    private static boolean isPrimitive(Type type) {
        return type.getSort() < Type.ARRAY;
    }

    private GeneratorAdapter method(int access, Method method) {
        return new GeneratorAdapter(access, method, null, null, type);
    }

    private static String field(int index) {
        return "captured" + index;
    }
}
