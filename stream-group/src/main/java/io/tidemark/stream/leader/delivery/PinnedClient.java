package io.tidemark.stream.leader.delivery;

import io.tidemark.stream.command.StreamResponse.Pin;
import io.tidemark.stream.model.Durations;
import java.util.SplittableRandom;

/**
 * The one client that a consumer with the priority policy {@code pinned_client} serves. The client is pinned from its
 * first message until it stops pulling for longer than the timeout.
 */
public final class PinnedClient {
    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int ID_SIZE = 22;

    private Pin pin = Pin.NONE;
    private String group = "";
    private long expiresAtNanos = Long.MAX_VALUE;

    /** Whether no client is pinned. */
    public boolean isFree() {
        return pin.clientId().isEmpty();
    }

    public Pin pin() {
        return pin;
    }

    public String group() {
        return group;
    }

    boolean is(String id) {
        return !isFree() && pin.clientId().equals(id);
    }

    public void take(String newGroup, SplittableRandom random, long epochNanos) {
        StringBuilder id = new StringBuilder(ID_SIZE);
        while (id.length() < ID_SIZE) {
            id.append(DIGITS.charAt(random.nextInt(DIGITS.length())));
        }
        pin = new Pin(id.toString(), epochNanos);
        group = newGroup;
    }

    /** Restarts the timeout, because the pinned client has pulled. */
    public void used(long nowNanos, long timeoutNanos) {
        expiresAtNanos = nowNanos + Durations.bounded(timeoutNanos);
    }

    public void release() {
        pin = Pin.NONE;
        expiresAtNanos = Long.MAX_VALUE;
    }

    public long expiresAtNanos() {
        return expiresAtNanos;
    }
}
