package org.apache.ratis.server.impl;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.value;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.AlreadyExistsException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.JvmPauseMonitor;

/** Makes a started Ratis server run {@link PatchedDivision}s. Any thread. */
public final class PatchedServer {
    private final RaftServerProxy server;
    private final Map<RaftGroupId, CompletableFuture<RaftServerImpl>> divisions;
    private final LongSupplier electionMillis;

    /** @param electionMillis this node's measured estimate of an election's duration */
    @SuppressWarnings("unchecked") // Matches the field's declared type in Ratis.
    public PatchedServer(RaftServer started, LongSupplier electionMillis) {
        this.electionMillis = electionMillis;
        server = (RaftServerProxy) started;
        divisions = (Map<RaftGroupId, CompletableFuture<RaftServerImpl>>) value(
                field(RaftServerProxy.ImplMap.class, "map"), value(field(RaftServerProxy.class, "impls"), server));
        // After a JVM pause the monitor would depose even a group's only voter, or close the server.
        ((JvmPauseMonitor) value(field(RaftServerProxy.class, "pauseMonitor"), server)).stop();
    }

    /** Opens a patched division instead of the one that the server would create. */
    public void open(RaftGroup group, StateMachine machine) throws IOException {
        RaftGroupId id = group.getGroupId();
        CompletableFuture<RaftServerImpl> opened = new CompletableFuture<>();
        if (divisions.putIfAbsent(id, opened) != null) {
            throw new AlreadyExistsException("group " + id + " is open already");
        }
        try {
            server.addRaftPeers(group.getPeers());
            PatchedDivision division = new PatchedDivision(group, machine, server, electionMillis);
            opened.complete(division);
            division.start();
            if (server.getLifeCycleState().isClosingOrClosed()) {
                division.close();
                throw new AlreadyClosedException("the server is closed");
            }
        } catch (IOException | RuntimeException | Error e) {
            divisions.remove(id, opened);
            opened.completeExceptionally(e);
            throw e;
        }
    }
}
