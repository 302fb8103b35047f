package dev.swarm.worker.engine.docker;

import dev.swarm.core.PublicApi;
import dev.swarm.host.registry.Credentials;
import dev.swarm.host.registry.DockerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Registry credentials that a node's operator provides for pulls that fail with the service's own.
 * Any service scheduled on the node can run every image that these credentials can pull.
 */
@PublicApi
public final class NodeCredentials {
  private final DockerConfig config;

  /**
   * @param directory contains Docker's {@code config.json}, which is read again for each lookup
   * @param environment for credential helpers, including the {@code PATH} on which they are found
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
