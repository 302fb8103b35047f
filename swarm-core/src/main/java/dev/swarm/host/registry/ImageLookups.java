package dev.swarm.host.registry;

import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.operation.deploy.ImagePinning;
import dev.swarm.host.NodeThreads;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Adds registry lookups and credentials to a stack. This step runs in the client, which has the
 * user's credentials, so that a slow registry never delays the managers.
 *
 * @param lookUp asks the registry about a normalized image name; must be thread-safe
 * @param credentials returns the encoded credentials to store for an image; empty text for none
 */
public record ImageLookups(
    Function<String, ImageLookup> lookUp, UnaryOperator<String> credentials) {
  /** A public registry takes several round trips for each image, and limits bursts. */
  private static final int CONCURRENT_LOOKUPS_MAX = 8;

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
    Map<String, List<StackService.Builder>> unpinned = new LinkedHashMap<>();
    Map<String, String> auth = new HashMap<>();
    StackSpec.Builder result = stack.toBuilder();
    for (StackService.Builder service : result.getServicesBuilderList()) {
      ServiceSpec spec = service.getSpec();
      String image = ImageReference.normalized(spec.getTask().getContainer().getImage());
      ServiceSpec old =
          stored.getOrDefault(spec.getAnnotations().getName(), ServiceSpec.getDefaultInstance());
      if (when != ResolveImage.NEVER
          && !service.hasImageLookup()
          && ImagePinning.isUnpinned(spec)
          && !ImagePinning.isUnchanged(spec, old)) {
        unpinned.computeIfAbsent(image, key -> new ArrayList<>()).add(service);
      }
      if (!image.isEmpty() && service.getRegistryAuth().isEmpty()) {
        service.setRegistryAuth(auth.computeIfAbsent(image, credentials));
      }
    }
    ExecutorService threads =
        Executors.newFixedThreadPool(
            CONCURRENT_LOOKUPS_MAX, NodeThreads.factory("swarm-image-lookup"));
    try {
      Map<Future<ImageLookup>, List<StackService.Builder>> lookups = new LinkedHashMap<>();
      unpinned.forEach(
          (image, services) -> lookups.put(threads.submit(() -> lookUp.apply(image)), services));
      lookups.forEach(
          (future, services) -> services.forEach(each -> each.setImageLookup(await(future))));
    } finally {
      threads.shutdownNow();
    }
    return result.build();
  }

  private static ImageLookup await(Future<ImageLookup> future) {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while looking up images in their registries", e);
    }
  }
}
