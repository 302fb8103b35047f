package dev.swarm.core.control.service;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ImagePlatforms;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.Optional;

/** Pins a service's image to a pushed image that the service's stack may use. */
public final class PushedImageResolver {
  private PushedImageResolver() {}

  /** Finds the version with the image's digest, or else the newest. A stack's own image wins. */
  public static Optional<PushedImage> find(Snapshot state, String stack, String image) {
    String name = PushedReference.of(image);
    Optional<String> digest = ImageReference.parse(image).digest();
    return state.table(StoredKinds.PUSHED_IMAGES).stream()
        .filter(pushed -> pushed.isUsableIn(stack) && pushed.name().equals(name))
        .filter(pushed -> digest.map(pushed.digest()::equals).orElse(pushed.current()))
        .max(Comparator.comparing(PushedImage::stack));
  }

  /** Writes the image's reference and platform into the spec. */
  public static void pin(ServiceSpec.Builder spec, PushedImage image) {
    spec.getTaskBuilder().getContainerBuilder().setImage(image.reference());
    spec.getTaskBuilder()
        .getPlacementBuilder()
        .clearPlatforms()
        .addAllPlatforms(ImagePlatforms.of(image.content().getPlatform()));
  }

  /** Whether the spec has any version of the pushed image. */
  public static boolean uses(ServiceSpec spec, PushedImage image) {
    return spec.getTask().getContainer().getImage().startsWith(image.name() + "@");
  }

  /** Returns the warning that a name which could be a registry's now means a pushed image. */
  public static String notice(ServiceSpec spec, PushedImage image) {
    return "service %s %s %s, not a registry's image"
        .formatted(spec.getAnnotations().getName(), PushedReference.CHOSEN, image.name());
  }

  /** The admission rule. A restored spec has its digests, and has kept their images. */
  public static Optional<Rejection> admit(SpecChange change) {
    if (!change.origin().isRequested() || !change.spec().getTask().hasContainer()) {
      return Checks.OK;
    }
    ServiceSpec.Builder spec = change.spec().toBuilder();
    ContainerSpec container = change.spec().getTask().getContainer();
    try {
      if (PushedReference.isPushed(container.getImage())) {
        pin(spec, require(change, container.getImage()));
      } else {
        byPlainName(change, container.getImage()).ifPresent(image -> pin(spec, image));
      }
      for (int i = 0; i < container.getMountsCount(); i++) {
        Mount mount = container.getMounts(i);
        if (mount.getType() == Mount.Type.IMAGE && PushedReference.isPushed(mount.getSource())) {
          spec.getTaskBuilder()
              .getContainerBuilder()
              .getMountsBuilder(i)
              .setSource(require(change, mount.getSource()).reference());
        }
      }
    } catch (RejectedException e) {
      return Optional.of(e.rejection());
    }
    change.amend(spec.build());
    return Checks.OK;
  }

  private static PushedImage require(SpecChange change, String image) throws RejectedException {
    String stack = StackLabel.of(change.spec().getAnnotations());
    return find(change.state(), stack, image)
        .orElseThrow(() ->
            new RejectedException(
                Refuse.precondition(
                    "image %s was not pushed for %s, or has been removed: push it with 'swarm image push%s'"
                        .formatted(
                            image,
                            stack.isEmpty() ? "services outside a stack" : "stack " + stack,
                            stack.isEmpty() ? "" : " --stack " + stack))));
  }

  /**
   * A digest shows that a registry has the name. An update that keeps the name keeps its meaning.
   */
  private static Optional<PushedImage> byPlainName(SpecChange change, String image) {

    ServiceSpec old = change.old().map(Service::spec).orElse(ServiceSpec.getDefaultInstance());
    if (!ImageReference.isTagOnly(image)
        || ImageReference.normalized(image)
            .equals(ImageReference.normalized(old.getTask().getContainer().getImage()))) {
      return Optional.empty();
    }
    Optional<PushedImage> found =
        find(change.state(), StackLabel.of(change.spec().getAnnotations()), image);
    found.ifPresent(pushed -> change.warn(notice(change.spec(), pushed)));
    return found;
  }

  /**
   * Warns if an admitted spec has a registry's image, although an image of that name was pushed.
   */
  static Optional<String> warning(Snapshot state, ServiceSpec spec) {
    String image = spec.getTask().getContainer().getImage();
    return find(state, StackLabel.of(spec.getAnnotations()), PushedReference.of(image))
        .filter(pushedImage -> !PushedReference.isPushed(image))
        .map(pushed ->
            "service %s uses the registry's image %s: to use the pushed image of that name, write %s"
                .formatted(
                    spec.getAnnotations().getName(),
                    ImageReference.parse(image).shortened(),
                    pushed.name()));
  }
}
