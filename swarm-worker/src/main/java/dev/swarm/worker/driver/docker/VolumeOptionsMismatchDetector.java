package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.StackLabel;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds existing volumes whose driver options differ from a task's. The engine applies options only
 * when it creates a volume, and ignores them afterwards without an error.
 */
record VolumeOptionsMismatchDetector(EngineApi api) {

  /** Returns a warning for each volume whose driver options differ from {@code spec}. Blocks. */
  List<String> warnings(ContainerSpec spec) {
    return spec.getMountsList().stream()
        .filter(VolumeOptionsMismatchDetector::definesVolume)
        .flatMap(mount ->
            api
                .find("/volumes/" + EngineApi.escape(mount.getSource()))
                .flatMap(volume -> warning(mount, volume))
                .stream())
        .distinct()
        .toList();
  }

  private static boolean definesVolume(Mount mount) {
    Mount.VolumeOptions options = mount.getVolumeOptions();
    return mount.getType() == Mount.Type.VOLUME
        && !mount.getSource().isEmpty()
        && (options.getDriverConfig().getOptionsCount() > 0
            || options.containsLabels(StackLabel.KEY));
  }

  private static Optional<String> warning(Mount mount, JsonNode volume) {
    Map<String, String> wanted = mount.getVolumeOptions().getDriverConfig().getOptionsMap();
    Map<String, String> actual = new HashMap<>();
    volume.path("Options").properties().forEach(o -> actual.put(o.getKey(), o.getValue().asText()));
    // The engine does not know the options of a plugin's volume that another node created.
    if (actual.isEmpty() && !volume.path("Driver").asText().equals("local")) {
      return Optional.empty();
    }
    // Only the names are reported: the values may contain passwords.
    List<String> changed =
        Stream.concat(wanted.keySet().stream(), actual.keySet().stream())
            .filter(name -> !Objects.equals(wanted.get(name), actual.get(name)))
            .distinct()
            .sorted()
            .toList();
    if (changed.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Printable.of(
            ("volume %s already exists with different driver options (%s), which stay in effect; to"
                    + " apply the new options, use a new volume name or remove the volume from the"
                    + " node")
                .formatted(mount.getSource(), String.join(", ", changed))));
  }
}
