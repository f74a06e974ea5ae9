package io.tidemark.cluster.seeded;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.util.CodeInjectionForTesting;

/** Pauses threads at Ratis' injection points, as the OS scheduler or a garbage collector may. Any thread. */
final class Pauses implements AutoCloseable {
    /** The injection points, by Ratis' names. */
    enum Point {
        REQUEST_VOTE("RaftServerImpl.requestVote"),
        APPEND_ENTRIES("RaftServerImpl.appendEntries"),
        ENTRIES_QUEUED("RaftServerImpl.appendEntries.logComplete"),
        INSTALL_SNAPSHOT("RaftServerImpl.installSnapshot"),
        START_ELECTION("RaftServerImpl.startLeaderElection"),
        START_COMPLETE("RaftServerImpl.startComplete"),
        FIRST_ENTRY_OF_TERM("LeaderState.placeholder"),
        START_LOG_WORKER("SegmentedRaftLogWorker.runWorker"),
        /** This point doesn't identify its node, so it pauses threads of any node. */
        APPEND_RECORD("LogSegment.append");

        private final String ratisName;

        Point(String ratisName) {
            this.ratisName = ratisName;
        }
    }

    private record Pause(Point point, int node, int every, int millis, Deadline until, AtomicInteger arrivals) {
        boolean catches(Point reached, String peer) {
            return point == reached
                    && until.isAhead()
                    && (point == Point.APPEND_RECORD || peer.startsWith("n" + node + "~"))
                    && arrivals.incrementAndGet() % every == 0;
        }
    }

    private final List<Pause> pauses = new CopyOnWriteArrayList<>();

    Pauses() {
        for (Point point : Point.values()) {
            CodeInjectionForTesting.put(point.ratisName, (local, remote, arguments) -> arrive(point, local));
        }
    }

    /** Of the node's threads that reach the point, one in {@code every} is paused. */
    void add(Point point, int node, int every, int millis, Deadline until) {
        pauses.add(new Pause(point, node, every, millis, until, new AtomicInteger()));
    }

    void heal() {
        pauses.clear();
    }

    private boolean arrive(Point point, Object local) {
        for (Pause pause : pauses) {
            if (pause.catches(point, String.valueOf(local))) {
                Deadline.in(pause.millis()).awaitWhile(() -> pauses.contains(pause));
            }
        }
        return true;
    }

    @Override
    public void close() {
        heal();
        for (Point point : Point.values()) {
            CodeInjectionForTesting.remove(point.ratisName);
        }
    }
}
