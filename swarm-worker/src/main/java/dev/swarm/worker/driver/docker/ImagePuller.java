package dev.swarm.worker.driver.docker;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.LocalImageWarning;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.LifecycleHook;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.host.Timeouts;
import dev.swarm.worker.api.ImagePulls;
import dev.swarm.worker.driver.docker.ResolvedTaskImages.Image;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulls the images of tasks. Tries the service's registry credentials, then the node's, then falls
 * back to a local image with the same tag or digest. Concurrent tasks share one pull. Thread-safe.
 */
final class ImagePuller {
  /**
   * After a failed pull, how long an unchanged service's tasks use the local image without pulling.
   */
  static final Duration FALLBACK_REUSE = Duration.ofSeconds(60);

  private static final Logger LOG = LoggerFactory.getLogger(ImagePuller.class);
  private static final long BRIEF_WAIT_SECONDS = 4;

  /** Tasks share a pull only if both image and credentials match. */
  private record Request(String image, String registryAuth) {
    @Override
    public String toString() {
      return image;
    }
  }

  /**
   * Identifies a recently failed pull. Includes the spec version, so a service update pulls again.
   */
  private record FallbackKey(Request request, String serviceId, long specVersion) {}

  private record Fallback(Image image, long sinceNanos) {}

  private final ImagePullClient downloads;
  private final LocalImageFinder local;
  private final PushedImagePuller pushed;
  private final ImageInventory inventory;
  private final Executor executor;
  private final Clock clock;
  private final boolean preferLocal;
  private final ImagePulls pulls;
  private final Optional<NodeCredentials> nodeCredentials;
  private final Map<Request, CompletableFuture<Image>> running = new ConcurrentHashMap<>();
  private final Map<Request, CompletableFuture<Image>> awaited = new ConcurrentHashMap<>();
  private final Map<FallbackKey, Fallback> fallbacks = new ConcurrentHashMap<>();

  ImagePuller(
      EngineApi api,
      ImageInventory inventory,
      Executor executor,
      Clock clock,
      boolean preferLocal,
      ImagePulls pulls,
      Optional<NodeCredentials> nodeCredentials) {
    this.downloads = new ImagePullClient(api, executor, clock);
    this.local = new LocalImageFinder(api);
    this.pushed = new PushedImagePuller(api, inventory, downloads, pulls, executor, clock);
    this.inventory = inventory;
    this.executor = executor;
    this.clock = clock;
    this.preferLocal = preferLocal;
    this.pulls = pulls;
    this.nodeCredentials = nodeCredentials;
  }

  void connect(Supplier<Optional<AgentLink>> session) {
    pushed.connect(session);
  }

  /**
   * Pulls the container's image, the images that it mounts, and those of its hooks. Fails with
   * {@link EngineException} for an unavailable image, or {@link ApiException} for an unavailable
   * engine.
   */
  CompletableFuture<ResolvedTaskImages> pull(Task task) {

    ContainerSpec spec = task.getSpec().getContainer();
    Map<String, CompletableFuture<Image>> pending = new LinkedHashMap<>();
    pending.put(spec.getImage(), provide(task, spec.getImage()));
    for (Mount mount : spec.getMountsList()) {
      if (mount.getType() == Mount.Type.IMAGE) {
        pending.computeIfAbsent(mount.getSource(), image -> provide(task, image));
      }
    }
    for (LifecycleHook hook : LifecycleHooks.PRE_START.in(spec)) {
      if (!hook.image().isEmpty()) {
        pending.computeIfAbsent(hook.image(), image -> provide(task, image));
      }
    }
    return CompletableFuture.allOf(pending.values().toArray(CompletableFuture[]::new))
        .thenApply(_ -> {
          Map<String, Image> images = new LinkedHashMap<>();
          pending.forEach((name, image) -> images.put(name, image.join()));
          return new ResolvedTaskImages(images);
        });
  }

  /** Whether the reference names a pushed image, which only its own tasks may use. */
  boolean hides(String image) {
    return pushed.hides(image);
  }

  /**
   * Starts or joins the pull of a registry's image, and waits a moment. Returns the image's local
   * reference, or empty while the pull continues.
   */
  Optional<String> pullBriefly(String image, String registryAuth) {
    Request request = new Request(image, registryAuth);
    // The next call must learn of a failure that comes between two calls.
    CompletableFuture<Image> pull = awaited.computeIfAbsent(request, this::shared);
    try {
      CompletableFuture<Optional<String>> pulled =
          pull.thenApply(found -> Optional.of(found.reference()));
      Optional<String> reference =
          Timeouts.completeAfter(pulled, Optional.empty(), BRIEF_WAIT_SECONDS, TimeUnit.SECONDS)
              .join();
      var _ =
          pull.handle((found, error) -> true)
              .thenRunAsync(
                  () -> awaited.remove(request, pull),
                  Timeouts.delayed(
                      reference.isPresent() ? 0 : BRIEF_WAIT_SECONDS, TimeUnit.SECONDS, executor));
      return reference;
    } catch (CompletionException e) {
      awaited.remove(request, pull);
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private CompletableFuture<Image> provide(Task task, String image) {
    Request request = new Request(image, registryAuth(task.getSpec().getContainer(), image));
    FallbackKey key =
        new FallbackKey(request, task.getServiceId(), task.getSpecVersion().getIndex());
    fallbacks
        .values()
        .removeIf(old -> clock.nanoTime() - old.sinceNanos() >= FALLBACK_REUSE.toNanos());
    Fallback recent = fallbacks.get(key);
    if (recent != null && local.has(recent.image().reference())) {
      return CompletableFuture.completedFuture(recent.image());
    }
    return shared(request)
        .thenApply(found -> {
          if (found.warning().isPresent()) {
            fallbacks.put(key, new Fallback(found, clock.nanoTime()));
          }
          return found;
        });
  }

  /**
   * Returns the service's credentials if {@code image} is in the same registry as the service's
   * image.
   */
  private static String registryAuth(ContainerSpec spec, String image) {
    String registry = ImageReference.parse(spec.getImage()).registry();
    return registry.equals(ImageReference.parse(image).registry())
        ? spec.getPullOptions().getRegistryAuth()
        : "";
  }

  private CompletableFuture<Image> shared(Request request) {
    CompletableFuture<Image> created = new CompletableFuture<>();
    CompletableFuture<Image> existing = running.putIfAbsent(request, created);
    if (existing != null) {
      return existing;
    }
    return created.completeAsync(
        () -> {
          try {
            return resolve(request);
          } finally {
            running.remove(request);
          }
        },
        executor);
  }

  private Image resolve(Request request) {
    String image = request.image();
    if (PushedReference.isPushed(image)) {
      return new Image(pushed.provide(image), Optional.empty());
    }
    Image found = preferLocal ? new Image(image, Optional.empty()) : fromRegistry(request);
    if (pushed.hides(found.reference())) {
      throw new EngineException("No such image: " + image);
    }
    return found;
  }

  private Image fromRegistry(Request request) {
    String image = request.image();
    boolean pinned = ImageReference.parse(image).digest().isPresent();
    if (ImageReference.isId(image) || (pinned && inventory.use(image))) {
      return new Image(image, Optional.empty());
    }
    long start = clock.nanoTime();
    Optional<PullFailure> failure =
        inventory.track(
            image,
            () ->
                downloads
                    .pull(image, request.registryAuth())
                    .flatMap(first -> retryWithNodeCredentials(request, first)));
    pulls.pulled(failure.isEmpty(), clock.nanoTime() - start);
    return failure.isEmpty()
        ? new Image(image, Optional.empty())
        : fallBack(image, failure.get().reason());
  }

  /**
   * Retries a pull with this node's registry login after any failure except a network error,
   * because registries may report denied access as "not found" or a rate limit.
   */
  private Optional<PullFailure> retryWithNodeCredentials(Request request, PullFailure first) {
    if (nodeCredentials.isEmpty() || first.unreachable()) {
      return Optional.of(first);
    }
    Optional<String> auth;
    try {
      auth = nodeCredentials.get().find(request.image());
    } catch (IOException e) {
      return Optional.of(first.withRetry(Reason.of(e)));
    }
    if (auth.isEmpty() || auth.get().equals(request.registryAuth())) {
      return Optional.of(first);
    }
    Optional<PullFailure> second = downloads.pull(request.image(), auth.get());
    if (second.isEmpty()) {
      LOG.info(
          "pulled image {} with this node's own registry credentials after the first attempt"
              + " failed: {}",
          request.image(),
          first.reason());
    }
    return second.map(again -> first.withRetry(again.reason()));
  }

  private Image fallBack(String image, String reason) {
    Optional<String> digest = ImageReference.parse(image).digest();
    Optional<String> found =
        !pushed.hides(image) && inventory.use(image)
            ? Optional.of(image)
            : digest.flatMap(local::withDigest);
    if (found.isEmpty()) {
      LOG.warn("cannot pull {}: {}", image, reason);
      throw new EngineException(TaskPhrase.PULL_FAILED.text(reason) + " (image " + image + ")");
    }
    String warning = LocalImageWarning.of(found.get(), digest.isPresent(), reason);
    LOG.warn("{}", warning);
    return new Image(found.get(), Optional.of(warning));
  }
}
