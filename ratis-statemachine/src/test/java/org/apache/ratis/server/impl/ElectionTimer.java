package org.apache.ratis.server.impl;

/** A follower's wait for its leader, which Ratis shows only to its own package. */
public final class ElectionTimer {
    private ElectionTimer() {}

    /** The follower's time never runs out from now on. False where it has already. */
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
