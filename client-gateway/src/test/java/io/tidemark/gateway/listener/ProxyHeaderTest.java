package io.tidemark.gateway.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProxyHeaderTest {
    private static String binary(String hex) {
        return "\r\n\r\n\0\r\nQUIT\n" + new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1);
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
    }

    @Test
    void theHeaderIsTakenOffHoweverItIsSplit() {
        Map<String, String> clients = Map.of(
                "PROXY TCP4 192.0.2.1 192.0.2.2 7 4222\r\n",
                "/192.0.2.1:7",
                "PROXY TCP6 2001:db8::1 ::1 7 4222\r\n",
                "/[2001:db8:0:0:0:0:0:1]:7",
                "PROXY UNKNOWN\r\n",
                "embedded",
                binary("2111000cc0000201c00002020007107e"),
                "/192.0.2.1:7",
                binary("21110010c0000201c00002020007107eea000101"),
                "/192.0.2.1:7",
                binary("20000000"),
                "embedded",
                "",
                "embedded");
        String rest = "PING\r\nPROXY TCP4 192.0.2.9 192.0.2.2 7 4222\r\n";
        clients.forEach((header, client) -> {
            String all = header + rest;
            for (int cut = 1; cut < all.length(); cut++) {
                EmbeddedChannel channel = new EmbeddedChannel(new ProxyHeader());
                channel.writeInbound(bytes(all.substring(0, cut)), bytes(all.substring(cut)));

                StringBuilder passed = new StringBuilder();
                channel.inboundMessages().forEach(read -> passed.append(((ByteBuf) read).toString(UTF_8)));
                assertThat(passed).hasToString(rest);
                assertThat(ProxyHeader.clientOf(channel)).hasToString(client);
                channel.finishAndReleaseAll();
            }
        });
    }

    @Test
    void aBadHeaderIsAnError() {
        for (String header : List.of(
                "PROXY TCP4 name 192.0.2.2 7 4222\r\n",
                "PROXY TCP4 192.0.2.1\r\n",
                "PROXY " + "x".repeat(200),
                binary("2112000cc0000201c00002020007107e"),
                binary("2111ffff" + "00".repeat(5000)))) {
            EmbeddedChannel channel = new EmbeddedChannel(new ProxyHeader());

            assertThatThrownBy(() -> channel.writeInbound(bytes(header))).isInstanceOf(DecoderException.class);
        }
    }
}
