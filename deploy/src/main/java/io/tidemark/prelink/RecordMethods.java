package io.tidemark.prelink;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * A record's {@code equals} and {@code hashCode} as plain code, with the results of {@link java.lang.runtime.ObjectMethods}.
 * Its {@code toString} is left to the JVM: a start doesn't call it.
 */
final class RecordMethods {
    private static final Type OBJECTS = Type.getType(Objects.class);
    private static final int HASH_FACTOR = 31;

    /** The record's class and its components' names stand before the components. */
    private static final int FIRST_COMPONENT = 2;

    private final GeneratorAdapter code;
    private final Type record;
    private final List<Handle> components;

    private RecordMethods(MethodNode method, InvokeDynamicInsnNode site) {
        code = new GeneratorAdapter(method, method.access, method.name, method.desc);
        record = (Type) site.bsmArgs[0];
        components = Arrays.stream(site.bsmArgs)
                .skip(FIRST_COMPONENT)
                .map(Handle.class::cast)
                .toList();
    }

    static boolean canReplace(InvokeDynamicInsnNode site) {
        return site.bsm.getOwner().equals("java/lang/runtime/ObjectMethods") && !site.name.equals("toString");
    }

    /** Writes {@code method} anew; the compiler has put nothing into it but {@code site}. */
    static void replace(MethodNode method, InvokeDynamicInsnNode site) {
        method.instructions.clear();
        method.localVariables = null;
        RecordMethods methods = new RecordMethods(method, site);
        if (site.name.equals("equals")) {
            methods.writeEquals();
        } else {
            methods.writeHashCode();
        }
    }

    private void writeEquals() {
        Label differs = code.newLabel();
        code.loadArg(0);
        code.instanceOf(record);
        code.ifZCmp(GeneratorAdapter.EQ, differs);
        for (Handle component : components) {
            Type type = Type.getType(component.getDesc());
            code.loadThis();
            code.getField(record, component.getName(), type);
            code.loadArg(0);
            code.checkCast(record);
            code.getField(record, component.getName(), type);
            jumpUnlessEqual(type, differs);
        }
        code.push(true);
        code.returnValue();
        code.mark(differs);
        Object[] locals = {record.getInternalName(), Type.getInternalName(Object.class)};
        code.visitFrame(Opcodes.F_NEW, locals.length, locals, 0, new Object[0]);
        code.push(false);
        code.returnValue();
    }

    private void jumpUnlessEqual(Type type, Label differs) {
        switch (type.getSort()) {
            case Type.OBJECT, Type.ARRAY -> {
                code.invokeStatic(OBJECTS, Method.getMethod("boolean equals(Object, Object)"));
                code.ifZCmp(GeneratorAdapter.EQ, differs);
            }
            case Type.FLOAT, Type.DOUBLE -> {
                code.invokeStatic(box(type), new Method("compare", Type.INT_TYPE, new Type[] {type, type}));
                code.ifZCmp(GeneratorAdapter.NE, differs);
            }
            default -> code.ifCmp(type, GeneratorAdapter.NE, differs);
        }
    }

    private void writeHashCode() {
        code.push(0);
        for (Handle component : components) {
            Type type = Type.getType(component.getDesc());
            code.push(HASH_FACTOR);
            code.math(GeneratorAdapter.MUL, Type.INT_TYPE);
            code.loadThis();
            code.getField(record, component.getName(), type);
            hash(type);
            code.math(GeneratorAdapter.ADD, Type.INT_TYPE);
        }
        code.returnValue();
    }

    private void hash(Type type) {
        switch (type.getSort()) {
            case Type.OBJECT, Type.ARRAY -> code.invokeStatic(OBJECTS, Method.getMethod("int hashCode(Object)"));
            case Type.BOOLEAN, Type.LONG, Type.FLOAT, Type.DOUBLE ->
                code.invokeStatic(box(type), new Method("hashCode", Type.INT_TYPE, new Type[] {type}));
            default -> {
                // An int, or something smaller, is its own hash.
            }
        }
    }

    private static Type box(Type primitive) {
        return Type.getType(
                switch (primitive.getSort()) {
                    case Type.BOOLEAN -> Boolean.class;
                    case Type.LONG -> Long.class;
                    case Type.FLOAT -> Float.class;
                    default -> Double.class;
                });
    }
}
