package org.apache.ratis.server.impl;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/** Reads, writes and calls what Ratis (3.3.0) keeps private. */
public final class PrivateFields {
    private PrivateFields() {}

    public static Field field(Class<?> owner, String name) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw ofAnotherVersion(e);
        }
    }

    static Method method(Class<?> owner, String name, Class<?> parameter) {
        try {
            Method method = owner.getDeclaredMethod(name, parameter);
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException e) {
            throw ofAnotherVersion(e);
        }
    }

    private static IllegalStateException ofAnotherVersion(ReflectiveOperationException cause) {
        return new IllegalStateException("made for Ratis 3.3.0, and this is another one", cause);
    }

    /** What the method throws is the cause of what this throws. */
    static void call(Method method, Object owner, Object argument) {
        try {
            method.invoke(owner, argument);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException(e.getCause());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    public static Object value(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    public static void set(Field field, Object owner, Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
