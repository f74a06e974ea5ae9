package org.apache.ratis.server.impl;

/** Gives tests access to a follower's election timer, which is package-private in Ratis. */
public final class ElectionTimer {
    private ElectionTimer() {}

    /** Keeps the follower's election timer from ever expiring. Returns false if it has already expired. */
    public static boolean stop(PatchedDivision division) {
        synchronized (division) {
            if (!division.getInfo().isFollower() || division.getInfo().getLeaderId() == null) {
                return false;
            }
            division.getRole().getFollowerState().orElseThrow().stopRunning();
            return true;
        }
    }
}
