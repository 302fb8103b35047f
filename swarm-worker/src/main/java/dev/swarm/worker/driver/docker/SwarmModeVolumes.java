package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.AnonymousData;
import java.util.ArrayList;
import java.util.List;

/** Finds the anonymous volumes that the tasks of Docker's own swarm mode have written. */
public final class SwarmModeVolumes {
  private static final String SERVICE_LABEL = "com.docker.swarm.service.name";

  private SwarmModeVolumes() {}

  /** Includes the containers that have stopped. Blocks. */
  public static List<AnonymousData> written(EngineApi api) {
    List<AnonymousData> found = new ArrayList<>();
    for (JsonNode listed : api.get("/containers/json?all=1")) {
      String service = listed.path("Labels").path(SERVICE_LABEL).asText();
      if (!service.isEmpty() && !listed.path("Mounts").isEmpty()) {
        api.find("/containers/" + EngineApi.escape(listed.path("Id").asText()) + "/json")
            .ifPresent(json -> found.addAll(written(service, new InspectedContainer(json))));
      }
    }
    return found;
  }

  private static List<AnonymousData> written(String service, InspectedContainer container) {
    JsonNode json = container.inspected();
    List<String> named = json.at("/HostConfig/Mounts").findValuesAsText("Source");
    return InspectedVolumes.written(container).stream()
        .filter(volume -> !named.contains(volume.name()))
        .map(volume ->
            new AnonymousData(
                service,
                container.id(),
                json.path("Image").asText(),
                container.isRunning(),
                volume.name(),
                volume.target()))
        .toList();
  }
}
