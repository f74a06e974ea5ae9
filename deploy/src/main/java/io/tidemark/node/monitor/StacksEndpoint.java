package io.tidemark.node.monitor;

import io.tidemark.node.monitor.Monitoring.Result;
import io.tidemark.storage.Bytes;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/** {@code /stacksz}: a thread dump, for diagnosing a node that hangs. */
final class StacksEndpoint {
    private StacksEndpoint() {}

    static Result answer() {
        Map<Thread, StackTraceElement[]> threads =
                new TreeMap<>(Comparator.comparing(Thread::getName).thenComparing(Thread::getId));
        threads.putAll(Thread.getAllStackTraces());
        StringBuilder text = new StringBuilder();
        threads.forEach((thread, stack) -> {
            text.append('"')
                    .append(thread.getName())
                    .append("\" ")
                    .append(thread.getState())
                    .append('\n');
            for (StackTraceElement frame : stack) {
                text.append("    at ").append(frame).append('\n');
            }
        });
        return new Result(200, "text/plain; charset=utf-8", Bytes.utf8(text.toString()));
    }
}
