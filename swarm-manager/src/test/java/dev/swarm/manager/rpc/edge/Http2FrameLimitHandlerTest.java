package dev.swarm.manager.rpc.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.host.SystemClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.junit.jupiter.api.Test;

class Http2FrameLimitHandlerTest {
  private final ByteBuf early = Unpooled.buffer().writeByte('P');
  private final ByteBuf late = Unpooled.buffer().writeByte('R');

  @Test
  void dataThatIsDecryptedAfterTheCloseIsDropped() {
    var tls =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelInactive(ChannelHandlerContext ctx) {
            ctx.fireChannelRead(late);
          }
        };
    var channel =
        new EmbeddedChannel(
            tls,
            new Http2FrameLimitHandler(
                PeerKind.UNAUTHENTICATED,
                "192.0.2.1",
                new SystemClock(),
                new RemoteLog(),
                http2 -> {}));

    channel.writeInbound(early);
    channel.close().syncUninterruptibly();

    assertEquals(List.of(early), List.copyOf(channel.inboundMessages()));
    assertEquals(0, late.refCnt());
  }
}
