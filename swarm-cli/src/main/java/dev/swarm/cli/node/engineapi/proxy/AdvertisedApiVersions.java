package dev.swarm.cli.node.engineapi.proxy;

import dev.swarm.cli.node.engineapi.http.DaemonVersionAndHostInfo;
import java.util.Optional;

/**
 * Computes the API version range to advertise to clients. The maximum is the container engine's, if
 * known.
 *
 * @param own the daemon's own range
 */
public record AdvertisedApiVersions(
    DaemonVersionAndHostInfo own, Optional<LocalEngineClient> engine) {

  public DaemonVersionAndHostInfo advertised() {
    return facts().map(facts -> facts.limit(own)).orElse(own);
  }

  public Optional<EngineVersionInfo> facts() {
    return engine.flatMap(LocalEngineClient::facts);
  }
}
