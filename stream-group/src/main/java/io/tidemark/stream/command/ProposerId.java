package io.tidemark.stream.command;

/**
 * Identifies a sender of numbered frames: one event loop of one gateway, for one stream.
 *
 * @param gateway the gateway's incarnation, chosen randomly at startup
 * @param loop the event loop's number
 * @param counter distinguishes the loop's proposers; a new one is opened when the previous one is abandoned
 */
public record ProposerId(long gateway, int loop, long counter) implements Comparable<ProposerId> {
    @Override
    public int compareTo(ProposerId other) {
        int byGateway = Long.compareUnsigned(gateway, other.gateway);
        int byLoop = byGateway != 0 ? byGateway : Integer.compare(loop, other.loop);
        return byLoop != 0 ? byLoop : Long.compare(counter, other.counter);
    }
}
