package dev.swarm.worker.driver.docker;

import dev.swarm.host.registry.Credentials;
import dev.swarm.host.registry.DockerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A node's own registry login, used when a pull fails with the service's credentials. Any service
 * on the node can therefore run any image that this login can pull.
 */
public final class NodeCredentials {
  private final DockerConfig config;

  /**
   * Creates a credential source.
   *
   * @param directory contains Docker's {@code config.json}, which is reread for each lookup
   * @param environment for credential helpers, including the {@code PATH} to find them
   */
  public NodeCredentials(Path directory, Map<String, String> environment) {
    this.config = DockerConfig.in(directory, environment, NodeCredentials::fields);
  }

  /** Returns the encoded credentials for the registry of {@code image}. Blocks. */
  Optional<String> find(String image) throws IOException {
    return config.find(image).map(Credentials::encoded);
  }

  private static Map<?, ?> fields(String text) throws IOException {
    if (EngineApi.JSON.readValue(text, Object.class) instanceof Map<?, ?> fields) {
      return fields;
    }
    throw new IOException("the registry credentials data is not a JSON object");
  }
}
