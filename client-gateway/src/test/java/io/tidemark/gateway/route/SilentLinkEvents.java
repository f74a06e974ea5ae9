package io.tidemark.gateway.route;

import io.tidemark.meta.bootstrap.Announcement;

/** Ignores all link events, for tests that don't check them. */
final class SilentLinkEvents implements OutboundLink.Events {
    @Override
    public void hello(OutboundLink link, Announcement theirs) {}

    @Override
    public void refused(OutboundLink link, String reason) {}

    @Override
    public void declaredLost(String by, long generation) {}

    @Override
    public void slow(String account, String subject) {}

    @Override
    public void down(OutboundLink link, String cause, long unsentBytes) {}
}
