package dev.swarm.cli.daemon.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import java.util.Map;

/**
 * The container engine's supported API versions, and its version and ping responses.
 *
 * @param apiMinorMin the engine's oldest minor API version
 * @param apiMinorMax the engine's newest minor API version
 * @param version the response to {@code GET /version}
 * @param ping the response headers of {@code GET /_ping}, with lower-case names
 */
public record EngineVersionInfo(
    int apiMinorMin, int apiMinorMax, JsonNode version, Map<String, String> ping) {
  public EngineVersionInfo {
    ping = Map.copyOf(ping);
  }

  /**
   * Parses the container engine's {@code /version} and {@code /_ping} responses. A missing minimum
   * or maximum API version defaults to the daemon's.
   */
  static EngineVersionInfo of(JsonNode version, Map<String, String> ping) {
    return new EngineVersionInfo(
        minor(version.path("MinAPIVersion").asText(), DaemonVersionAndHostInfo.API_MINOR_MIN),
        minor(version.path("ApiVersion").asText(), DaemonVersionAndHostInfo.API_MINOR_MAX),
        version,
        ping);
  }

  private static int minor(String version, int fallback) {
    try {
      return version.startsWith("1.") ? Integer.parseInt(version.substring(2)) : fallback;
    } catch (NumberFormatException e) {
      return fallback;
    }
  }

  /**
   * Returns a copy of {@code own} with the API versions to advertise. The maximum is the container
   * engine's, so that clients can use all its features.
   */
  DaemonVersionAndHostInfo limit(DaemonVersionAndHostInfo own) {
    return own.withApi(
        Math.min(Math.max(own.apiMinorMin(), apiMinorMin), apiMinorMax), apiMinorMax);
  }
}
