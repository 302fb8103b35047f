package dev.swarm.cli.daemon.api.proxy;

import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import java.util.Optional;

/**
 * Computes the range of Engine API versions that the daemon reports to clients. The maximum is the
 * local container engine's, if known.
 *
 * @param own the versions that the daemon itself implements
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
