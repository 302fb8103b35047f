package dev.swarm.host.tls;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.ssl.SslHandler;

/**
 * Tunes a gRPC connection for exec output, volumes and images. Netty's work for each frame and each
 * system call costs ten times as much as the encryption, so both get larger. The client announces
 * the larger HTTP/2 frames, and a manager that sees the announcement does the same.
 */
public final class BulkConnections {
  /** The most to which gRPC would grow the window by itself. Window updates are then rare. */
  private static final int WINDOW_BYTES = 8 << 20;

  /** Holds a message with 128 KiB of data. */
  private static final int FRAME_BYTES = 144 << 10;

  private static final int READ_BYTES_MAX = 256 << 10;
  private static final WriteBufferWaterMark WRITES = new WriteBufferWaterMark(512 << 10, 1 << 20);

  private BulkConnections() {}

  /** Creates a client's socket, which tunes itself after the TLS handshake. */
  public static Channel newSocket() {
    Channel socket = new NioSocketChannel();
    allowLargeReads(socket);
    socket
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext ctx, Object bytes)
                  throws Http2Exception {
                ctx.fireChannelRead(bytes);
                if (ctx.pipeline().get(Http2ConnectionHandler.class) != null) {
                  ctx.pipeline().remove(this);
                  tune(socket);
                }
              }
            });
    return socket;
  }

  /** Must precede the first read. Reads grow only while they fill their buffers. */
  public static void allowLargeReads(Channel socket) {
    socket
        .config()
        .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(64, 2048, READ_BYTES_MAX));
  }

  /** Returns whether the peer that sent these settings has tuned its end. */
  public static boolean isAnnounced(Http2Settings settings) {
    return Integer.valueOf(FRAME_BYTES).equals(settings.maxFrameSize());
  }

  /** Tunes this end of an HTTP/2 connection. Call on its event loop. */
  public static void tune(Channel socket) throws Http2Exception {
    socket.config().setWriteBufferWaterMark(WRITES);
    // Otherwise the handler copies the data, to fill its records.
    socket.pipeline().get(SslHandler.class).setWrapDataSize(0);
    ChannelHandlerContext ctx = socket.pipeline().context(Http2ConnectionHandler.class);
    Http2ConnectionHandler http2 = (Http2ConnectionHandler) ctx.handler();

    Http2LocalFlowController flow = http2.decoder().flowController();
    Http2Stream whole = http2.connection().connectionStream();
    flow.incrementWindowSize(whole, Math.max(0, WINDOW_BYTES - flow.initialWindowSize(whole)));
    var _ =
        http2
            .encoder()
            .writeSettings(
                ctx,
                new Http2Settings().maxFrameSize(FRAME_BYTES).initialWindowSize(WINDOW_BYTES),
                ctx.newPromise());
    http2.flush(ctx);
  }
}
