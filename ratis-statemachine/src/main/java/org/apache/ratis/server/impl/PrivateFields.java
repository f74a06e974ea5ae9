package org.apache.ratis.server.impl;

import java.lang.reflect.Field;

/** Reads and writes fields that Ratis 3.3.0 keeps private. */
public final class PrivateFields {
    private PrivateFields() {}

    public static Field field(Class<?> owner, String name) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("made for Ratis 3.3.0, and this is another version", e);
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
