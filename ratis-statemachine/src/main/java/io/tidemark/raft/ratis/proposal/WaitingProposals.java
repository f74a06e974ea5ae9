package io.tidemark.raft.ratis.proposal;

import io.tidemark.raft.Command;
import io.tidemark.raft.ratis.apply.EntryCodec;
import io.tidemark.raft.ratis.apply.ProposedEntry.Proposal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * A group's commands that are waiting for an entry, in one queue per owner. The queues are served round-robin, so a
 * flood from one stream delays the group's other streams by only one command. Thread-safe.
 */
final class WaitingProposals<C extends Command, R> {
    private final Map<Integer, Line<C, R>> lines = new HashMap<>();

    /** The non-empty queues, in the order in which they are served. */
    private final Queue<Line<C, R>> turns = new ArrayDeque<>();

    private static final class Line<C extends Command, R> {
        private final Queue<Proposal<C, R>> proposals = new ArrayDeque<>();
        private long bytes;
    }

    synchronized void add(Proposal<C, R> proposal) {
        Line<C, R> line = lines.computeIfAbsent(proposal.command().owner(), owner -> new Line<>());
        if (line.proposals.isEmpty()) {
            turns.add(line);
        }
        line.proposals.add(proposal);
        line.bytes += proposal.bytes().size();
    }

    /** Adds the parts of one command, with no other command of the owner between them. */
    synchronized void addAll(List<Proposal<C, R>> parts) {
        parts.forEach(this::add);
    }

    synchronized boolean isEmpty() {
        return turns.isEmpty();
    }

    synchronized long bytesOf(int owner) {
        Line<C, R> line = lines.get(owner);
        return line == null ? 0 : line.bytes;
    }

    /** Takes as many commands as fit into an entry of the given size; the first is taken regardless of its size. */
    synchronized List<Proposal<C, R>> take(long entryBytes) {
        List<Proposal<C, R>> taken = new ArrayList<>();
        long size = 0;
        while (!turns.isEmpty()) {
            Proposal<C, R> first = turns.element().proposals.element();
            size += EntryCodec.sizeOf(first.bytes().size());
            if (!taken.isEmpty()
                    && (size > entryBytes
                            || first.fragment() != null
                            || taken.get(0).fragment() != null)) {
                break;
            }
            taken.add(next());
        }
        return taken;
    }

    private Proposal<C, R> next() {
        Line<C, R> line = turns.remove();
        Proposal<C, R> proposal = line.proposals.remove();
        line.bytes -= proposal.bytes().size();
        if (line.proposals.isEmpty()) {
            lines.remove(proposal.command().owner());
        } else {
            turns.add(line);
        }
        return proposal;
    }
}
