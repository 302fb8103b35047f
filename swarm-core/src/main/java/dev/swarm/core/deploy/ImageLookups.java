package dev.swarm.core.deploy;

import dev.swarm.core.docker.ImageReference;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Adds registry lookups and credentials to a stack. This step runs in the client, which has the
 * user's credentials, so that a slow registry never delays the managers.
 *
 * @param lookUp asks the registry about a normalized image name
 * @param credentials returns the encoded credentials to store for an image; empty text for none
 */
public record ImageLookups(
    Function<String, ImageLookup> lookUp, UnaryOperator<String> credentials) {
  /**
   * Returns the completed stack. Each image is looked up once.
   *
   * @param deployed the specs of the stack's services; called only for {@code CHANGED}
   */
  public StackSpec addTo(StackSpec stack, ResolveImage when, Supplier<List<ServiceSpec>> deployed) {
    Map<String, ServiceSpec> stored = new HashMap<>();
    if (when == ResolveImage.CHANGED) {
      deployed.get().forEach(spec -> stored.put(spec.getAnnotations().getName(), spec));
    }
    Map<String, ImageLookup> found = new HashMap<>();
    Map<String, String> auth = new HashMap<>();
    StackSpec.Builder result = stack.toBuilder();
    for (StackService.Builder service : result.getServicesBuilderList()) {
      ServiceSpec spec = service.getSpec();
      String image = ImageReference.normalized(spec.getTask().getContainer().getImage());
      ServiceSpec old =
          stored.getOrDefault(spec.getAnnotations().getName(), ServiceSpec.getDefaultInstance());
      if (when != ResolveImage.NEVER
          && ImagePinning.isUnpinned(spec)
          && !ImagePinning.isUnchanged(spec, old)) {
        service.setImageLookup(found.computeIfAbsent(image, lookUp));
      }
      if (!image.isEmpty() && service.getRegistryAuth().isEmpty()) {
        service.setRegistryAuth(auth.computeIfAbsent(image, credentials));
      }
    }
    return result.build();
  }
}
