package dev.swarm.core.report.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A line of the HTTPS proxy's access log. */
final class AccessRequest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern FINAL_DOT_AND_PORT = Pattern.compile("\\.?(:\\d*)?$");

  private final JsonNode line;
  private final String host;

  private AccessRequest(JsonNode line) {
    this.line = line;
    String authority = line.at("/request/host").asText().toLowerCase(Locale.ROOT);
    host = FINAL_DOT_AND_PORT.matcher(authority).replaceFirst("");
  }

  static Optional<AccessRequest> parse(String text) {
    try {
      return Optional.of(new AccessRequest(JSON.readTree(text)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** A wildcard stands for one label. */
  boolean isFor(String domain) {
    int dot = host.indexOf('.');
    return host.equals(domain) || (dot > 0 && domain.equals("*" + host.substring(dot)));
  }

  /** Omits the host if it only repeats {@code domain}. */
  String describe(String domain) {
    return Stream.of(
            line.path("status").asText(),
            line.at("/request/method").asText(),
            (host.equals(domain) ? "" : host) + line.at("/request/uri").asText(),
            line.path("size").asLong() + " B",
            Math.round(line.path("duration").asDouble() * 1000) + " ms",
            line.at("/request/client_ip").asText(),
            line.path("user_id").asText())
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("  "));
  }
}
