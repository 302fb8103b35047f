package dev.swarm.core.operation.deploy;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.model.RegistryError;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;

/** Pins an image's tag to its digest, so that all nodes run the same image. */
public final class ImagePinning {
  private ImagePinning() {}

  /** Whether the spec has an image that a registry lookup could pin. */
  public static boolean isUnpinned(ServiceSpec spec) {
    String image = spec.getTask().getContainer().getImage();
    return ImageReference.isTagOnly(image) && !PushedReference.isPushed(image);
  }

  /** Whether a stack's service was last deployed with the image as it is written now. */
  public static boolean isUnchanged(ServiceSpec wanted, ServiceSpec stored) {
    return wanted
        .getTask()
        .getContainer()
        .getImage()
        .equals(stored.getAnnotations().getLabelsMap().get(StackNamespace.IMAGE_LABEL));
  }

  /** Writes a lookup's result into the spec. Returns a warning if the lookup failed. */
  public static Optional<String> pin(ServiceSpec.Builder spec, ImageLookup lookup) {
    String image = ImageReference.normalized(spec.getTask().getContainer().getImage());
    if (!lookup.getDigest().isEmpty()) {
      set(spec, image + "@" + lookup.getDigest(), lookup.getPlatformsList());
    }
    return lookup.getError().isEmpty()
        ? Optional.empty()
        : Optional.of(lookupFailure(image, lookup.getError()));
  }

  /** The registry's own text for a refusal is long, and adds nothing to the cause. */
  private static String lookupFailure(String image, String error) {
    Optional<RegistryError> known = RegistryError.of(error);
    if (known.filter(RegistryError::isRefusal).isPresent()) {
      return "image %s: %s; %s. Each node uses its own copy or login, if it has one"
          .formatted(image, known.get().cause(), known.get().remedy());
    }
    return "image %s: %s (%s). Each node resolves the tag itself, so nodes may run different versions"
        .formatted(
            image, known.map(RegistryError::cause).orElse("the registry lookup failed"), error);
  }

  /** Chooses the image of a stack's service. Returns a warning if the lookup failed. */
  static Optional<String> choose(
      StackService wanted, ServiceSpec stored, ServiceSpec.Builder spec) {
    String image = ImageReference.normalized(wanted.getSpec().getTask().getContainer().getImage());
    String deployed = stored.getTask().getContainer().getImage();
    List<Platform> platforms = stored.getTask().getPlacement().getPlatformsList();
    set(spec, image, List.of());
    if (!wanted.hasImageLookup() || !isUnpinned(wanted.getSpec())) {
      if (isUnpinned(wanted.getSpec())
          ? isUnchanged(wanted.getSpec(), stored)
          : image.equals(deployed)) {
        set(spec, deployed, platforms);
      }
      return Optional.empty();
    }
    if (wanted.getImageLookup().getDigest().isEmpty()
        && ImageReference.normalized(deployed).startsWith(image + "@")) {
      // Dropping the digest during a registry outage would replace every task.
      set(spec, deployed, platforms);
      return Optional.of(
          "service %s keeps its current digest of image %s, because the registry lookup failed"
              .formatted(spec.getAnnotations().getName(), image));
    }
    return pin(spec, wanted.getImageLookup());
  }

  private static void set(ServiceSpec.Builder spec, String image, List<Platform> platforms) {
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    if (!platforms.isEmpty()) {
      spec.getTaskBuilder().getPlacementBuilder().clearPlatforms().addAllPlatforms(platforms);
    }
  }
}
