package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.subject.AccountImports;
import io.tidemark.gateway.subject.AccountImports.ImportRoute;
import io.tidemark.gateway.subject.SubjectMappings;
import io.tidemark.gateway.subject.SubjectMappings.Destination;
import io.tidemark.gateway.subject.SubjectMappings.Mapping;
import io.tidemark.gateway.subject.SubjectOutbox;
import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.gateway.subject.interest.SubjectImport.Answers;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests imports and exports between two accounts. */
class ImportsTest {
    private static final Answers ONE = new Answers(false, Duration.ofMinutes(1));

    @RegisterExtension
    final OpenGateway gateway = new OpenGateway();

    private RawClient a;
    private RawClient b;

    @BeforeEach
    void start() throws IOException {
        gateway.restart(
                AuthConfig.of(Map.of("a", new Login("", User.of("a", "A")), "b", new Login("", User.of("b", "B")))));
        a = client("a");
        b = client("b");
    }

    private RawClient client(String user) throws IOException {
        RawClient client = gateway.stranger();
        client.send(
                "CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true,\"user\":\"" + user + "\"}\r\n");
        client.barrier();
        return client;
    }

    private void ways(ImportRoute... ways) {
        gateway.get().router().imports(new AccountImports(List.of(ways), Map.of()));
    }

    @Test
    void aStreamImportDeliversToTheImportingAccount() throws IOException {
        ways(new ImportRoute(
                "A", "orders.*", new SubjectImport("B", SubjectImport.mapper("orders.*", "from.a.*"), null)));
        b.send("SUB > 1\r\n");
        b.barrier();

        a.send("PUB orders.7 2\r\nhi\r\nPUB other 2\r\nno\r\n");
        a.barrier();
        b.send("PUB orders.8 2\r\nme\r\n");

        assertThat(b.barrier()).isEqualTo("MSG from.a.7 1 2\r\nhi\r\nMSG orders.8 1 2\r\nme\r\n");
    }

    @Test
    void onlyTheExportingAccountMayRespondAndOnlyInTime() throws IOException {
        ways(
                new ImportRoute("B", "ask", new SubjectImport("A", SubjectImport.mapper("ask", "ask"), ONE)),
                new ImportRoute(
                        "B",
                        "hurry",
                        new SubjectImport(
                                "A", SubjectImport.mapper("hurry", "hurry"), new Answers(false, Duration.ZERO))),
                new ImportRoute("A", "other", new SubjectImport("B", SubjectImport.mapper("other", "other"), ONE)));
        a.send("SUB * 1\r\n");
        a.barrier();
        b.send("SUB inbox 1\r\nPUB ask inbox 0\r\n\r\nPUB hurry inbox 0\r\n\r\n");
        b.barrier();
        List<String> replies = a.barrier()
                .lines()
                .filter(line -> line.startsWith("HMSG"))
                .map(line -> line.split(" ", -1)[3])
                .toList();

        b.send("PUB " + replies.get(0) + " 5\r\nthird\r\n");
        assertThat(b.barrier()).isEmpty();
        a.send("PUB " + replies.get(1) + " 4\r\nlate\r\nPUB " + replies.get(0) + " 5\r\nright\r\n");
        a.barrier();

        assertThat(b.barrier()).isEqualTo("MSG inbox 1 5\r\nright\r\n");
    }

    @Test
    void aServiceImportCarriesTheRequestAndItsResponse() throws IOException {
        ways(new ImportRoute("B", "ask.*", new SubjectImport("A", SubjectImport.mapper("ask.*", "time.*"), ONE)));
        a.send("SUB time.* workers 1\r\n");
        a.barrier();
        b.send("SUB in.* 1\r\nPUB ask.now in.1 2\r\nhi\r\n");

        String request = a.line();
        assertThat(request).startsWith("HMSG time.now 1 _R_.");
        assertThat(a.lines(4)).isEqualTo("NATS/1.0\r\nNats-Request-Info: {\"acc\":\"B\"}\r\n\r\nhi\r\n");
        String reply = request.split(" ")[3];
        a.send("PUB " + reply + " 3\r\n12h\r\nPUB " + reply + " 3\r\n13h\r\n");
        a.barrier();

        assertThat(b.barrier()).isEqualTo("MSG in.1 1 3\r\n12h\r\n");
    }

    @Test
    void anImportedServiceWithoutSubscribersGivesNoResponders() throws IOException {
        ways(new ImportRoute("B", "ask", new SubjectImport("A", SubjectImport.mapper("ask", "time"), ONE)));

        b.send("SUB in.* 1\r\nPUB ask in.1 2\r\nhi\r\n");

        assertThat(b.lines(5)).contains("NATS/1.0 503\r\nNats-Subject: ask\r\n");
    }

    @Test
    void aRemovedImportStopsDelivering() throws IOException {
        ways(new ImportRoute("A", "x", new SubjectImport("B", SubjectImport.mapper("x", "x"), null)));
        b.send("SUB x 1\r\n");
        b.barrier();

        ways();
        a.send("PUB x 0\r\n\r\n");
        a.barrier();

        assertThat(b.barrier()).isEmpty();
    }

    /** Each operator-signed account supplies its own imports, and a reload supplies those of the configuration. */
    @Test
    void importsOfOneOwnerStayWhenAnothersChange() throws IOException {
        SubjectMappings mappings =
                new SubjectMappings(List.of(new Mapping("old", List.of(Destination.of("old", "x", 100)))));
        AccountImports ofA = new AccountImports(
                List.of(new ImportRoute("A", "x", new SubjectImport("B", SubjectImport.mapper("x", "x"), null))),
                Map.of("A", mappings));
        gateway.get().router().imports("A", ofA);
        b.send("SUB x 1\r\n");
        b.barrier();

        ways();
        gateway.get().router().imports("C", AccountImports.NONE);
        a.send("PUB old 0\r\n\r\n");
        a.barrier();

        assertThat(b.barrier()).isEqualTo("MSG x 1 0\r\n\r\n");
    }

    @Test
    void subjectsAreMappedByWeight() throws IOException {
        SubjectMappings mappings = new SubjectMappings(List.of(
                new Mapping("v.*", List.of(Destination.of("v.*", "new.*", 20), Destination.of("v.*", "old.*", 30)))));
        gateway.get().router().imports(new AccountImports(List.of(), Map.of("A", mappings)));
        a.send("SUB new.* 1\r\nSUB old.* 2\r\nSUB v.* 3\r\n" + "PUB v.x 0\r\n\r\n".repeat(2000));

        String received = a.barrier();

        assertThat(count(received, "MSG new.x 1 ")).isBetween(300, 500);
        assertThat(count(received, "MSG old.x 2 ")).isBetween(480, 720);
        assertThat(count(received, "MSG v.x 3 ")).isBetween(880, 1120);
    }

    private static int count(String text, String part) {
        return text.split(part, -1).length - 1;
    }

    @Test
    void aClientCannotClaimAnotherAccount() throws IOException {
        ways(new ImportRoute("B", "ask", new SubjectImport("A", SubjectImport.mapper("ask", "ask"), ONE)));
        a.send("SUB ask 1\r\n");
        a.barrier();
        String headers = "NATS/1.0\r\nNats-Request-Info: {\"acc\":\"C\"}\r\n\r\n";

        b.send("HPUB ask " + headers.length() + " " + headers.length() + "\r\n" + headers + "\r\n");
        b.barrier();

        assertThat(a.barrier()).contains("{\"acc\":\"B\"}").doesNotContain("\"C\"");
    }

    private boolean consumerDelivers(String to) {
        return gateway.get().outbox().deliver("A", to, null, "stored", "$JS.ACK.1", Bytes.EMPTY, Bytes.EMPTY);
    }

    @Test
    void aPullThroughAnImportGetsMessagesAsTheyAreStored() throws IOException {
        gateway.get()
                .router()
                .addService(
                        "$JS.API.>",
                        request -> request.requester().account().equals("A")
                                ? consumerDelivers(request.reply())
                                : gateway.answer(request, Bytes.utf8("not enabled")));
        ways(new ImportRoute(
                "B", "$JS.API.>", new SubjectImport("A", SubjectImport.mapper("$JS.API.>", "$JS.API.>"), ONE)));

        b.send("SUB in 1\r\nPUB $JS.API.CONSUMER.MSG.NEXT.S.C in 0\r\n\r\n");

        assertThat(b.barrier()).isEqualTo("MSG stored 1 $JS.ACK.1 0\r\n\r\n");
    }

    @Test
    void aPushConsumerNoticesAndReachesASubscriberOfAnotherAccount() throws Exception {
        AtomicBoolean listens = new AtomicBoolean();
        SubjectOutbox outbox = gateway.get().outbox();
        AutoCloseable watch = outbox.watch("A", "push", () -> listens.set(outbox.hasInterest("A", "push", null)));
        ways(new ImportRoute("A", "push", new SubjectImport("B", SubjectImport.mapper("push", "from.a"), null)));
        assertThat(listens).isFalse();

        b.send("SUB from.a 1\r\n");
        b.barrier();
        watch.close();

        assertThat(listens).isTrue();
        assertThat(consumerDelivers("push")).isTrue();
        assertThat(b.barrier()).isEqualTo("MSG stored 1 $JS.ACK.1 0\r\n\r\n");
    }
}
