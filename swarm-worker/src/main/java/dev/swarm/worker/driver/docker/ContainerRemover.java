package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.worker.engine.support.OriginFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Removes a task's container with its anonymous volumes, except the kept ones. Blocks. */
record ContainerRemover(EngineApi api) {
  /**
   * Removes a container of the engine's list.
   *
   * @param force whether to kill a running container
   */
  void remove(JsonNode container, boolean force) {
    String path = "/containers/" + EngineApi.escape(container.path("Id").asText());
    String kill = force ? "&force=1" : "";
    List<String> unwanted =
        new ArrayList<>(
            container
                .path("Mounts")
                .valueStream()
                .map(mount -> mount.path("Name").asText())
                .filter(AnonymousVolumePolicy::isGeneratedName)
                .toList());
    if (!unwanted.removeIf(this::isKept)) {
      api.delete(path + "?v=1" + kill);
      return;
    }
    // The engine removes either all anonymous volumes or none.
    for (JsonNode mount : api.get(path + "/json").at("/HostConfig/Mounts")) {
      unwanted.remove(mount.path("Source").asText());
    }
    api.delete(path + "?v=0" + kill);
    unwanted.forEach(this::removeUnlessUsed);
  }

  private boolean isKept(String volume) {
    return api.find("/volumes/" + volume)
        .map(found -> Path.of(found.path("Mountpoint").asText()))
        .filter(data -> data.isAbsolute() && new OriginFile(data).isKept())
        .isPresent();
  }

  private void removeUnlessUsed(String volume) {
    try {
      api.delete("/volumes/" + volume);
    } catch (ApiException e) {
      if (e.status() != 404 && e.status() != 409) {
        throw e;
      }
    }
  }
}
