package io.tidemark.gateway.session.limit;

import io.tidemark.gateway.access.Authenticator;

/** The session settings that can be reloaded while the gateway runs; replaced as a whole. */
public record SessionSettings(SessionLimits limits, Authenticator authenticator, DefaultDomains defaultDomains) {
    public SessionSettings(SessionLimits limits, Authenticator authenticator) {
        this(limits, authenticator, DefaultDomains.NONE);
    }
}
