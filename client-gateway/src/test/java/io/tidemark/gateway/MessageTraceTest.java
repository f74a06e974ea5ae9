package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MessageTraceTest {
    @RegisterExtension
    final OpenGateway gateway = new OpenGateway();

    private static String traced(String subject, String... headers) {
        String block = "NATS/1.0\r\nNats-Trace-Dest: told\r\n" + String.join("", headers) + "\r\n";
        return "HPUB " + subject + " " + block.length() + " " + (block.length() + 2) + "\r\n" + block + "hi\r\n";
    }

    @Test
    void aTraceListsTheMessagesReceivers() throws IOException {
        RawClient subscriber = gateway.client();
        subscriber.send("SUB a.* 1\r\nSUB a.b q 2\r\nSUB told 3\r\n");
        subscriber.barrier();
        RawClient publisher = gateway.client();

        publisher.send(traced("a.b"));
        publisher.barrier();

        assertThat(subscriber.barrier())
                .contains("HMSG a.b 1 ", "HMSG a.b 2 ", "MSG told 3 ")
                .contains("\"header\":{\"Nats-Trace-Dest\":[\"told\"]},\"msgsize\":")
                .containsPattern("\"type\":\"in\",\"ts\":\"[^\"]+\",\"kind\":0,\"cid\":\\d+.*\"subj\":\"a.b\"")
                .containsPattern("\"type\":\"eg\",.*\"sub\":\"a.\\*\"}")
                .containsPattern("\"type\":\"eg\",.*\"sub\":\"a.b\",\"queue\":\"q\"}");
    }

    @Test
    void aTraceOnlyMessageIsNotDelivered() throws IOException {
        RawClient subscriber = gateway.client();
        subscriber.send("SUB a.b 1\r\nSUB told 3\r\n");
        subscriber.barrier();
        RawClient publisher = gateway.client();

        publisher.send(traced("a.b", "Nats-Trace-Only: true\r\n"));
        publisher.barrier();

        assertThat(subscriber.barrier())
                .contains("MSG told 3 ", "\"sub\":\"a.b\"")
                .doesNotContain("MSG a.b 1 ");
    }

    @Test
    void tracingNeedsPublishPermissionForTheTraceDestination() throws IOException {
        SubjectPermissions all = new SubjectPermissions(List.of(), List.of());
        User limited = new User("u", "A", new SubjectPermissions(List.of("a.b"), List.of()), all, null);
        gateway.restart(AuthConfig.of(Map.of("u", new Login("", limited))).withNoAuthUser("u"));
        RawClient client = gateway.client();
        client.send("SUB > 1\r\n");
        client.barrier();

        client.send(traced("a.b"));

        assertThat(client.barrier()).isEqualTo("-ERR 'Permissions Violation for Publish to \"told\"'\r\n");
    }
}
