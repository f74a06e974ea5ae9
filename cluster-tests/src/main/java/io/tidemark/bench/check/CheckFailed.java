package io.tidemark.bench.check;

/** Thrown if a server's response is wrong; the run then has no result. */
public final class CheckFailed extends RuntimeException {
    public CheckFailed(String what) {
        super(what);
    }
}
