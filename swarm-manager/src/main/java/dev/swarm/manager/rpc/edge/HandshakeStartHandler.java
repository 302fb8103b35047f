package dev.swarm.manager.rpc.edge;

import dev.swarm.manager.rpc.tls.PortLoops;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Holds a connection's first bytes until the {@link HandshakeQueue} lets its TLS handshake start,
 * then removes itself. The connection stays readable meanwhile, so that no handshake is computed
 * for a client that has disconnected.
 */
final class HandshakeStartHandler extends ChannelInboundHandlerAdapter {
  /** Reading stops after this many reads, which is enough for a ClientHello. */
  static final int READS_MAX = 3;

  private final HandshakeQueue handshakes;
  private final Queue<Object> held = new ArrayDeque<>(READS_MAX);
  private HandshakeQueue.@Nullable Start start;

  HandshakeStartHandler(HandshakeQueue handshakes) {
    this.handshakes = handshakes;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object bytes) {
    held.add(bytes);
    if (held.size() >= READS_MAX) {
      ctx.channel().config().setAutoRead(false);
    }
    if (start == null) {
      // Established connections get a turn between two batches of handshakes.
      Executor loop = task -> PortLoops.afterNextPoll(ctx.executor(), task);
      start = new HandshakeQueue.Start(loop, () -> release(ctx));
      handshakes.add(start);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    // Not passed on, because the TLS handler would ask for more bytes.
  }

  private void release(ChannelHandlerContext ctx) {
    if (ctx.isRemoved() || !ctx.channel().isActive()) {
      return;
    }
    while (!held.isEmpty()) {
      ctx.fireChannelRead(held.remove());
    }
    ctx.channel().config().setAutoRead(true);
    ctx.fireChannelReadComplete();
    ctx.pipeline().remove(this);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (start != null) {
      handshakes.remove(start);
    }
    held.forEach(ReferenceCountUtil::release);
    held.clear();
  }
}
