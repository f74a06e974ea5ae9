package io.tidemark.node.process;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs signal handlers. Java offers them only in {@code sun.misc}, which causes compiler warnings, so this class
 * uses reflection.
 */
public final class Signals {
    private static final Logger LOG = LoggerFactory.getLogger(Signals.class);

    private Signals() {}

    /**
     * Whether a handler for the signal is running. The JVM dispatches signals in numerical order, but runs their
     * handlers concurrently.
     */
    public static boolean isHandling(String name) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("SIG" + name + " handler"));
    }

    /** Runs {@code action} on a signal thread whenever the process gets the signal (its name without {@code SIG}). */
    public static void on(String name, Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object proxy = Proxy.newProxyInstance(
                    Signals.class.getClassLoader(), new Class<?>[] {handler}, (self, method, arguments) -> {
                        if (method.getName().equals("handle")) {
                            action.run();
                            return null;
                        }
                        return switch (method.getName()) {
                            case "hashCode" -> System.identityHashCode(self);
                            case "equals" -> arguments != null && self == arguments[0];
                            default -> "handler of SIG" + name;
                        };
                    });
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
        } catch (InvocationTargetException refused) {
            LOG.warn("SIG{} can't be handled on this JVM: {}", name, String.valueOf(refused.getCause()));
        } catch (ReflectiveOperationException missing) {
            LOG.warn("SIG{} can't be handled on this JVM: {}", name, missing.toString());
        }
    }
}
