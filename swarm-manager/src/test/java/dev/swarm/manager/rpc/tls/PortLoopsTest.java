package dev.swarm.manager.rpc.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PortLoopsTest {
  @Test
  void taskRunsAfterDataThatArrivedWhileTheLoopWasBusyHasBeenRead() throws Exception {
    EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (ServerSocketChannel server =
            ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        SocketChannel client = SocketChannel.open(server.getLocalAddress());
        SocketChannel accepted = server.accept()) {
      AtomicInteger reads = new AtomicInteger();
      NioSocketChannel connection = new NioSocketChannel(accepted);
      connection
          .pipeline()
          .addLast(
              new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext ctx, Object bytes) {
                  ReferenceCountUtil.release(bytes);
                  reads.incrementAndGet();
                }
              });
      EventLoop loop = group.next();
      var _ = loop.register(connection).sync();
      CompletableFuture<Integer> readsBeforeTask = new CompletableFuture<>();

      var _ =
          loop.submit(
                  () -> {
                    client.write(ByteBuffer.allocate(1));
                    while (accepted.socket().getInputStream().available() == 0) {
                      Thread.onSpinWait();
                    }
                    PortLoops.afterNextPoll(loop, () -> readsBeforeTask.complete(reads.get()));
                    return true;
                  })
              .sync();

      assertEquals(1, readsBeforeTask.get(1, TimeUnit.MINUTES));
    } finally {
      var _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
