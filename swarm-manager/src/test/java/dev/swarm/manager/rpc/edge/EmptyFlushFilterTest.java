package dev.swarm.manager.rpc.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.junit.jupiter.api.Test;

class EmptyFlushFilterTest {
  private int flushes;

  @Test
  void onlyFlushesThatFollowAWriteArePassedOn() {
    EmbeddedChannel channel =
        new EmbeddedChannel(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void flush(ChannelHandlerContext ctx) {
                flushes++;
                ctx.flush();
              }
            });
    var _ = channel.write("before the filter");
    channel.pipeline().addLast(new EmptyFlushFilter());
    channel.flush().flush().flush();
    var _ = channel.write("after");
    channel.flush().flush();
    assertEquals(2, flushes);
    assertEquals(List.of("before the filter", "after"), List.copyOf(channel.outboundMessages()));
  }
}
