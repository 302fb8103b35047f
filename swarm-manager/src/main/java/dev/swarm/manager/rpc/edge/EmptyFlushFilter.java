package dev.swarm.manager.rpc.edge;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Drops a flush if nothing was written since the previous one. gRPC flushes after every read, and
 * the TLS handler allocates a record buffer and calls the TLS engine even for an empty flush.
 */
final class EmptyFlushFilter extends ChannelOutboundHandlerAdapter {
  /** Initially true, because writes may precede this handler's installation. */
  private boolean written = true;

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    written = true;
    var _ = ctx.write(message, promise);
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    if (written) {
      written = false;
      ctx.flush();
    }
  }
}
