package io.tidemark.gateway.listener;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the Origin header of a WebSocket handshake. */
final class OriginRule {
    private final boolean sameOrigin;
    private final List<Place> allowed;

    /** Throws {@link IllegalArgumentException} if an allowed origin is malformed. */
    OriginRule(boolean sameOrigin, List<String> allowed) {
        this.sameOrigin = sameOrigin;
        this.allowed = allowed.stream().map(Place::of).toList();
    }

    /**
     * True if the origin may connect.
     *
     * @param origin empty for a client that isn't a browser
     * @param host the request's Host header
     * @param encrypted whether the request came over TLS
     */
    boolean permits(String origin, String host, boolean encrypted) {
        if (origin.isEmpty() || !sameOrigin && allowed.isEmpty()) {
            return true;
        }
        try {
            Place page = Place.of(origin);
            Place here = sameOrigin ? Place.of((encrypted ? "https://" : "http://") + host) : page;
            return page.host().equals(here.host())
                    && page.port() == here.port()
                    && (allowed.isEmpty() || allowed.contains(page));
        } catch (IllegalArgumentException none) {
            return false;
        }
    }

    private record Place(String scheme, String host, int port) {
        /** {@code URI} can't parse host names with an underscore, which containers often have. */
        private static final Pattern FORM =
                Pattern.compile("([a-z][a-z0-9+.-]*)://(\\[[0-9a-f:.]+]|[\\w.-]+)(?::(\\d{1,5}))?(?:[/?#].*)?");

        static Place of(String text) {
            Matcher parts = FORM.matcher(text.toLowerCase(Locale.ROOT));
            if (!parts.matches()) {
                throw new IllegalArgumentException("not an origin: " + text);
            }
            int usual = parts.group(1).equals("https") ? 443 : 80;
            return new Place(
                    parts.group(1), parts.group(2), parts.group(3) == null ? usual : Integer.parseInt(parts.group(3)));
        }
    }
}
