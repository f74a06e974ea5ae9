package io.tidemark.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.Main;
import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.process.NodeFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessControlTest {
    private static final String USERS = """
        accounts { AUTH { users: [{user: auth, password: pw}] }, A { users: [{user: a, password: pw}] } }
        authorization { auth_callout {
          issuer: ABJHLOVMPA4CI6R5KLNGOB4GSLNIY7IOUPAJC4YFNDLQVIOBYQGUWVLA, account: AUTH, auth_users: [auth] } }
        websocket { listen: "127.0.0.1:-1", no_tls: true, no_auth_user: a }
        """;

    @TempDir
    private Path directory;

    private NodeConfig read(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("node.conf"), text);
        return Main.read(CommandLine.parse("-c", file.toString()));
    }

    /** Otherwise every reload would query the auth service for all clients. */
    @Test
    void clientsAreReauthenticatedOnlyIfTheAuthSettingsChange() throws IOException {
        NodeConfig config = read(USERS);
        AccessControl access = new AccessControl(config, NodeFacts.of(config));
        Object before = access.authenticator(config);

        assertThat(access.authenticator(read(USERS + "max_payload: 1000"))).isSameAs(before);
        assertThat(access.authenticator(read(USERS.replace("user: a, password: pw", "user: a, password: p"))))
                .isNotSameAs(before);
    }
}
