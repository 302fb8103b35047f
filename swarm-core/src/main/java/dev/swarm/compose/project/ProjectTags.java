package dev.swarm.compose.project;

import dev.swarm.compose.file.PullSchedule;
import dev.swarm.compose.mount.AdoptedContainer;
import dev.swarm.compose.mount.Inspected;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.operation.deploy.ImagePinning;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.KeptImage;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Chooses the image that each tag of a project stands for. As in Docker Compose, that is the image
 * which ran last, until the user pulls the tag.
 */
final class ProjectTags {
  private final ProjectOrigin origin;
  private final StackNamespace stack;
  private final Map<String, ServiceSpec> deployed;
  private final ImageLookups lookups;
  private final ProjectCluster cluster;
  private final Map<String, String> localImages = new TreeMap<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  ProjectTags(
      ProjectOrigin origin,
      StackNamespace stack,
      Map<String, ServiceSpec> deployed,
      ImageLookups lookups,
      ProjectCluster cluster) {
    this.origin = origin;
    this.stack = stack;
    this.deployed = deployed;
    this.lookups = lookups;
    this.cluster = cluster;
  }

  /** Returns the IDs of the adopted images that must be pushed, by service. */
  Map<String, String> localImages() {
    return localImages;
  }

  Set<String> warnings() {
    return warnings;
  }

  /** Pins the tags that have run before, and looks up the others. */
  StackSpec resolve(StackSpec spec, ResolveImage when) throws IOException {
    StackSpec.Builder result = spec.toBuilder();
    for (StackService.Builder service : result.getServicesBuilderList()) {
      if (!ImagePinning.isUnpinned(service.getSpec())) {
        continue;
      }
      Optional<AdoptedContainer> container =
          origin.replaced().stream()
              .filter(each -> each.service().equals(nameOf(service.getSpec())))
              .findFirst();
      if (container.isPresent()) {
        adopt(service, container.get());
      } else if (when != ResolveImage.ALWAYS && keepsDigest(service.getSpec())) {
        keep(service, when);
      }
    }
    return lookups.addTo(
        result.build(), when, () -> deployed.values().stream().filter(this::keepsDigest).toList());
  }

  private void adopt(StackService.Builder service, AdoptedContainer container) throws IOException {
    String name = container.service();
    String tag = tagOf(service);
    String ran = container.details().text("Config", "Image");
    if (ImageReference.isTagOnly(ran) && !ImageReference.normalized(ran).equals(tag)) {
      throw origin.cannotAdopt(
          "container %s runs image %s, but the Compose file names %s; pass the files and variables that Docker Compose had, or apply the change with 'docker compose up -d' first"
              .formatted(container.name(), ran, tag));
    }
    // With the containerd store, a build deletes its tag's former image, even if that still runs.
    Optional<Inspected> image = Inspected.image(cluster, container.imageId());
    if (image.isEmpty()) {
      throw origin.cannotAdopt(
          "the engine no longer has the image of container %s; run 'docker compose up -d' first, which updates it to %s"
              .formatted(container.name(), tag));
    }
    Optional<ImageLookup> found = inRegistry(tag, image.get());
    service.setImageLookup(found.orElse(ImageLookup.getDefaultInstance()));
    if (found.isEmpty()) {
      localImages.put(name, container.imageId());
      markPushed(service, tag);
    }
  }

  private void markPushed(StackService.Builder service, String tag) {
    service.getSpecBuilder().getAnnotationsBuilder().putLabels(ProjectLabels.TAG, tag);
    if (deployed.containsKey(service.getSpec().getAnnotations().getName())) {
      return;
    }
    warnings.add(
        "%s: keeps the image that Docker Compose ran as %s, which was not found in a registry. To update it, run 'swarm compose pull', or set \"pull_policy: never\" to push your local image."
            .formatted(nameOf(service.getSpec()), tag));
  }

  /**
   * Returns the first digest of a local image that its registry confirms. The registry must be
   * asked, because the containerd store also reports a digest for an image that was never in one.
   */
  private Optional<ImageLookup> inRegistry(String tag, Inspected image) {
    String repository = ImageReference.parse(tag).name();
    List<String> references = new ArrayList<>(image.at("RepoDigests").texts());
    // Once a pull has moved the tag to another image, only the descriptor has the digest.
    String digest = image.text("Descriptor", "digest");
    if (!digest.isEmpty()) {
      references.add(repository + "@" + digest);
    }
    Set<String> tried = new HashSet<>();
    for (String given : references) {
      String reference = ImageReference.normalized(given);
      if (!reference.startsWith(repository + "@") || !tried.add(reference)) {
        continue;
      }
      ImageLookup found = lookups.lookUp().apply(reference);
      if (!found.getDigest().isEmpty()) {
        return Optional.of(found);
      }
    }
    return Optional.empty();
  }

  private void keep(StackService.Builder service, ResolveImage when) {
    String tag = tagOf(service);
    Optional<KeptImage> kept = lastImage(service.getSpec().getAnnotations().getName(), tag);
    if (kept.isEmpty()) {
      // After "docker compose down", only the engine's tag shows which version wrote the data.
      if (when != ResolveImage.NEVER && mayFollowCompose(service.getSpec(), tag)) {
        Inspected.image(cluster, tag)
            .flatMap(image -> inRegistry(tag, image))
            .ifPresent(service::setImageLookup);
      }
    } else if (PushedReference.isPushed(kept.get().getImage())) {
      service
          .getSpecBuilder()
          .getTaskBuilder()
          .getContainerBuilder()
          .setImage(kept.get().getImage());
      markPushed(service, tag);
    } else {
      service
          .getImageLookupBuilder()
          .setDigest(ImageReference.parse(kept.get().getImage()).version())
          .addAllPlatforms(kept.get().getPlatformsList());
    }
  }

  /**
   * Whether a new service may have data on the client's node, and the project has never used its
   * tag.
   */
  private boolean mayFollowCompose(ServiceSpec service, String tag) {
    if (origin.client().isEmpty() || deployed.containsKey(service.getAnnotations().getName())) {
      return false;
    }
    boolean tagWasUsed =
        deployed.values().stream().anyMatch(other -> ProjectControl.tagOf(other).equals(tag))
            || origin.listing().getProject().getImagesList().stream()
                .anyMatch(image -> image.getTag().equals(tag));
    return !tagWasUsed
        && service.getTask().getContainer().getMountsList().stream()
            .anyMatch(mount -> !mount.getReadonly());
  }

  /**
   * Returns the image that last ran as the tag. Prefers the service's own image to that of another
   * service.
   */
  private Optional<KeptImage> lastImage(String name, String tag) {
    ServiceSpec current = deployed.get(name);
    if (current != null && ProjectControl.tagOf(current).equals(tag)) {
      return ProjectControl.imageOf(current).filter(image -> keepsDigest(current));
    }
    List<KeptImage> images = new ArrayList<>();
    for (ServiceSpec other : deployed.values()) {
      if (keepsDigest(other)) {
        ProjectControl.imageOf(other).ifPresent(images::add);
      }
    }
    for (KeptImage recorded : origin.listing().getProject().getImagesList().reversed()) {
      if (!deployed.containsKey(recorded.getService())) {
        images.add(recorded);
      }
    }
    images.removeIf(image -> !image.getTag().equals(tag) || image.getImage().isEmpty());
    return images.stream().max(Comparator.comparing(image -> image.getService().equals(name)));
  }

  private boolean keepsDigest(ServiceSpec service) {
    String name = nameOf(service);
    return !service.getAnnotations().containsLabels(ProjectLabels.PULLED)
        && !PullSchedule.isDue(pullPolicy(name), name, origin.listing());
  }

  private String pullPolicy(String service) {
    return PullSchedule.policyOf(origin.project().services().child(service));
  }

  /**
   * Whether this deploy has looked up the service's tag, and its {@code pull_policy} is an interval
   * that counts from that lookup.
   */
  boolean startsInterval(StackService service) {
    return PullSchedule.interval(pullPolicy(nameOf(service.getSpec())))
            .filter(Duration::isPositive)
            .isPresent()
        && !keepsDigest(service.getSpec())
        && !service.getImageLookup().getDigest().isEmpty();
  }

  private static String tagOf(StackService.Builder service) {
    return ImageReference.normalized(service.getSpec().getTask().getContainer().getImage());
  }

  private String nameOf(ServiceSpec service) {
    return stack.descope(service.getAnnotations().getName());
  }
}
