package io.tidemark.node.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.node.Main;
import io.tidemark.node.config.CommandLine;
import io.tidemark.node.process.PortsFile;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.PeerId;
import org.junit.jupiter.api.Test;

/** The address that a node advertises if none is configured. */
class NodeAddressesTest {
    private static final String OUTWARD = PortsFile.interfaces().get(0);

    private static String hostWith(String routes) {
        CommandLine line = CommandLine.parse("--cluster", "nats://0.0.0.0:6222", "--routes", routes);
        return NodeAddresses.of(Main.read(line), 6222).host();
    }

    @Test
    void aLoopbackRouteToItselfDoesNotHideTheInterfaceToOtherNodes() {
        assertThat(hostWith("nats://127.0.0.1:6222,nats://" + OUTWARD + ":6222"))
                .isEqualTo(OUTWARD);
    }

    @Test
    void nodesOnOneMachineUseLoopback() {
        assertThat(hostWith("nats://127.0.0.1:6222,nats://127.0.0.1:6223")).isEqualTo("127.0.0.1");
    }

    @Test
    void anAdvertisedClientAddressIsKeptWhenTheRouteHostIsCorrected() {
        Announcement said = new Announcement(
                new PeerId("a", "1"),
                "",
                Announcement.Standing.MEMBER,
                "",
                "",
                "",
                "guess:6222",
                "",
                FeatureLevels.BUILD.upTo(0),
                false);

        assertThat(said.from("", "public:4222").at("seen").clientAddress()).isEqualTo("public:4222");
        assertThat(said.from("", "guess:4222").at("seen").clientAddress()).isEqualTo("seen:4222");
    }
}
