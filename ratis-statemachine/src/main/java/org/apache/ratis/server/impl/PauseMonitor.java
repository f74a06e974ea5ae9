package org.apache.ratis.server.impl;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;

/** Ratis' watch for pauses of the JVM. No division acts on it, and it costs a seventh of an idle node's processor time. */
public final class PauseMonitor {
    private PauseMonitor() {}

    public static void stop(RaftServer server) {
        ((JvmPauseMonitor) PrivateFields.value(PrivateFields.field(RaftServerProxy.class, "pauseMonitor"), server))
                .stop();
    }
}
