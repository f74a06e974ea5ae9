package io.tidemark.gateway.publish;

import io.tidemark.gateway.publish.StreamAppender.Appended;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Turns the outcome of one frame into a publish ack or an error for each of its messages. */
final class AppendAnswer implements FrameAnswer {
    final FrameChains chains = new FrameChains();

    private final StreamTarget stream;
    private final RouteCache account;
    private final PubAcks acks;
    private final AppendBatcher batcher;
    /** The reply subject of each message; empty if no ack is wanted. */
    private final List<String> replies = new ArrayList<>();

    private final List<MessageBlock> block = new ArrayList<>(1);
    private int attempt;
    private boolean isLarge;
    private boolean mayBeApplied;

    AppendAnswer(StreamTarget stream, RouteCache account, PubAcks acks, AppendBatcher batcher) {
        this.stream = stream;
        this.account = account;
        this.acks = acks;
        this.batcher = batcher;
    }

    /** Registers the next message. {@code routedBefore} is the number of times it has been routed before. */
    void expect(String reply, int routedBefore) {
        attempt = Math.max(attempt, routedBefore);
        FrameChains.Chain chain = FastBatches.isOne(reply) ? acks.fastBatches().chain(stream, reply) : null;
        if (chain != null) {
            chains.add(replies.size(), chain);
        }
        replies.add(stream.noAck() ? "" : reply);
    }

    /** Notes that the frame carries one large message and no other. */
    void markLarge() {
        isLarge = true;
    }

    boolean isLarge() {
        return isLarge;
    }

    void sealed(MessageBlock messages) {
        block.add(messages);
    }

    @Override
    public void applied(FrameOutcome outcome) {
        if (outcome instanceof FrameOutcome.Appended appended) {
            appended(appended);
        } else if (outcome instanceof FrameOutcome.Declined declined
                && declined.reason().error() == JetStreamApiError.STREAM_NOT_FOUND) {
            notFound(declined.reason().equals(StreamCommand.CloseIfUnused.CLOSED));
        } else if (outcome instanceof FrameOutcome.Declined declined) {
            refuseAll(declined.reason());
        } else {
            throw new IllegalStateException("frame of messages answered with " + outcome);
        }
    }

    private void appended(FrameOutcome.Appended appended) {
        Iterator<MessageOutcome> exceptions = appended.exceptions().iterator();
        MessageOutcome exception = exceptions.hasNext() ? exceptions.next() : null;
        long sequence = appended.firstSequence();
        List<MessageOutcome> strays = new ArrayList<>();
        for (int i = 0; i < replies.size(); i++) {
            if (exception == null || exception.index() != i) {
                stored(replies.get(i), sequence++);
                continue;
            }
            boolean breaksChain = exception.isRefusal() && chains.breakAt(i);
            if (exception instanceof MessageOutcome.NotMine && breaksChain) {
                acks.rejected(account, replies.get(i), stream, JetStreamApiError.STREAM_NOT_FOUND.rejected());
            } else if (exception instanceof MessageOutcome.NotMine) {
                strays.add(exception);
            } else if (exception instanceof MessageOutcome.Counted counted) {
                counted(replies.get(i), sequence++, counted.value());
            } else if (exception instanceof MessageOutcome.Committed committed) {
                committed(replies.get(i), committed);
                sequence = committed.lastSequence() + 1;
            } else {
                exceptional(replies.get(i), exception);
            }
            exception = exceptions.hasNext() ? exceptions.next() : null;
        }
        strays.forEach(stray -> routeAgain(stray.index()));
    }

    private void stored(String reply, long sequence) {
        if (!reply.isEmpty()) {
            acks.stored(account, reply, stream, sequence);
        }
    }

    private void counted(String reply, long sequence, String value) {
        if (FastBatches.isOne(reply)) {
            stored(reply, sequence);
        } else if (!reply.isEmpty()) {
            acks.counted(account, reply, stream.name(), sequence, value);
        }
    }

    private void committed(String reply, MessageOutcome.Committed committed) {
        if (!reply.isEmpty()) {
            acks.committed(
                    account, reply, stream.name(), committed.lastSequence(), committed.batchId(), committed.count());
        }
    }

    private void exceptional(String reply, MessageOutcome exception) {
        if (reply.isEmpty()) {
            return;
        }
        if (exception instanceof MessageOutcome.Staged) {
            acks.staged(account, reply);
            return;
        }
        if (exception instanceof MessageOutcome.Duplicate duplicate) {
            acks.duplicate(account, reply, stream, duplicate.sequence());
        } else if (exception instanceof MessageOutcome.NotStored notStored) {
            acks.rejected(account, reply, stream, notStored.reason());
        }
    }

    private void routeAgain(int index) {
        batcher.routeAgain(account, again(block.get(0).walkTo(index)));
    }

    private Appended again(MessageBlock.Walk walk) {
        return new Appended(walk.subject(), replies.get(walk.index()), walk.headers(), walk.payload(), attempt + 1);
    }

    /** The stream is closed or deleted. If it came from a template, the messages go to the next stream of their subject. */
    private void notFound(boolean isClosed) {
        if (!stream.isFromTemplate() || replies.stream().anyMatch(FastBatches::isOne)) {
            refuseAll(JetStreamApiError.STREAM_NOT_FOUND.rejected());
            return;
        }
        if (mayBeApplied && !isClosed) {
            // A closed stream still knows the frames that it has stored. A deleted one may have stored and delivered
            // these.
            unknown();
            return;
        }
        MessageBlock.Walk walk = block.get(0).walk();
        while (walk.next()) {
            batcher.takeBack(stream, isClosed, account, again(walk));
        }
    }

    void refuseAll(Rejected reason) {
        for (int i = 0; i < replies.size(); i++) {
            chains.breakAt(i);
            String reply = replies.get(i);
            if (!reply.isEmpty()) {
                acks.rejected(account, reply, stream, reason);
            }
        }
    }

    /** Sends no ack for an unknown outcome, and abandons the batches that the messages belong to. */
    @Override
    public void unknown() {
        for (int i = 0; i < replies.size(); i++) {
            chains.breakAt(i);
            if (FastBatches.isOne(replies.get(i))) {
                acks.fastBatches().abandon(stream, replies.get(i));
            }
        }
    }

    @Override
    public void streamGone() {
        notFound(false);
    }

    @Override
    public void mayBeApplied() {
        mayBeApplied = true;
    }
}
