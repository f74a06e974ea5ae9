package io.tidemark.gateway.listener;

/** A listener can't be bound: the address is in use or doesn't belong to this machine. */
public final class BindFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String address;

    /** {@code cause} is the operating system's error. */
    public BindFailedException(ListenerConfig listener, Throwable cause) {
        super(cause);
        address = listener.host() + ":" + listener.port();
    }

    /** The listener's host:port. */
    public String address() {
        return address;
    }
}
