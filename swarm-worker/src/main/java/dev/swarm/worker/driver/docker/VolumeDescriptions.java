package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.host.Timeouts;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.VolumeDescription;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Describes the engine's volumes that have a driver or a file system type, so that the managers can
 * classify them.
 */
final class VolumeDescriptions {
  /** With these limits the list takes less than half of a node description's size limit. */
  private static final int COUNT_MAX = 200;

  private static final int BYTES_MAX = 300;

  private static final int BOUND_COUNT_MAX = 100;

  private static final Pattern ANONYMOUS = Pattern.compile("[0-9a-f]{64}");

  private final Supplier<CompletionStage<JsonNode>> list;
  private volatile List<VolumeDescription> last = List.of();
  private volatile Map<String, String> boundPaths = Map.of();
  private CompletableFuture<?> listing = CompletableFuture.completedFuture(null);

  /** Creates the describer. {@code list} starts the request {@code GET /volumes}. */
  VolumeDescriptions(Supplier<CompletionStage<JsonNode>> list) {
    this.list = list;
  }

  /**
   * Returns the volumes, or the last known ones if the engine does not list them within a second.
   * The engine asks every volume plugin, and a broken plugin must not make the node unavailable.
   */
  synchronized List<VolumeDescription> get() {
    if (listing.isDone()) {
      listing = list.get().thenAccept(this::remember).toCompletableFuture();
    }
    return Timeouts.completeAfter(listing.handle((_, error) -> last), last, 1, TimeUnit.SECONDS)
        .join();
  }

  private void remember(JsonNode reply) {
    Map<String, String> paths = new HashMap<>();
    for (JsonNode volume : reply.path("Volumes")) {
      JsonNode options = volume.path("Options");
      HostData.boundPath(
              volume.path("Driver").asText(),
              options.path("o").asText(),
              options.path("device").asText())
          .ifPresent(path -> paths.put(volume.path("Name").asText(), path));
    }
    boundPaths = paths;
    last = of(reply);
  }

  /** Returns those of the last listed volumes that are bound to a path on a shared mount. */
  List<String> boundTo(Map<String, Boolean> sharedMounts) {
    NodeDescription.Builder node = NodeDescription.newBuilder();
    node.getEngineBuilder().putAllSharedMounts(sharedMounts);
    return boundPaths.entrySet().stream()
        .filter(volume -> HostData.isOnSharedMount(node.build(), volume.getValue()))
        .map(Map.Entry::getKey)
        .filter(name -> name.length() <= BYTES_MAX)
        .sorted()
        .limit(BOUND_COUNT_MAX)
        .toList();
  }

  static List<VolumeDescription> of(JsonNode reply) {
    return reply
        .path("Volumes")
        .valueStream()
        .map(VolumeDescriptions::describe)
        .filter(volume -> !ANONYMOUS.matcher(volume.getName()).matches())
        .filter(volume -> !isLocal(volume) || !volume.getType().isEmpty())
        .filter(volume -> volume.getSerializedSize() <= BYTES_MAX)
        // Shared volumes come first, so that the limit drops local ones.
        .sorted(
            Comparator.comparing(VolumeDescriptions::isLocal)
                .thenComparing(VolumeDescription::getName))
        .limit(COUNT_MAX)
        .toList();
  }

  private static boolean isLocal(VolumeDescription volume) {
    return Storage.of(volume) == Storage.LOCAL;
  }

  private static VolumeDescription describe(JsonNode volume) {
    JsonNode options = volume.path("Options");
    return Storage.describe(
        volume.path("Name").asText(),
        volume.path("Driver").asText(),
        Map.of("type", options.path("type").asText(), "o", options.path("o").asText()));
  }
}
