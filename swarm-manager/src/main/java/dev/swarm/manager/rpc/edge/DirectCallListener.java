package dev.swarm.manager.rpc.edge;

import com.google.protobuf.Message;
import dev.swarm.host.tls.BulkConnections;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.tls.ForwardedCaller;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@link DirectCalls} on one connection, without the gRPC server's streams, contexts and
 * queues. It holds back a call's HEADERS frame until the next frame arrives. If that frame carries
 * the whole request, and the request is small, valid and authorized, the listener answers it.
 * Otherwise the gRPC server receives both frames. Confined to the connection's event loop.
 */
final class DirectCallListener extends Http2FrameListenerDecorator {
  /** A gRPC message starts with a compression flag and a four-byte length. */
  private static final int PREFIX_BYTES = 5;

  private static final AsciiString POST = AsciiString.cached("POST");
  private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");
  private static final AsciiString FORWARDED = AsciiString.cached(ForwardedCaller.HEADER_NAME);
  private static final AsciiString STATUS = AsciiString.cached("grpc-status");
  private static final Http2Headers RESPONSE_HEADERS =
      ReadOnlyHttp2Headers.serverHeaders(false, AsciiString.cached("200"), CONTENT_TYPE, GRPC);
  private static final Http2Headers OK_TRAILERS =
      ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

  private final Http2ConnectionHandler http2;
  private final SSLSession session;
  private final DirectCalls calls;
  private @Nullable HeldCall held;

  private record HeldCall(int streamId, Http2Headers headers, DirectCalls.Method<?> method) {}

  private DirectCallListener(Http2ConnectionHandler http2, SSLSession session, DirectCalls calls) {
    super(http2.decoder().frameListener());
    this.http2 = http2;
    this.session = session;
    this.calls = calls;
  }

  /** Puts a listener in front of the gRPC server's. */
  static void install(Http2ConnectionHandler http2, SSLSession session, DirectCalls calls) {
    http2.decoder().frameListener(new DirectCallListener(http2, session, calls));
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
      throws Http2Exception {
    super.onSettingsRead(ctx, settings);
    if (BulkConnections.isAnnounced(settings)) {
      BulkConnections.tune(ctx.channel());
    }
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx,
      int streamId,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean endOfStream)
      throws Http2Exception {
    release(ctx);
    Optional<DirectCalls.Method<?>> method = endOfStream ? Optional.empty() : methodOf(headers);
    if (method.isPresent()) {
      held = new HeldCall(streamId, headers, method.get());
    } else {
      super.onHeadersRead(
          ctx, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
    }
  }

  private Optional<DirectCalls.Method<?>> methodOf(Http2Headers headers) {
    CharSequence path = headers.path();
    boolean ordinary =
        path != null
            && POST.contentEquals(headers.method())
            && GRPC.contentEquals(headers.get(CONTENT_TYPE))
            && !headers.contains(FORWARDED);
    return ordinary ? calls.at(path) : Optional.empty();
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    HeldCall call = held;
    if (call != null && call.streamId() == streamId) {
      Optional<CompletionStage<? extends Message>> reply =
          endOfStream ? start(call.method(), data) : Optional.empty();
      if (reply.isPresent()) {
        held = null;
        var _ =
            reply.get().whenComplete((message, error) -> respond(ctx, streamId, message, error));
        return data.readableBytes() + padding;
      }
      release(ctx);
    }
    return super.onDataRead(ctx, streamId, data, padding, endOfStream);
  }

  private Optional<CompletionStage<? extends Message>> start(
      DirectCalls.Method<?> method, ByteBuf data) {
    int at = data.readerIndex();
    int length = data.readableBytes() - PREFIX_BYTES;
    if (length < 0
        || length > PortExecutors.INLINE_BYTES_MAX
        || data.getByte(at) != 0
        || data.getInt(at + 1) != length) {
      return Optional.empty();
    }
    return calls
        .authorizer()
        .authorize(session, method.descriptor().getFullMethodName())
        .flatMap(caller -> method.call(caller, data.nioBuffer(at + PREFIX_BYTES, length)));
  }

  /** Passes the held HEADERS frame to the gRPC server, unless the client has reset its stream. */
  private void release(ChannelHandlerContext ctx) throws Http2Exception {
    HeldCall call = held;
    held = null;
    if (call != null && isOpen(call.streamId())) {
      short weight = Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT;
      super.onHeadersRead(ctx, call.streamId(), call.headers(), 0, weight, false, 0, false);
    }
  }

  private boolean isOpen(int streamId) {
    return http2.connection().stream(streamId) != null;
  }

  private void respond(
      ChannelHandlerContext ctx, int streamId, @Nullable Message reply, @Nullable Throwable error) {
    if (!ctx.executor().inEventLoop()) {
      ctx.executor().execute(() -> respond(ctx, streamId, reply, error));
      return;
    }
    if (!isOpen(streamId)) {
      return;
    }
    Http2ConnectionEncoder out = http2.encoder();
    if (error == null) {
      byte[] bytes = Objects.requireNonNull(reply).toByteArray();
      ByteBuf frame = ctx.alloc().buffer(PREFIX_BYTES + bytes.length);
      frame.writeByte(0).writeInt(bytes.length).writeBytes(bytes);
      var _ = out.writeHeaders(ctx, streamId, RESPONSE_HEADERS, 0, false, ctx.newPromise());
      var _ = out.writeData(ctx, streamId, frame, 0, false, ctx.newPromise());
      var _ = out.writeHeaders(ctx, streamId, OK_TRAILERS, 0, true, ctx.newPromise());
    } else {
      Http2Headers failure = trailersOnly(Replies.status(error));
      var _ = out.writeHeaders(ctx, streamId, failure, 0, true, ctx.newPromise());
    }
    http2.flush(ctx);
  }

  private static Http2Headers trailersOnly(Status status) {
    String description = Objects.requireNonNullElse(status.getDescription(), "");
    return new DefaultHttp2Headers()
        .add(RESPONSE_HEADERS)
        .addInt(STATUS, status.getCode().value())
        .add(
            "grpc-message",
            URLEncoder.encode(description, StandardCharsets.UTF_8).replace("+", "%20"));
  }
}
