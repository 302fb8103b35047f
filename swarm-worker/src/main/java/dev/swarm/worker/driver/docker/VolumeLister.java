package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.Timeouts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Lists the engine's volumes. The engine asks every volume plugin, which may be stuck in one task's
 * mount, and another task's end is reported only after a listing. Blocks. Thread-safe.
 */
final class VolumeLister {
  private static final long PLUGIN_SECONDS_MAX = 2;

  private final Function<String, JsonNode> get;
  private volatile Optional<List<JsonNode>> lastOfPlugins = Optional.empty();
  private volatile CompletableFuture<?> late = CompletableFuture.completedFuture(null);

  VolumeLister(Function<String, JsonNode> get) {
    this.get = get;
  }

  /** Returns the current volumes of the local driver, and the last known ones of late plugins. */
  List<JsonNode> list() {
    Optional<List<JsonNode>> known = lastOfPlugins;
    if (known.isEmpty()) {
      return listAll();
    }
    if (late.isDone()) {
      CompletableFuture<List<JsonNode>> all =
          CompletableFuture.supplyAsync(this::listAll, NodeThreads::start);
      CompletableFuture<Boolean> answered = all.handle((volumes, error) -> error == null);
      if (Timeouts.completeAfter(answered, false, PLUGIN_SECONDS_MAX, TimeUnit.SECONDS).join()) {
        return all.join();
      }
      late = all;
    }
    List<JsonNode> volumes =
        new ArrayList<>(read("/volumes?filters=" + EngineNetworkManager.filter("driver", "local")));
    volumes.addAll(known.get());
    return volumes;
  }

  private List<JsonNode> listAll() {
    List<JsonNode> all = read("/volumes");
    lastOfPlugins =
        Optional.of(
            all.stream().filter(one -> !one.path("Driver").asText().equals("local")).toList());
    return all;
  }

  private List<JsonNode> read(String path) {
    return get.apply(path).path("Volumes").valueStream().toList();
  }
}
