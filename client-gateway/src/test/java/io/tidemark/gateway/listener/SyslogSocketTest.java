package io.tidemark.gateway.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyslogSocketTest {
    @Test
    void aUnixDatagramSocketGetsTheRecord(@TempDir Path directory) throws Exception {
        assumeTrue(Epoll.isAvailable());
        String path = directory.resolve("log").toString();
        SyslogSocket.Address address = new SyslogSocket.Address(SyslogSocket.Network.UNIX, path, 0);
        assertThatThrownBy(() -> SyslogSocket.open(address)).isInstanceOf(IOException.class);
        CompletableFuture<String> received = new CompletableFuture<>();
        EventLoopGroup loop = Sockets.loops(1, new DefaultThreadFactory("daemon", true));
        try {
            new Bootstrap()
                    .group(loop)
                    .channel(EpollDomainDatagramChannel.class)
                    .handler(new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                        @Override
                        protected void channelRead0(ChannelHandlerContext context, DomainDatagramPacket packet) {
                            received.complete(packet.content().toString(UTF_8));
                        }
                    })
                    .bind(new DomainSocketAddress(path))
                    .sync();

            try (SyslogSocket socket = SyslogSocket.open(address)) {
                socket.send("record".getBytes(UTF_8));
            }

            assertThat(received.get(30, TimeUnit.SECONDS)).isEqualTo("record");
        } finally {
            loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
        }
    }
}
