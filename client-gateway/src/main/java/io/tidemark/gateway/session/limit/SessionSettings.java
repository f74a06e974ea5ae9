package io.tidemark.gateway.session.limit;

import io.tidemark.gateway.access.Authenticator;

/** What may change while the gateway runs; replaced as a whole. */
public record SessionSettings(SessionLimits limits, Authenticator authenticator) {}
