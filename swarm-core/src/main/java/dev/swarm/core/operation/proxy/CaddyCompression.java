package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * Compresses a backend's responses. Caddy's encoder holds back the headers until the body starts,
 * so it gets a response only once that is known to be no event stream.
 */
final class CaddyCompression {
  private static final String ROUTE = "compress";
  private static final List<String> ENCODINGS = List.of("zstd", "gzip");

  private CaddyCompression() {}

  static void define(NamedRoutes routes) {
    routes.define(
        ROUTE,
        handlers -> {
          ObjectNode encode = CaddyHandlers.add(handlers, "encode");
          for (String encoding : ENCODINGS) {
            encode.withObject("/encodings").putObject(encoding);
            encode.withArray("/prefer").add(encoding);
          }
          CaddyHandlers.add(handlers, "copy_response");
        });
  }

  static void apply(ObjectNode proxy) {
    // The encoder appends its name to the backend's ETag.
    proxy
        .withArray("/headers/request/replace/If-None-Match")
        .addObject()
        .put("search_regexp", "-(" + String.join("|", ENCODINGS) + ")\"")
        .put("replace", "\"");
    ArrayNode responses = proxy.putArray("handle_response");
    ObjectNode unchanged = responses.addObject().put("status_code", "0");
    unchanged.withArray("/match/headers/Content-Type").add("text/event-stream*");
    ObjectNode compressed = responses.addObject();
    compressed.withArray("/match/status_code").add(2).add(3).add(4).add(5);
    CaddyHandlers.set(compressed.withObject("/routes/0"), "invoke").put("name", ROUTE);
  }
}
