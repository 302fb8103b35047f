package dev.swarm.cli.node.engineapi.proxy;

import dev.swarm.cli.node.engineapi.http.ServerIdentity;
import java.util.Optional;

/**
 * The API versions advertised to clients: up to the engine's newest, if there is an engine.
 *
 * @param own has the API versions that the daemon implements
 */
public record AdvertisedApiVersions(ServerIdentity own, Optional<LocalEngineClient> engine) {

  public ServerIdentity advertised() {
    return facts().map(facts -> facts.limit(own)).orElse(own);
  }

  public Optional<EngineVersionInfo> facts() {
    return engine.flatMap(LocalEngineClient::facts);
  }
}
