package dev.swarm.worker.lifecycle.library;

import dev.swarm.host.grpc.GrpcProviders;
import dev.swarm.host.tls.BorrowedThread;
import io.grpc.ServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.BlockingClientCall;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.reflect.InvocationTargetException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Makes the calls that cross a library's modules, without any traffic. Incompatible versions throw
 * a {@link LinkageError}, possibly as soon as this class is loaded.
 */
final class LibraryTrials {
  private LibraryTrials() {}

  static void netty() {
    try (var _ = new BorrowedThread()) {
      UnpooledByteBufAllocator.DEFAULT.heapBuffer(1).release();
      close(eventLoop());
    }
  }

  /** The servers are never started, and the channel would connect only at its first call. */
  static void grpc() {
    var _ = BlockingClientCall.class.getName(); // the newest API that Swarm uses, from gRPC 1.70
    GrpcProviders.registerMissing();
    EventLoopGroup loop = eventLoop();
    try {
      NettyServerBuilder.forPort(0)
          .bossEventLoopGroup(loop)
          .workerEventLoopGroup(loop)
          .channelType(NioServerSocketChannel.class)
          .build()
          .shutdownNow();
      NettyChannelBuilder.forAddress("localhost", 1)
          .usePlaintext()
          .eventLoopGroup(loop)
          .channelType(NioSocketChannel.class)
          .build()
          .shutdownNow();
    } finally {
      close(loop);
    }
    inProcessServer().ifPresent(server -> server.build().shutdownNow());
  }

  /** Only managers depend on grpc-inprocess. */
  private static Optional<ServerBuilder<?>> inProcessServer() {
    try {
      Class<?> type = Class.forName("io.grpc.inprocess.InProcessServerBuilder");
      return Optional.of(
          (ServerBuilder<?>) type.getMethod("forName", String.class).invoke(null, "unused"));
    } catch (InvocationTargetException e) {
      throw new LinkageError("cannot use grpc-inprocess", e);
    } catch (ReflectiveOperationException e) {
      return Optional.empty();
    }
  }

  private static EventLoopGroup eventLoop() {
    return new MultiThreadIoEventLoopGroup(
        1, new DefaultThreadFactory("swarm-library-check", true), NioIoHandler.newFactory());
  }

  private static void close(EventLoopGroup loop) {
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }
}
