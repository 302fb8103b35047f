package dev.swarm.cli.daemon.api.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.json.InvalidJsonException;
import dev.swarm.worker.api.SwarmException;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes Engine API error responses as {@code {"message": "…"}}, for both routes and Jetty itself.
 */
public final class JsonErrorHandler extends ErrorHandler {
  private static final Logger LOG = LoggerFactory.getLogger(JsonErrorHandler.class);

  private static final int MESSAGE_LENGTH_MAX = 1000;

  /**
   * Converts a handler's exception to an HTTP error. Unexpected exceptions are logged and become a
   * 500.
   */
  static ApiErrorException rejection(Request request, Exception failure) {
    return switch (failure) {
      case HttpException http ->
          new ApiErrorException(http.getCode(), "bad request: " + http.getReason());
      case ApiErrorException rejection -> rejection;
      case SwarmException node -> SwarmExceptionMapper.rejection(node);
      case InvalidJsonException bad ->
          ApiErrorException.badRequest(String.valueOf(bad.getMessage()));
      case StatusRuntimeException grpc -> GrpcToHttpErrorMapper.rejection(grpc);
      default -> {
        LOG.error(
            "API request {} {} failed",
            request.getMethod(),
            request.getHttpURI().getPath(),
            failure);
        yield new ApiErrorException(
            500, "internal error in the daemon: " + failure + "; see the daemon log for details");
      }
    };
  }

  /** Reduces a message, which may quote client input, to one line of limited length. */
  private static String singleLine(String message) {
    String line = message.replaceAll("\\p{Cntrl}+", " ");
    return line.length() > MESSAGE_LENGTH_MAX ? line.substring(0, MESSAGE_LENGTH_MAX) + "…" : line;
  }

  public static void send(Response response, ApiErrorException rejection, Callback callback) {
    byte[] body;
    try {
      body =
          HttpBodyCodec.write(
              JsonNodeFactory.instance
                  .objectNode()
                  .put("message", singleLine(rejection.message())));
    } catch (IOException e) {
      callback.failed(e);
      return;
    }
    response.setStatus(rejection.status());
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
    response.getHeaders().put(HttpHeader.CONTENT_LENGTH, body.length);
    response.write(true, ByteBuffer.wrap(body), callback);
  }

  /** Reports Jetty's own errors, such as a malformed request line or oversized headers. */
  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    int status = response.getStatus();
    Object message = request.getAttribute(ERROR_MESSAGE);
    String reason = message == null ? HttpStatus.getMessage(status) : message.toString();
    send(response, new ApiErrorException(status, reason), callback);
    return true;
  }
}
