package dev.swarm.manager.rpc.edge;

import dev.swarm.core.api.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.ReferenceCountUtil;
import java.util.function.Consumer;
import org.slf4j.MDC;

/**
 * Closes a connection that sends too many HTTP/2 frames or opens too many concurrent calls. The
 * limits differ for managers, workers and unauthenticated clients.
 */
final class Http2FrameLimitHandler extends ChannelInboundHandlerAdapter {
  private final PeerKind kind;
  private final String address;
  private final Http2FrameCounter meter;
  private final Clock clock;
  private final RemoteLog log;
  private final Consumer<Http2ConnectionHandler> onHttp2;
  private boolean counting;
  private boolean ended;

  /** Calls {@code onHttp2} once, when the gRPC server has installed its HTTP/2 handler. */
  Http2FrameLimitHandler(
      PeerKind kind,
      String address,
      Clock clock,
      RemoteLog log,
      Consumer<Http2ConnectionHandler> onHttp2) {
    this.onHttp2 = onHttp2;
    this.kind = kind;
    this.address = address;
    this.clock = clock;
    this.log = log;
    meter = new Http2FrameCounter(kind.allowance, clock.nanoTime());
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    // TLS still decrypts the buffered records of a closed connection. They must start no call.
    ended |= !ctx.channel().isOpen();
    if (message instanceof ByteBuf bytes && !ended) {
      countCalls(ctx);
      meter.read(bytes, clock.nanoTime()).ifPresent(what -> end(ctx, "sent too many " + what));
    }
    if (ended) {
      ReferenceCountUtil.release(message);
      return;
    }
    // Later handlers log protocol errors, which should name the client's address.
    try (var _ = MDC.putCloseable(RemoteLog.REMOTE, address)) {
      ctx.fireChannelRead(message);
    }
  }

  private void countCalls(ChannelHandlerContext ctx) {
    if (counting) {
      return;
    }
    Http2ConnectionHandler http2 = ctx.pipeline().get(Http2ConnectionHandler.class);
    if (http2 == null) {
      return;
    }
    counting = true;
    onHttp2.accept(http2);
    Http2Connection open = http2.connection();
    open.addListener(
        new Http2ConnectionAdapter() {
          @Override
          public void onStreamActive(Http2Stream stream) {
            if (open.remote().numActiveStreams() > kind.allowance.concurrentCalls()) {
              end(ctx, "opened too many concurrent gRPC calls");
            }
          }
        });
  }

  private void end(ChannelHandlerContext ctx, String why) {
    if (!ended) {
      ended = true;
      log.note(address, why + " and was disconnected");
      var _ = ctx.close();
    }
  }
}
