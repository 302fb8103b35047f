package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Timestamp;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.io.Disk;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.operation.image.ImageKeys;
import dev.swarm.v1.NodeImage;
import dev.swarm.v1.NodeImages;
import dev.swarm.v1.RemoveImageResponse;
import docker.swarmkit.v1.Task;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which of Docker Engine's images Swarm pulled and uses, and removes them on request. Calls
 * block and throw {@link ApiException}. Thread-safe.
 */
final class ImageInventory {
  private static final Logger LOG = LoggerFactory.getLogger(ImageInventory.class);

  /** Leaves room for the other fields of the answer. */
  private static final int LIST_BYTES_MAX = AgentMethod.ANSWER_BYTES_MAX - 1024;

  private final EngineApi api;
  private final EngineDiskMonitor disk;
  private final Clock clock;
  private final PulledImages pulled;

  /** Orders the removals. No task takes it: the engine makes a removal wait for a hanging start. */
  private final ReentrantLock removal = new ReentrantLock(true);

  /** The keys of an image that may be losing a name. Only the tasks that use the image wait. */
  private record Deletion(List<String> keys, CompletableFuture<Void> over) {}

  private volatile Deletion deletion =
      new Deletion(List.of(), CompletableFuture.completedFuture(null));

  /** The keys of the images of the tasks whose containers are being prepared. */
  private final Map<Object, List<String>> starting = new ConcurrentHashMap<>();

  ImageInventory(EngineApi api, EngineDiskMonitor disk, Disk records, Clock clock) {
    this.api = api;
    this.disk = disk;
    this.clock = clock;
    pulled = new PulledImages(records, clock);
  }

  /** Keeps a task's images while {@code prepare} pulls them and creates the container. */
  <T> T keepFor(Task task, Supplier<T> prepare) {
    Object call = new Object();
    List<String> keys = ImageKeys.of(task.getSpec()).toList();
    starting.put(call, keys);
    try {
      // A later deletion sees the keys.
      Deletion earlier = deletion;
      if (!Collections.disjoint(keys, earlier.keys())) {
        earlier.over().join();
      }
      return prepare.get();
    } finally {
      starting.remove(call);
    }
  }

  /** Returns whether the engine has the image, and records the use. */
  boolean use(String reference) {
    Optional<String> id = idOf(reference);
    id.ifPresent(pulled::markUsed);
    return id.isPresent();
  }

  /**
   * Runs a pull, and records its image unless the engine had that image before, under any name. The
   * pull's own messages cannot tell: they also report a new name as a newer image. Listing all
   * images is slow, so a name that exists is compared only with its own image.
   */
  Optional<PullFailure> track(String reference, Supplier<Optional<PullFailure>> pull) {
    Set<String> recorded = pulled.ids();
    Optional<Set<String>> before =
        idOf(reference)
            .map(Set::of)
            .or(() -> api.find("/images/json?all=1").map(all -> forgetMissing(recorded, all)));
    return recordUnlessIn(before, reference, pull);
  }

  /** Like {@link #track(String, Supplier)}, for an image that will have one of these IDs. */
  Optional<PullFailure> track(
      String reference, List<String> ids, Supplier<Optional<PullFailure>> pull) {
    Set<String> before = ids.stream().flatMap(id -> idOf(id).stream()).collect(Collectors.toSet());
    return recordUnlessIn(Optional.of(before), reference, pull);
  }

  private Optional<PullFailure> recordUnlessIn(
      Optional<Set<String>> before, String reference, Supplier<Optional<PullFailure>> pull) {
    Optional<PullFailure> failure = pull.get();
    if (failure.isEmpty()) {
      idOf(reference)
          .filter(id ->
              pulled.ids().contains(id) || before.filter(ids -> !ids.contains(id)).isPresent())
          .ifPresent(id -> pulled.add(id, reference));
    }
    return failure;
  }

  private Optional<String> idOf(String reference) {
    return api.find("/images/" + DockerImageStore.inPath(reference) + "/json")
        .map(ImageInventory::id);
  }

  /**
   * Drops the records of the images that someone else removed, and returns the IDs of the images.
   *
   * @param recorded read before {@code images}, which may lack the image of a concurrent pull
   */
  private Set<String> forgetMissing(Set<String> recorded, JsonNode images) {
    Set<String> present = images.valueStream().map(ImageInventory::id).collect(Collectors.toSet());
    recorded.stream().filter(id -> !present.contains(id)).forEach(pulled::forget);
    return present;
  }

  NodeImages list() {
    Set<String> recorded = pulled.ids();
    JsonNode listed = api.get("/images/json");
    forgetMissing(recorded, listed);
    Set<String> used = used();
    // If the list is cut, successive clean-ups still reach every unused image.
    List<NodeImage> images =
        listed
            .valueStream()
            .map(image -> describe(image, used))
            .sorted(
                Comparator.comparing((NodeImage image) -> !isRemovable(image))
                    .thenComparingLong(image -> image.getLastUsedAt().getSeconds()))
            .toList();
    NodeImages.Builder answer = NodeImages.newBuilder();
    int bytes = 0;
    for (NodeImage image : images) {
      bytes += CodedOutputStream.computeMessageSize(NodeImages.IMAGES_FIELD_NUMBER, image);
      if (bytes > LIST_BYTES_MAX) {
        break;
      }
      answer.addImages(image);
    }
    return answer
        .setOmitted(images.size() - answer.getImagesCount())
        .setDiskUsedPercent(disk.imagesUsedPercent())
        .setNow(timestamp(clock.now()))
        .build();
  }

  /** Returns the keys of the images that containers and starting tasks use. */
  private Set<String> used() {
    // In this order, because a task has its container before it stops being a starting task.
    Set<String> used = new HashSet<>();
    starting.values().forEach(used::addAll);
    for (JsonNode container : api.get("/containers/json?all=1")) {
      used.add(ImageKeys.of(container.path("ImageID").asText()));
      // The engine itself protects only the images that are mounted by ID.
      for (JsonNode mount : container.path("Mounts")) {
        if (mount.path("Type").asText().equals("image")) {
          used.add(ImageKeys.of(mount.path("Name").asText()));
        }
      }
    }
    return used;
  }

  private NodeImage describe(JsonNode json, Set<String> used) {
    // Older engines give an untagged image a placeholder, and the containerd store repeats digests.
    List<String> names =
        Stream.concat(json.path("RepoTags").valueStream(), json.path("RepoDigests").valueStream())
            .map(JsonNode::asText)
            .filter(name -> !name.startsWith("<none>") && !ImageReference.isId(name))
            .distinct()
            .toList();
    NodeImage.Builder image =
        NodeImage.newBuilder()
            .setId(id(json))
            .addAllNames(names)
            .setSizeBytes(json.path("Size").asLong());
    if (ImageKeys.of(image.build()).anyMatch(used::contains)) {
      image.setInUse(true);
      pulled.markUsed(image.getId());
    }
    pulled
        .lastUse(image.getId(), names)
        .ifPresent(at -> image.setPulled(true).setLastUsedAt(timestamp(at)));
    return image.build();
  }

  private static boolean isRemovable(NodeImage image) {
    return image.getPulled() && !image.getInUse();
  }

  RemoveImageResponse remove(String id) {
    RemoveImageResponse.Builder answer = RemoveImageResponse.newBuilder();
    removal.lock();
    try {
      answer.setRemoved(pulled.ids().contains(id) && removeNames(id));
    } catch (ApiException e) {
      if (e.isUnanswered()) {
        throw e;
      }
      answer.setError(Excerpt.of(e.text(), AgentMethod.ERROR_BYTES_MAX));
    } finally {
      removal.unlock();
    }
    return answer.setDiskUsedPercent(disk.imagesUsedPercent()).build();
  }

  /**
   * The engine deletes an image with its last name. A removal by ID would need force if there are
   * several names, and would take along a name that a concurrent pull has just added.
   */
  private boolean removeNames(String id) {
    Set<String> deleted = new LinkedHashSet<>();
    for (Optional<JsonNode> json = inspect(id); json.isPresent(); json = inspect(id)) {
      NodeImage image = describe(json.get(), Set.of());
      String name = image.getNamesCount() == 0 ? id : image.getNames(0);
      CompletableFuture<Void> over = new CompletableFuture<>();
      deletion = new Deletion(ImageKeys.of(image).toList(), over);
      try {
        if (!isRemovable(describe(json.get(), used())) || !deleted.add(name)) {
          return false;
        }
        api.delete("/images/" + DockerImageStore.inPath(name) + "?noprune=1");
      } finally {
        over.complete(null);
      }
    }
    pulled.forget(id);
    if (!deleted.isEmpty()) {
      LOG.info("removed the unused image {}", String.join(", ", deleted));
    }
    return !deleted.isEmpty();
  }

  private Optional<JsonNode> inspect(String id) {
    try {
      return Optional.of(api.get("/images/" + id + "/json"));
    } catch (ApiException e) {
      if (e.status() == 404) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Podman omits the prefix in some responses. */
  private static String id(JsonNode image) {
    return ImageKeys.of(image.path("Id").asText());
  }

  private static Timestamp timestamp(Instant at) {
    return Timestamp.newBuilder().setSeconds(at.getEpochSecond()).build();
  }
}
