package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.host.Timeouts;
import docker.swarmkit.v1.VolumeDescription;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Describes the engine's volumes that may be shared, so that the managers can classify them. */
final class VolumeDescriptions {
  /** With these limits the list takes less than half of a node description's size limit. */
  private static final int COUNT_MAX = 200;

  private static final int BYTES_MAX = 300;

  private static final Pattern ANONYMOUS = Pattern.compile("[0-9a-f]{64}");

  private final Supplier<CompletionStage<JsonNode>> list;
  private volatile List<VolumeDescription> last = List.of();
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
      listing = list.get().thenAccept(reply -> last = of(reply)).toCompletableFuture();
    }
    return Timeouts.completeAfter(listing.handle((_, error) -> last), last, 1, TimeUnit.SECONDS)
        .join();
  }

  static List<VolumeDescription> of(JsonNode reply) {
    return reply
        .path("Volumes")
        .valueStream()
        .map(VolumeDescriptions::describe)
        .filter(volume -> !ANONYMOUS.matcher(volume.getName()).matches())
        .filter(volume -> Storage.of(volume) != Storage.LOCAL)
        .filter(volume -> volume.getSerializedSize() <= BYTES_MAX)
        .sorted(Comparator.comparing(VolumeDescription::getName))
        .limit(COUNT_MAX)
        .toList();
  }

  private static VolumeDescription describe(JsonNode volume) {
    JsonNode options = volume.path("Options");
    return Storage.describe(
        volume.path("Name").asText(),
        volume.path("Driver").asText(),
        Map.of("type", options.path("type").asText(), "o", options.path("o").asText()));
  }
}
