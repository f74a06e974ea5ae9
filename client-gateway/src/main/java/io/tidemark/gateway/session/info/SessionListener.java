package io.tidemark.gateway.session.info;

/** Receives connection events, from which system events are made. Called on event loops; must not block. */
public interface SessionListener {
    /** Ignores all events. */
    SessionListener NONE = new SessionListener() {
        @Override
        public void connected(SessionInfo session) {}

        @Override
        public void disconnected(SessionInfo session) {}

        @Override
        public void authenticationFailed(SessionInfo session) {}
    };

    /** Called when a client has authenticated. */
    void connected(SessionInfo session);

    void disconnected(SessionInfo session);

    void authenticationFailed(SessionInfo session);
}
