package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.host.image.LoopbackHttpServer;
import dev.swarm.worker.api.ImagePulls;
import dev.swarm.worker.engine.EngineException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Brings pushed images from the managers to the engine. The engine pulls them, because only a pull
 * verifies every digest and skips present layers with both of Docker's image stores. Thread-safe.
 */
final class PushedImagePuller {
  private static final Pattern ID_PREFIX = Pattern.compile("(sha256:)?[0-9a-f]+");

  private final EngineApi api;
  private final ImageInventory inventory;
  private final ImagePullClient downloads;
  private final ImagePulls pulls;
  private final Executor executor;
  private final Clock clock;
  private final PushedImageNames names;
  private volatile Supplier<Optional<AgentLink>> session = Optional::empty;

  PushedImagePuller(
      EngineApi api,
      ImageInventory inventory,
      ImagePullClient downloads,
      ImagePulls pulls,
      Executor executor,
      Clock clock) {
    this.api = api;
    this.inventory = inventory;
    this.downloads = downloads;
    this.pulls = pulls;
    this.executor = executor;
    this.clock = clock;
    names = new PushedImageNames(() -> api.find("/images/json").map(LocalImageFinder::byDigest));
  }

  void connect(Supplier<Optional<AgentLink>> agent) {
    session = agent;
  }

  /** Returns the engine's name for a pushed image, after a pull if the engine lacks the image. */
  String provide(String image) {
    String digest =
        ImageReference.parse(image)
            .digest()
            .orElseThrow(() -> failed(image, "the managers do not support pushed images"));
    return names.find(digest).filter(inventory::use).orElseGet(() -> pull(image, digest));
  }

  private String pull(String image, String digest) {
    long start = clock.nanoTime();
    boolean succeeded = false;
    try (ManagerBlobs blobs = new ManagerBlobs(session, digest, clock);
        LoopbackHttpServer server = new LoopbackHttpServer()) {
      ByteString content = blobs.read(digest, 0).getData();
      String manifest = PushedImage.digestOf(content);
      if (!PushedImage.publicDigest(manifest).equals(digest)) {
        throw new IOException("the manifest does not match the image's digest");
      }
      LoopbackRegistry registry = new LoopbackRegistry(blobs::read, UUID.randomUUID().toString());
      server.start(registry, executor);
      String local = server.address() + "/" + ImageReference.parse(image).name() + "@" + manifest;
      // An image's ID is the digest of its manifest or, in the classic store, of its config.
      String config = EngineApi.JSON.readTree(content.newInput()).at("/config/digest").asText();
      Optional<PullFailure> failure =
          inventory.track(
              local,
              List.of(manifest, config),
              () -> downloads.pull(local, registry.credentials(server.address()).encoded()));
      if (failure.isPresent()) {
        throw failed(
            image,
            registry
                .failure()
                .orElse(
                    failure.get().reason()
                        + (failure.get().unreachable()
                            ? "; a pushed image needs an engine in the swarm daemon's network"
                                + " namespace"
                            : "")));
      }
      succeeded = true;
      names.pulled(digest, local);
      return local;
    } catch (IOException e) {
      throw failed(image, Reason.of(e));
    } finally {
      pulls.pulled(succeeded, clock.nanoTime() - start);
    }
  }

  /**
   * Whether a spec must not use this name or ID, because it may be a pushed image's. The managers
   * check a stack's access only for the pushed name. An unknown ID prefix counts too, or errors
   * would reveal a pushed image's ID digit by digit.
   */
  boolean hides(String local) {
    if (!ID_PREFIX.matcher(local).matches()) {
      return PushedReference.isOnNode(local);
    }
    return api.find("/images/" + local + "/json")
        .map(found ->
            Stream.concat(
                    found.path("RepoTags").valueStream(), found.path("RepoDigests").valueStream())
                .map(JsonNode::asText)
                .toList())
        .map(names -> !names.isEmpty() && names.stream().allMatch(PushedReference::isOnNode))
        .orElse(!ImageReference.isId(local));
  }

  private static EngineException failed(String image, String reason) {
    return new EngineException(TaskPhrase.PULL_FAILED.text(reason) + " (image " + image + ")");
  }
}
