package io.tidemark.gateway.listener;

/**
 * The optional parts of a listener's protocol.
 *
 * @param proxyHeader whether a connection may begin with a PROXY header
 * @param headers whether messages may have headers
 */
public record ClientProtocol(boolean proxyHeader, boolean headers) {
    public static final ClientProtocol DEFAULT = new ClientProtocol(false, true);
}
