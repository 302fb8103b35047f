package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.docker.ImageReference;
import dev.swarm.v1.ImageLookup;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Pins a service's image tag to its current registry digest, so that every node runs the same
 * image.
 */
public final class ImageDigestResolver {
  private static final int UNAVAILABLE = 503;

  private ImageDigestResolver() {}

  /**
   * Queries the registry through the daemon's engine, and writes the image's digest and platforms
   * into {@code spec}. Does nothing if the image has a digest or is an image ID, or if the task is
   * not a container.
   *
   * @param withAuth whether {@code --with-registry-auth} was given, which allows credential helpers
   * @return a warning for the user if the daemon answers with an error other than 503 (no engine)
   */
  public static Optional<String> pin(
      CommandContext commandContext, ObjectNode spec, boolean withAuth) throws IOException {
    JsonNode container = spec.path("TaskTemplate").path("ContainerSpec");
    String image = ImageReference.normalized(container.path("Image").asText());
    if (image.isEmpty()
        || ImageReference.parse(image).digest().isPresent()
        || ImageReference.isId(image)) {
      return Optional.empty();
    }
    JsonNode found;
    try {
      found =
          commandContext
              .api()
              .get(
                  RequestTarget.of("distribution", image, "json"),
                  credentials(commandContext, image, withAuth));
    } catch (DaemonErrorException e) {
      // A manager without a container engine cannot query registries, which needs no warning.
      return e.status() == UNAVAILABLE ? Optional.empty() : Optional.of(warning(image, e));
    }
    String digest = found.path("Descriptor").path("digest").asText();
    if (digest.isEmpty()) {
      return Optional.empty();
    }
    ((ObjectNode) container).put("Image", image + "@" + digest);
    if (!found.path("Platforms").isEmpty()) {
      JsonFieldEditor.child(JsonFieldEditor.child(spec, "TaskTemplate"), "Placement")
          .set("Platforms", platforms(found.path("Platforms")));
    }
    return Optional.empty();
  }

  /** Asks the registry about an image, through the daemon's engine. */
  public static ImageLookup lookUp(CommandContext commandContext, String image, boolean withAuth)
      throws IOException {
    ImageLookup.Builder lookup = ImageLookup.newBuilder();
    try {
      JsonNode found =
          commandContext
              .api()
              .get(
                  RequestTarget.of("distribution", image, "json"),
                  credentials(commandContext, image, withAuth));
      lookup.setDigest(found.path("Descriptor").path("digest").asText());
      for (JsonNode each : found.path("Platforms")) {
        String architecture = each.path("architecture").asText();
        // Placement cannot distinguish ARM variants, so leave the architecture unconstrained.
        lookup
            .addPlatformsBuilder()
            .setArchitecture(architecture.equals("arm") ? "" : architecture)
            .setOs(each.path("os").asText());
      }
    } catch (DaemonErrorException e) {
      // A manager without a container engine cannot query registries, which needs no warning.
      lookup.setError(e.status() == UNAVAILABLE ? "" : String.valueOf(e.getMessage()));
    }
    return lookup.build();
  }

  private static Map<String, String> credentials(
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

  private static String warning(String image, DaemonErrorException why) {
    return ("the digest of image %s is not recorded because the registry lookup failed (%s): each"
            + " node resolves the tag itself, so nodes may run different versions")
        .formatted(image, why.getMessage());
  }

  private static ArrayNode platforms(JsonNode described) {
    ArrayNode platforms = JsonNodeFactory.instance.arrayNode();
    for (JsonNode each : described) {
      String architecture = each.path("architecture").asText();
      // Placement cannot distinguish ARM variants, so leave the architecture unconstrained.
      platforms
          .addObject()
          .put("Architecture", architecture.equals("arm") ? "" : architecture)
          .put("OS", each.path("os").asText());
    }
    return platforms;
  }
}
