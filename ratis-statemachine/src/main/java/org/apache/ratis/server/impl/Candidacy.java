package org.apache.ratis.server.impl;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.value;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.impl.LeaderElection.ServerInterface;
import org.jspecify.annotations.Nullable;

/**
 * A proxy between Ratis' leader election and its division that fixes two defects of Ratis 3.3.0. First, the election
 * locks the wrong object, so it may raise the term while the member is voting, or make the member the leader of a later
 * term than it has won. Second, a failed election leaves the candidate without a timer.
 */
final class Candidacy implements InvocationHandler {
    private static final Field ELECTION = field(RoleInfo.class, "leaderElection");
    private static final Set<String> CHANGES = Set.of("initElection", "changeToLeader", "rejected");

    private final RaftServerImpl division;
    private final ServerInterface ratis;
    private final AtomicReference<LeaderElection> current;

    /** Null while the election is being constructed. Guarded by the division's monitor. */
    private @Nullable LeaderElection election;

    @SuppressWarnings("unchecked") // Matches the field's declared type in Ratis.
    private Candidacy(RaftServerImpl division) {
        this.division = division;
        ratis = ServerInterface.get(division);
        current = (AtomicReference<LeaderElection>) value(ELECTION, division.getRole());
    }

    /** The caller holds the division's monitor, and has made the member a candidate. */
    static void start(RaftServerImpl division, boolean isForced) {
        Candidacy candidacy = new Candidacy(division);
        Class<?>[] type = {ServerInterface.class};
        try {
            LeaderElection election = LeaderElection.newInstance(
                    (ServerInterface) Proxy.newProxyInstance(type[0].getClassLoader(), type, candidacy), isForced);
            candidacy.election = election;
            candidacy.current.set(election);
            election.start();
        } catch (RuntimeException | Error e) {
            candidacy.ended();
            throw e;
        }
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("onNewLeaderElectionCompletion")) {
            ended();
        } else if (CHANGES.contains(method.getName())) {
            synchronized (division) {
                if (!isCurrent()) {
                    throw new IOException("the election is over");
                }
                return call(method, arguments);
            }
        }
        return call(method, arguments);
    }

    private @Nullable Object call(Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(ratis, arguments);
        } catch (InvocationTargetException e) {
            if (method.getName().equals("changeToLeader")) { // A half-initialised leader must be reopened.
                division.getStateMachine().event().notifyLogFailed(e.getCause(), null);
            }
            throw e.getCause();
        }
    }

    private boolean isCurrent() {
        return current.get() == election && division.getInfo().isCandidate() && ratis.isAlive();
    }

    /** A member that is still a candidate becomes a follower, so that it campaigns again after its timeout. */
    private void ended() {
        synchronized (division) {
            try {
                if (isCurrent()) {
                    division.changeToFollowerAndPersistMetadata(ratis.getCurrentTerm(), false, "a failed election");
                }
            } catch (IOException e) {
                division.getStateMachine().event().notifyLogFailed(e, null);
            }
        }
    }
}
