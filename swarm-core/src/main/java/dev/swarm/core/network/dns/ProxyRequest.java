package dev.swarm.core.network.dns;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.DomainWildcards;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * A finished request, which Caddy reports in a JSON datagram to {@link BackendNames#SERVER}.
 *
 * @param domain the route's domain or wildcard, which a visitor cannot choose freely
 */
public record ProxyRequest(String domain, int status, Duration duration) {
  public static final int PORT = 2021;
  public static final int BYTES_MAX = 1024;
  public static final String DOMAIN_FIELD = "domain";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Returns empty for a request that matched no route, and for a malformed datagram. */
  public static Optional<ProxyRequest> parse(byte[] datagram, int length) {
    JsonNode line;
    try {
      line = JSON.readTree(datagram, 0, length);
    } catch (IOException e) {
      return Optional.empty();
    }
    String domain = line.path(DOMAIN_FIELD).asText();
    if (!DomainRoute.isDomain(domain) && !DomainWildcards.isWildcard(domain)) {
      return Optional.empty();
    }
    // Caddy reports 0 if no handler wrote a response, and the client then gets 200.
    int status = line.path("status").asInt();
    Duration duration = Duration.ofNanos(line.path("duration").asLong());
    return Optional.of(new ProxyRequest(domain, status == 0 ? 200 : status, duration));
  }
}
