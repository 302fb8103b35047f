package dev.swarm.cli.client.command.service;

import dev.swarm.cli.connection.Json;
import dev.swarm.host.registry.Credentials;
import dev.swarm.host.registry.DockerConfig;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the {@code X-Registry-Auth} header from the credentials in the user's Docker
 * configuration.
 */
public final class RegistryAuthHeaderBuilder {
  private RegistryAuthHeaderBuilder() {}

  /**
   * Returns the {@code X-Registry-Auth} header for the image's registry, or an empty map if the
   * user has no credentials for it.
   */
  public static Map<String, String> header(String image, Map<String, String> environment)
      throws IOException {
    return header(config(environment).find(image));
  }

  private static Map<String, String> header(Optional<Credentials> credentials) {
    return credentials.map(found -> Map.of(Credentials.HEADER, found.encoded())).orElse(Map.of());
  }

  /**
   * Returns the {@code X-Registry-Auth} header, if any, without running a Docker credential helper,
   * which might prompt.
   */
  static Map<String, String> headerWithoutHelpers(String image, Map<String, String> environment)
      throws IOException {
    return header(config(environment).findWithoutHelpers(image));
  }

  private static DockerConfig config(Map<String, String> environment) {
    return DockerConfig.ofUser(environment, Json::fields);
  }
}
