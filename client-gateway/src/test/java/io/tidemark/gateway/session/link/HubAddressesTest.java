package io.tidemark.gateway.session.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.gateway.session.link.LeafRemote.Hub;
import io.tidemark.gateway.session.link.LeafRemote.Option;
import io.tidemark.gateway.wire.LeafCompression;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class HubAddressesTest {
    private static HubAddresses addresses(Option... options) {
        LeafRemote remote = new LeafRemote(
                List.of(new Hub("hub", 1, false, "u", "p", "")),
                "$G",
                LeafRemote.Login.NONE,
                null,
                List.of(),
                List.of(),
                EnumSet.of(Option.NO_RANDOMIZE, options),
                LeafCompression.OFF,
                null,
                LeafRemote.HANDSHAKE_TIMEOUT);
        return new HubAddresses(remote, host -> switch (host) {
            case "hub" -> new InetAddress[] {loopback(1), loopback(2)};
            case "127.0.0.3" -> new InetAddress[] {loopback(3)};
            default -> throw new UnknownHostException(host);
        });
    }

    private static InetAddress loopback(int last) throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
    }

    private static List<String> next(HubAddresses addresses, int count) throws UnknownHostException {
        List<String> tried = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            HubAddresses.Target target = addresses.next();
            tried.add(target.tlsName() + target.address());
        }
        return tried;
    }

    @Test
    void everyAddressOfANameIsTriedAndIgnoredServersAreNot() throws UnknownHostException {
        HubAddresses addresses = addresses(Option.IGNORE_DISCOVERED_SERVERS);
        addresses.discover(List.of("127.0.0.3:2"), false);

        assertThat(next(addresses, 3)).containsExactly("hub/127.0.0.1:1", "hub/127.0.0.2:1", "hub/127.0.0.1:1");
    }

    @Test
    void aDiscoveredAddressKeepsTlsAndIsVerifiedByTheConfiguredNameFirst() throws UnknownHostException {
        HubAddresses addresses = addresses();
        addresses.next();
        addresses.connected();
        addresses.discover(List.of("0.0.0.0:2", "hub:1", "hub:70000", "gone:2", "127.0.0.3:2"), true);

        assertThatThrownBy(addresses::next).hasMessage("gone");
        assertThat(next(addresses, 2)).containsExactly("hub/127.0.0.3:2", "127.0.0.3/127.0.0.3:2");
        assertThat(addresses.current()).isEqualTo(new Hub("127.0.0.3", 2, true, "u", "p", ""));
    }
}
