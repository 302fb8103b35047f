package dev.swarm.worker.runtime.host;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** An HTTP handler that passes the engine's JSON requests to the network plugin. */
final class PluginRequestHandler extends Handler.Abstract {
  private static final String MEDIA_TYPE = "application/vnd.docker.plugins.v1.2+json";
  private static final int BODY_BYTES_MAX = 1 << 20;

  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private final NetworkPlugin plugin;

  PluginRequestHandler(NetworkPlugin plugin) {
    this.plugin = plugin;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    JsonNode answer;
    if (HttpMethod.POST.is(request.getMethod())) {
      answer = answer(request, response);
    } else {
      response.setStatus(HttpStatus.METHOD_NOT_ALLOWED_405);
      answer = NetworkPlugin.refusal("the network driver socket accepts only POST requests");
    }
    byte[] body = answer.toString().getBytes(StandardCharsets.UTF_8);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, MEDIA_TYPE);
    response.getHeaders().put(HttpHeader.CONTENT_LENGTH, body.length);
    response.write(true, ByteBuffer.wrap(body), callback);
    return true;
  }

  private JsonNode answer(Request request, Response response) throws IOException {
    byte[] body;
    try (InputStream in = Content.Source.asInputStream(request)) {
      body = in.readNBytes(BODY_BYTES_MAX + 1);
    }
    if (body.length > BODY_BYTES_MAX) {
      response.setStatus(HttpStatus.PAYLOAD_TOO_LARGE_413);
      return NetworkPlugin.refusal("the request body must not exceed " + BODY_BYTES_MAX + " bytes");
    }
    try {
      JsonNode json =
          JSON.readTree(body.length == 0 ? "{}" : new String(body, StandardCharsets.UTF_8));
      if (json.isMissingNode()) {
        throw new JsonParseException("got EOF while reading request body");
      }
      return plugin.answer(Request.getPathInContext(request).substring(1), json);
    } catch (JsonProcessingException malformed) {
      response.setStatus(HttpStatus.BAD_REQUEST_400);
      return NetworkPlugin.refusal(
          "invalid JSON: " + malformed.getOriginalMessage().lines().findFirst().orElse(""));
    }
  }
}
