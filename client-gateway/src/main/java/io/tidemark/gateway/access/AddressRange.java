package io.tidemark.gateway.access;

import io.tidemark.storage.Bytes;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/** An IP address range in CIDR notation, such as {@code 10.0.0.0/8}. */
public record AddressRange(Bytes prefix, int bits) {
    private static final String BYTE = "(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])";

    /** Returns empty if the text isn't a valid CIDR range. */
    public static Optional<AddressRange> parse(String text) {
        int slash = text.indexOf('/');
        if (slash < 0 || !text.substring(slash + 1).matches("[0-9]{1,3}")) {
            return Optional.empty();
        }
        int bits = Integer.parseInt(text.substring(slash + 1));
        return address(text.substring(0, slash))
                .filter(prefix -> bits <= 8 * prefix.size())
                .map(prefix -> new AddressRange(prefix, bits));
    }

    /** Returns false if the text isn't an IP address. */
    public boolean contains(String text) {
        Optional<Bytes> address = address(text);
        if (address.isEmpty() || address.get().size() != prefix.size()) {
            return false;
        }
        for (int bit = 0; bit < bits; bit++) {
            int mask = 0x80 >> bit % 8;
            if (((prefix.at(bit / 8) ^ address.get().at(bit / 8)) & mask) != 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Checks the syntax first to avoid a DNS lookup: Java treats four numbers that aren't a valid address as a host
     * name.
     */
    private static Optional<Bytes> address(String text) {
        boolean isAddress =
                text.matches(BYTE + "(\\." + BYTE + "){3}") || text.matches("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");
        try {
            return isAddress
                    ? Optional.of(Bytes.wrap(InetAddress.getByName(text).getAddress()))
                    : Optional.empty();
        } catch (UnknownHostException malformed) {
            return Optional.empty();
        }
    }
}
