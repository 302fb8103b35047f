package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.v1.UnsavedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the data that the engine's containers mount. Reads the volumes once, so use it briefly. */
final class ContainerData {
  private static final String SERVICE_LABEL = ContainerCreateRequest.LABEL + "service.name";

  /** Enough for a disk that must spin up. */
  private static final Duration PATHS_LIMIT = Duration.ofSeconds(30);

  private final EngineApi api;
  private final Map<String, Optional<String>> boundPaths = new HashMap<>();
  private final RealPaths realPaths;

  ContainerData(EngineApi api) {
    this(api, PATHS_LIMIT);
  }

  /** Host paths that are not resolved within {@code pathsLimit} are compared by their names. */
  ContainerData(EngineApi api, Duration pathsLimit) {
    this.api = api;
    this.realPaths = new RealPaths(pathsLimit);
  }

  /** Whether a listed container's mount uses the named volume or host path. */
  boolean uses(JsonNode mount, String name) {
    return switch (TaskData.named(name)) {
      case TaskData.HostPath(String path) -> usesPath(mount, path);
      case TaskData.Volume(String volume) -> mount.path("Name").asText().equals(volume);
    };
  }

  private boolean usesPath(JsonNode mount, String name) {
    return (mount.path("Type").asText().equals("bind")
            ? Optional.of(mount.path("Source").asText())
            : boundPath(mount))
        .map(
            path -> new HostPathMount(realPaths.resolve(path), mount.path("RW").asBoolean(), false))
        .filter(found -> HostData.isData(found) && HostData.uses(found, realPaths.resolve(name)))
        .isPresent();
  }

  private Optional<String> boundPath(JsonNode mount) {
    if (!mount.path("Driver").asText().equals("local")) {
      return Optional.empty();
    }
    return boundPaths.computeIfAbsent(
        mount.path("Name").asText(),
        name ->
            api.find("/volumes/" + EngineApi.escape(name))
                .flatMap(volume ->
                    HostData.boundPath(
                        "local",
                        volume.at("/Options/o").asText(),
                        volume.at("/Options/device").asText())));
  }

  /** Returns the names of the running containers that use a host path. */
  List<String> users(String path) {
    return api.get("/containers/json")
        .valueStream()
        .filter(container ->
            container.path("Mounts").valueStream().anyMatch(mount -> uses(mount, path)))
        .map(container -> container.path("Names").path(0).asText().replaceFirst("^/", ""))
        .toList();
  }

  /** Looks at the newest container of each service, which may be a job's that has ended. */
  List<UnsavedData> unsaved() {
    List<UnsavedData> found = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (JsonNode container :
        api.get(
            "/containers/json?all=1&filters="
                + EngineNetworkManager.filter("label", SERVICE_LABEL))) {
      UnsavedData.Builder data =
          UnsavedData.newBuilder()
              .setService(container.path("Labels").path(SERVICE_LABEL).asText());
      if (!seen.add(data.getService())) {
        continue;
      }
      for (JsonNode mount : container.path("Mounts")) {
        if (AnonymousVolumePolicy.isGeneratedName(mount.path("Name").asText())) {
          found.add(
              data.setKind(UnsavedData.Kind.ANONYMOUS_VOLUME)
                  .setName(mount.path("Destination").asText())
                  .build());
        }
        if (isReplaced(container, mount)) {
          found.add(
              data.setKind(UnsavedData.Kind.REPLACED_PATH)
                  .setName(mount.path("Source").asText())
                  .build());
        }
        boundPath(mount)
            .ifPresent(path ->
                found.add(data.setKind(UnsavedData.Kind.BOUND_VOLUME).setName(path).build()));
      }
    }
    return found;
  }

  /** A bind mount keeps its file or directory, whatever has the source's name now. */
  private boolean isReplaced(JsonNode container, JsonNode mount) {
    String source = mount.path("Source").asText();
    if (!mount.path("Type").asText().equals("bind")
        || !mount.path("RW").asBoolean()
        || !HostData.isData(new HostPathMount(source, true, false))) {
      return false;
    }
    String id = container.path("Id").asText();
    String process =
        "/proc/"
            + api.find("/containers/" + id + "/json")
                .map(found -> found.at("/State/Pid").asInt())
                .orElse(0);
    try {
      // In another PID namespace, the number is that of an unrelated process.
      return Files.readString(Path.of(process, "cgroup")).contains(id)
          && !Files.isSameFile(
              Path.of(source), Path.of(process, "root", mount.path("Destination").asText()));
    } catch (IOException | InvalidPathException e) {
      return false;
    }
  }
}
