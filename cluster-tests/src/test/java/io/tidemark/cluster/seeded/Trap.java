package io.tidemark.cluster.seeded;

/**
 * Holds a connection's requests when a frame of a certain type arrives.
 *
 * @param skip how many such frames pass first
 * @param repeats whether each later such frame is caught, too
 * @param passesFrame whether the hold begins after the frame instead of before it
 * @param ends whether the connection closes after the hold, so that the held frames are lost
 */
record Trap(Frame.Type type, int skip, boolean repeats, boolean passesFrame, int holdMillis, boolean ends) {
    @Override
    public String toString() {
        return "%s %s frame %d%s: hold %d ms, then %s"
                .formatted(
                        passesFrame ? "after" : "before",
                        type,
                        skip + 1,
                        repeats ? " and each later one" : "",
                        holdMillis,
                        ends ? "end" : "release");
    }
}
