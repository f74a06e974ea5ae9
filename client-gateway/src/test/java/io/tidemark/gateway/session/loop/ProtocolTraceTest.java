package io.tidemark.gateway.session.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.storage.Bytes;
import org.junit.jupiter.api.Test;

class ProtocolTraceTest {
    @Test
    void noSecretIsShown() {
        String connect = "{\"user\":\"u\",\"pass\" : \"hush \\\" hush\",\"Auth_Token\":\"hush\",\"sig\":\"hush\","
                + "\"jwt\":\"hush\",\"nkey\":\"UABC\",\"name\":\"pass\"}";

        assertThat(ProtocolTrace.line(new ClientOp.Connect(Bytes.utf8(connect))))
                .startsWith("CONNECT {\"user\":\"u\",\"pass\" : \"[REDACTED]\"")
                .endsWith("\"nkey\":\"UABC\",\"name\":\"pass\"}")
                .doesNotContain("hush");
    }

    @Test
    void serverToServerOperationsAreShown() {
        assertThat(ProtocolTrace.line(new ClientOp.Interest("orders.*", "", 1))).isEqualTo("LS+ orders.*");
        assertThat(ProtocolTrace.line(new ClientOp.Interest("jobs", "workers", 3)))
                .isEqualTo("LS+ jobs workers 3");
        assertThat(ProtocolTrace.line(new ClientOp.Interest("jobs", "workers", 0)))
                .isEqualTo("LS- jobs workers");
        assertThat(ProtocolTrace.line(new ClientOp.Info(Bytes.utf8("{}")))).isEqualTo("INFO {}");
    }

    @Test
    void lineBreaksAndQuotesAreEscaped() {
        assertThat(ProtocolTrace.quoted("a\r\n[INF] \"b\"\u00e9")).isEqualTo("\"a\\r\\n[INF] \\\"b\\\"\\xe9\"");
    }
}
