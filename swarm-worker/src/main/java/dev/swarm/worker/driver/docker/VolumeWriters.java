package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.worker.engine.support.BackupTools;
import java.util.Set;
import java.util.TreeSet;

/** The IDs of the containers that mount some volumes or host paths for writing, by their state. */
record VolumeWriters(Set<String> running, Set<String> paused, Set<String> exited) {
  static VolumeWriters list(EngineApi api, Set<String> volumes) {
    VolumeWriters writers = new VolumeWriters(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    ContainerData data = new ContainerData(api);
    for (JsonNode container : api.get("/containers/json?all=1")) {
      boolean writes =
          container
              .path("Mounts")
              .valueStream()
              .anyMatch(mount ->
                  mount.path("RW").asBoolean()
                      && volumes.stream().anyMatch(name -> data.uses(mount, name)));
      if (writes) {
        String id = container.path("Id").asText();
        switch (container.path("State").asText()) {
          case "running" -> writers.running.add(id);
          case "paused" -> writers.paused.add(id);
          case "exited" -> writers.exited.add(id);
          default -> {}
        }
      }
    }
    return writers;
  }

  /** Pauses the running containers, except for those that exit first. Returns the new states. */
  VolumeWriters pause(EngineApi api) throws BackupTools.DisturbedException {
    VolumeWriters after = new VolumeWriters(Set.of(), new TreeSet<>(paused), new TreeSet<>(exited));
    for (String id : running) {
      try {
        api.post("/containers/" + id + "/pause");
        after.paused.add(id);
      } catch (ApiException e) {
        if (e.isUnanswered()) {
          throw e;
        }
        // The engine learns of an exit a moment after the runtime does.
        if (isRunning(api, id)) {
          throw new BackupTools.DisturbedException("cannot pause a writer: " + e.text());
        }
        after.exited.add(id);
      }
    }
    return after;
  }

  private static boolean isRunning(EngineApi api, String id) {
    return api.find("/containers/" + id + "/json")
        .filter(container -> container.at("/State/Running").asBoolean())
        .isPresent();
  }

  /**
   * Whether no writer runs now, or has run since {@code earlier}. A container that has exited since
   * then must have run in between.
   */
  boolean noneRanSince(VolumeWriters earlier) {
    return running.isEmpty() && paused.equals(earlier.paused) && earlier.exited.containsAll(exited);
  }
}
