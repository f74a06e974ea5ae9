package io.tidemark.raft.ratis.apply;

import io.tidemark.raft.Command;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.proto.EntryHeader;
import io.tidemark.raft.ratis.proto.Fragment;
import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * A log entry on the leader that proposed it, with its proposers' futures. Ratis keeps the object until the entry is
 * applied.
 */
public final class ProposedEntry<C extends Command, R> implements Message {
    /**
     * A proposed command, its encoding and the future for its reply.
     *
     * @param fragment null unless {@code bytes} is only a part of the encoding; a part gets an entry of its own
     */
    public record Proposal<C extends Command, R>(
            C command,
            Bytes bytes,
            CompletableFuture<R> reply,
            @Nullable Fragment fragment) {
        public Proposal(C command, Bytes bytes, CompletableFuture<R> reply) {
            this(command, bytes, reply, null);
        }

        /** What it takes of the group's budget. Large commands have a budget of their own. */
        public int budgetBytes() {
            return fragment == null ? bytes.size() : 0;
        }
    }

    private final List<Proposal<C, R>> proposals;
    private final BiConsumer<ProposedEntry<C, R>, @Nullable Throwable> ended;

    private final long commandBytes;
    private final byte[] bytes;
    private volatile boolean appended;
    private volatile boolean answered;

    /** @param ended called once with the entry's local outcome: the failure, or null if the entry was applied */
    public ProposedEntry(
            EntryHeader header,
            List<Proposal<C, R>> proposals,
            BiConsumer<ProposedEntry<C, R>, @Nullable Throwable> ended) {

        this.proposals = proposals;
        this.ended = ended;

        List<Bytes> encoded = new ArrayList<>(proposals.size());
        long size = 0;
        for (Proposal<C, R> proposal : proposals) {

            encoded.add(proposal.bytes());
            size += proposal.budgetBytes();
        }
        commandBytes = size;
        Fragment fragment = proposals.isEmpty() ? null : proposals.get(0).fragment();
        bytes = EntryCodec.encode(
                fragment == null
                        ? header
                        : header.toBuilder().setFragment(fragment).build(),
                encoded);
    }

    @Override
    public ByteString getContent() {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** The entry's bytes in the log; must not be modified. */
    byte[] bytes() {
        return bytes;
    }

    public long commandBytes() {
        return commandBytes;
    }

    /** From now on the entry may be committed, whatever failure is reported for it. */
    void appending() {
        appended = true;
    }

    public boolean mayBeCommitted() {
        return appended;
    }

    public boolean isAnswered() {
        return answered;
    }

    /** @param outcomes one per command; empty if the entry had already been applied */
    void answer(List<? extends Outcome<R, ?>> outcomes) {
        for (int i = 0; i < outcomes.size(); i++) {
            proposals.get(i).reply().complete(outcomes.get(i).reply());
        }
        answered = !outcomes.isEmpty();
    }

    public void fail(UnavailableException failure) {
        proposals.forEach(proposal -> proposal.reply().completeExceptionally(failure));
    }

    public void end(@Nullable Throwable failure) {
        ended.accept(this, failure);
    }
}
