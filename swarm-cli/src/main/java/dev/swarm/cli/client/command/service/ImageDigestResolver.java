package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Distribution;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.operation.deploy.ImagePinning;
import dev.swarm.v1.ImageLookup;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Pins a service's image tag to its current registry digest, so that every node runs the same
 * image.
 */
public final class ImageDigestResolver {
  private static final int UNAVAILABLE = 503;
  private static final Object SSH_TURN = new Object();

  private ImageDigestResolver() {}

  /**
   * Writes the image's digest and platforms into {@code spec}, if it has an unpinned image.
   *
   * @param withAuth whether {@code --with-registry-auth} was given, which allows credential helpers
   * @return a warning for the user if the lookup failed
   */
  static Optional<String> pin(
      CommandContext commandContext, ServiceSpec.Builder spec, boolean withAuth)
      throws IOException {
    String image = ImageReference.normalized(spec.getTask().getContainer().getImage());
    return ImagePinning.isUnpinned(spec.build())
        ? ImagePinning.pin(spec, lookUp(commandContext, image, withAuth))
        : Optional.empty();
  }

  /**
   * Whether the managers chose a pushed image, so that a failed registry lookup does not matter.
   */
  static boolean isPushed(JsonNode answer) {
    return answer
        .path("Warnings")
        .valueStream()
        .anyMatch(warning -> warning.asText().contains(PushedReference.CHOSEN));
  }

  /** Asks the registry about an image, through the daemon's engine. Thread-safe. */
  public static ImageLookup lookUp(CommandContext commandContext, String image, boolean withAuth)
      throws IOException {
    ImageLookup.Builder lookup = ImageLookup.newBuilder();
    try {
      JsonNode json =
          get(
              commandContext.api(),
              RequestTarget.of("distribution", image, "json"),
              credentials(commandContext, image, withAuth));

      Distribution found = RecordJson.readResponse(Distribution.class, json);
      lookup.setDigest(found.descriptor().digest());
      for (Distribution.Platform each : found.platforms()) {
        String architecture = each.architecture();
        // Placement cannot distinguish ARM variants, so leave the architecture unconstrained.
        lookup
            .addPlatformsBuilder()
            .setArchitecture(architecture.equals("arm") ? "" : architecture)
            .setOs(each.os());
      }
    } catch (DaemonErrorException e) {
      // A manager without a container engine cannot query registries, which needs no warning.
      lookup.setError(e.status() == UNAVAILABLE ? "" : String.valueOf(e.getMessage()));
    }
    return lookup.build();
  }

  /** Over SSH, lookups take turns on one connection, because another would need its own login. */
  private static JsonNode get(ApiClient api, RequestTarget target, Map<String, String> headers)
      throws IOException {
    if (!api.endpoint().usesSsh()) {
      return api.get(target, headers);
    }
    synchronized (SSH_TURN) {
      return api.get(target, headers);
    }
  }

  /** One at a time, because a credential helper may prompt. */
  private static synchronized Map<String, String> credentials(
      CommandContext commandContext, String image, boolean withAuth) throws IOException {
    Map<String, String> environment = commandContext.clientEnvironment().environment();
    if (withAuth) {
      return RegistryAuthHeaderBuilder.header(image, environment);
    }
    try {
      return RegistryAuthHeaderBuilder.headerWithoutHelpers(image, environment);
    } catch (IOException unreadable) {
      return Map.of();
    }
  }
}
