package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds existing volumes whose driver options differ from a task's. The engine applies options only
 * when it creates a volume, and ignores them afterwards without an error.
 */
record VolumeOptionsMismatchDetector(EngineApi api) {

  /** The local driver's options. Podman reports others, which it derives from these. */
  private static final Set<String> LOCAL_OPTIONS = Set.of("type", "device", "o", "size");

  /**
   * Returns a warning for each of a stack's volumes to which only its creator gave options. Blocks.
   *
   * @throws EngineException if the task would use other storage than its spec says
   */
  List<String> check(ContainerSpec spec) {
    return spec.getMountsList().stream()
        .filter(VolumeOptionsMismatchDetector::definesVolume)
        .flatMap(mount ->
            api
                .find("/volumes/" + EngineApi.escape(mount.getSource()))
                .flatMap(volume -> check(mount, volume))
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

  private static Optional<String> check(Mount mount, JsonNode volume) {
    Map<String, String> wanted = mount.getVolumeOptions().getDriverConfig().getOptionsMap();
    Map<String, String> actual = new HashMap<>();
    volume.path("Options").properties().forEach(o -> actual.put(o.getKey(), o.getValue().asText()));
    if (volume.path("Driver").asText().equals("local")) {
      actual.keySet().removeIf(name -> !LOCAL_OPTIONS.contains(name) && !wanted.containsKey(name));
    } else if (actual.isEmpty()) {
      // The engine does not know the options of a plugin's volume that another node created.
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
    String message =
        Printable.of(
            TaskPhrase.VOLUME_OPTIONS_DIFFER.text(
                mount.getSource(),
                ("(%s): give the volume a new name, remove it from the node, or declare it as"
                        + " external to use it as it is")
                    .formatted(String.join(", ", changed))));
    // An operator may create a stack's volume in advance, to choose where its data is.
    if (wanted.isEmpty() && !volume.path("Labels").has(StackLabel.KEY)) {
      return Optional.of(message);
    }
    throw new EngineException(message);
  }
}
