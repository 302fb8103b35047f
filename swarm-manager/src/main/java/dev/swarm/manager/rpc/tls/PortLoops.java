package dev.swarm.manager.rpc.tls;

import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The Netty event loops of the manager's port. They can signal when all data received so far has
 * been read.
 */
public final class PortLoops implements AutoCloseable {
  private static final int READERS_MAX = 8;
  private static final int CLOSE_SECONDS_MAX = 3;

  private final EventLoopGroup accepting =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final EventLoopGroup reading =
      new MultiThreadIoEventLoopGroup(
          Math.min(READERS_MAX, Runtime.getRuntime().availableProcessors()),
          NioIoHandler.newFactory());

  public void serve(NettyServerBuilder server) {
    server
        .bossEventLoopGroup(accepting)
        .workerEventLoopGroup(reading)
        .channelType(NioServerSocketChannel.class);
  }

  /** Completes when the data now in the sockets has been read and dispatched. Never fails. */
  public CompletionStage<Void> caughtUp() {
    List<CompletableFuture<?>> hops = new ArrayList<>();
    for (EventExecutor loop : accepting) {
      hops.add(hop(loop));
    }
    for (EventExecutor loop : reading) {
      hops.add(hop(loop));
    }
    return CompletableFuture.allOf(hops.toArray(CompletableFuture[]::new));
  }

  /**
   * Runs {@code task} on the loop after its next socket poll, or when the loop shuts down. Netty
   * keeps running ordinary tasks, including new ones, for up to 1 s between polls, but it collects
   * scheduled tasks only once per poll.
   *
   * @throws RejectedExecutionException if the loop has shut down
   */
  public static void afterNextPoll(EventExecutor loop, Runnable task) {
    loop.execute(() -> {
      var _ = loop.schedule(() -> {}, 0, TimeUnit.NANOSECONDS).addListener(future -> task.run());
    });
  }

  private static CompletableFuture<Void> hop(EventExecutor loop) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    try {
      afterNextPoll(loop, () -> done.complete(null));
    } catch (RejectedExecutionException closing) {
      done.complete(null);
    }
    return done;
  }

  /** Waits until the loops have stopped reading, for up to 3 s. */
  @Override
  public void close() {
    var _ = accepting.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    reading
        .shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
        .awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
  }
}
