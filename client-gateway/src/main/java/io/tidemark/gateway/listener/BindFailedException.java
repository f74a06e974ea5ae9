package io.tidemark.gateway.listener;

/** The server can't listen there: the address is taken, or isn't this machine's. */
public final class BindFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String address;

    /** {@code cause} is what the system said. */
    public BindFailedException(ListenerConfig listener, Throwable cause) {
        super(cause);
        address = listener.host() + ":" + listener.port();
    }

    /** The door's host:port. */
    public String address() {
        return address;
    }
}
