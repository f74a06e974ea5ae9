package io.tidemark.prelink;

import java.io.Serializable;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.IntToLongFunction;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Runs each kind of lambda and each kind of record component once, and returns what came of them. */
@SuppressWarnings({"UnnecessaryLambda", "UnnecessaryMethodReference", "ArrayRecordComponent"})
public final class Shapes implements Callable<List<String>> {
    private final List<String> results = new ArrayList<>();

    record All(
            boolean z,
            byte b,
            char c,
            short s,
            int i,
            long j,
            float f,
            double d,
            @Nullable String text,
            int[] array) {}

    record Empty() {}

    record Pair<T>(T first, T second) {}

    interface Greeter {
        String name();

        default Supplier<String> greeting() {
            return () -> hello() + name();
        }

        private String hello() {
            return "hello ";
        }

        static Greeter of(String name) {
            return () -> name;
        }
    }

    static final class Nested {
        private final long number;

        private Nested(long number) {
            this.number = number;
        }

        private long twice() {
            return 2 * number;
        }

        Supplier<String> secretOf(Shapes outer) {
            return outer::secret;
        }
    }

    static final class Heir extends AbstractList<String> {
        @Override
        public String get(int index) {
            return "item";
        }

        @Override
        public int size() {
            return 0;
        }

        List<Object> inherited() {
            BiFunction<Integer, Integer, List<String>> part = this::subList;
            BiConsumer<Integer, Integer> protectedOne = this::removeRange;
            Supplier<String> ofParent = super::toString;
            protectedOne.accept(0, 0);
            return List.of(part.apply(0, 0), ofParent.get());
        }
    }

    @Override
    public List<String> call() {
        captures(7L, 0.5, "x");
        references();
        conversions();
        failures();
        records();
        return results;
    }

    private void captures(long wide, double wider, String text) {
        Function<Integer, String> all = more -> secret() + wide + wider + text + more;
        note("captured", all.apply(1));
        note("interface", Greeter.of(text).greeting().get());
        Object first = constant();
        note("one instance without captures", first.equals(constant()));
        Supplier<String> serializable = (Supplier<String> & Serializable) () -> text;
        note("serializable", serializable instanceof Serializable ? serializable.get() : "");
    }

    private static Object constant() {
        return (Runnable) () -> {};
    }

    private void references() {
        Function<Integer, Nested> constructor = Nested::new;
        ToLongFunction<Nested> unbound = Nested::twice;
        note("private, of the nest", unbound.applyAsLong(constructor.apply(21)));
        note("private, of the host", constructor.apply(0).secretOf(this).get());
        Function<List<String>, Integer> ofInterface = List::size;
        note("interface method", ofInterface.apply(List.of("a")));
        Function<String, Greeter> staticOfInterface = Greeter::of;
        note("static, of an interface", staticOfInterface.apply("b").name());
        IntFunction<long[]> array = long[]::new;
        note("array", array.apply(3).length);
        note("inherited", new Heir().inherited());
    }

    private void conversions() {
        IntToLongFunction widened = Long::reverseBytes;
        note("int to long", widened.applyAsLong(1));
        DoubleSupplier widenedResult = "abc"::length;
        note("int to double", widenedResult.getAsDouble());
        ToIntFunction<Character> character = Integer::reverseBytes;
        note("Character to int", character.applyAsInt('a'));
        Supplier<Object> boxed = "abc"::isEmpty;
        note("boolean to Object", boxed.get());
        Predicate<Pair<Boolean>> truth = Pair::first;
        note("erased to boolean", truth.test(new Pair<>(true, false)));
        ToLongFunction<Pair<Integer>> number = Pair::second;
        note("erased to long", number.applyAsLong(new Pair<>(1, 2)));
        LongConsumer unwanted = this::noted;
        unwanted.accept(5);
    }

    @SuppressWarnings({"unchecked", "rawtypes", "NullAway", "ReturnValueIgnored"})
    private void failures() {
        Consumer<String> ofText = this::ignore;
        note("wrong type", thrown(() -> ((Consumer) ofText).accept(1)));
        IntSupplier nothing = new Pair<Integer>(null, null)::first;
        note("null to int", thrown(nothing::getAsInt));
    }

    private void records() {
        int[] a = {1};
        List<Object> all = List.of(
                new All(true, (byte) -1, 'c', (short) -2, 3, 1L << 40, Float.NaN, 0.0, "t", a),
                new All(true, (byte) -1, 'c', (short) -2, 3, 1L << 40, Float.NaN, 0.0, new String("t"), a),
                new All(false, (byte) -1, 'c', (short) -2, 3, 1L << 40, Float.NaN, 0.0, "t", a),
                new All(true, (byte) 1, 'c', (short) -2, 3, 1L << 40, Float.NaN, 0.0, "t", a),
                new All(true, (byte) -1, 'd', (short) -2, 3, 1L << 40, Float.NaN, 0.0, "t", a),
                new All(true, (byte) -1, 'c', (short) 2, 3, 1L << 40, Float.NaN, 0.0, "t", a),
                new All(true, (byte) -1, 'c', (short) -2, 4, 1L << 40, Float.NaN, 0.0, "t", a),
                new All(true, (byte) -1, 'c', (short) -2, 3, 1L << 41, Float.NaN, 0.0, "t", a),
                new All(true, (byte) -1, 'c', (short) -2, 3, 1L << 40, 1f, 0.0, "t", a),
                new All(true, (byte) -1, 'c', (short) -2, 3, 1L << 40, Float.NaN, -0.0, "t", a),
                new All(true, (byte) -1, 'c', (short) -2, 3, 1L << 40, Float.NaN, 0.0, null, a),
                new All(true, (byte) -1, 'c', (short) -2, 3, 1L << 40, Float.NaN, 0.0, "t", a.clone()),
                new Empty(),
                new Pair<>("a", 1));
        for (Object one : all) {
            note("equal to", all.stream().map(one::equals).toList());
            // An array's hash is its identity's, and another in each run.
            int ofArray = one instanceof All record ? System.identityHashCode(record.array()) : 0;
            note("hash", one.hashCode() - ofArray);
        }
        note("equal to null", Predicate.isEqual(new Empty()).test(null));
        note("text", new Pair<>("a", 1));
    }

    private String secret() {
        return "secret";
    }

    private double noted(long value) {
        note("result dropped", value);
        return value;
    }

    private void ignore(Object anything) {
        note("reached", anything);
    }

    private static String thrown(Runnable action) {
        try {
            action.run();
            return "nothing";
        } catch (RuntimeException thrown) {
            return thrown.getClass().getSimpleName();
        }
    }

    private void note(String what, Object result) {
        results.add(what + ": " + result);
    }
}
