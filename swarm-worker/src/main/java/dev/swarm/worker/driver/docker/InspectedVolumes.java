package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.KeptMounts;
import dev.swarm.v1.AnonymousVolume;
import dev.swarm.worker.engine.support.AnonymousVolumeFinder;
import dev.swarm.worker.engine.support.OriginFile;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns the tasks' anonymous volumes from the inspections that the engine makes anyway.
 * Thread-safe.
 */
final class InspectedVolumes implements AnonymousVolumeFinder {
  private static final Logger LOG = LoggerFactory.getLogger(InspectedVolumes.class);

  /** Keeps a report within the managers' limit for a text. */
  private static final int TARGET_CHARS_MAX = 1000;

  record Volume(String name, String target, String directory) {}

  private record Container(
      boolean running,
      Instant created,
      Instant started,
      List<Volume> volumes,
      List<String> targets) {}

  private final Map<String, Container> byTask = new ConcurrentHashMap<>();

  void note(InspectedContainer container) {
    String task =
        container.inspected().at("/Config/Labels").path(DockerVolumeStore.TASK_LABEL).asText();
    if (!task.isEmpty()) {
      parse(container).ifPresent(parsed -> byTask.put(task, parsed));
    }
  }

  /** Returns the volumes that a container has written, or that this daemon cannot read. */
  static List<Volume> written(InspectedContainer inspected) {
    return parse(inspected).stream()
        .flatMap(container ->
            container.volumes().stream().filter(volume -> mayBeWritten(container, volume)))
        .toList();
  }

  private static boolean mayBeWritten(Container container, Volume volume) {
    try {
      Path data = Path.of(volume.directory());
      return !Files.isDirectory(data) || detector(container, volume, data).isWritten(data);
    } catch (IOException | InvalidPathException | UnsupportedOperationException e) {
      return true;
    }
  }

  /** Returns empty unless the container has started with a volume that may be anonymous. */
  private static Optional<Container> parse(InspectedContainer container) {
    JsonNode json = container.inspected();
    List<Volume> volumes =
        json.path("Mounts")
            .valueStream()
            .filter(InspectedVolumes::mayHaveData)
            .map(mount ->
                new Volume(
                    mount.path("Name").asText(), target(mount), mount.path("Source").asText()))
            .toList();
    if (volumes.isEmpty() || container.isNew()) {
      return Optional.empty();
    }
    Optional<Instant> created = InspectedContainer.time(json.path("Created"));
    Optional<Instant> started = InspectedContainer.time(json.at("/State/StartedAt"));
    if (created.isEmpty() || started.filter(created.get()::isBefore).isEmpty()) {
      return Optional.empty();
    }
    List<String> targets = json.path("Mounts").valueStream().map(InspectedVolumes::target).toList();
    return Optional.of(
        new Container(
            container.isRunning(), created.get(), started.orElseThrow(), volumes, targets));
  }

  void forget(String taskId) {
    byTask.remove(taskId);
  }

  private static boolean mayHaveData(JsonNode mount) {
    return AnonymousVolumePolicy.isGeneratedName(mount.path("Name").asText())
        && mount.path("Driver").asText().equals("local")
        && mount.path("RW").asBoolean()
        && target(mount).length() <= TARGET_CHARS_MAX
        && !AnonymousVolumePolicy.isTemporary(target(mount));
  }

  private static String target(JsonNode mount) {
    return mount.path("Destination").asText();
  }

  @Override
  public Set<String> runningTasks() {
    return byTask.entrySet().stream()
        .filter(entry -> entry.getValue().running())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  @Override
  public boolean hasVolumes(String taskId) {
    return byTask.containsKey(taskId);
  }

  @Override
  public List<AnonymousVolume> keepWritten(Task task) {
    Container container = byTask.get(task.getId());
    if (container == null) {
      return List.of();
    }
    List<AnonymousVolume> written = new ArrayList<>();
    for (Volume volume : container.volumes()) {
      try {
        if (KeptMounts.isAnonymousAt(task.getSpec(), volume.target())) {
          keepIfWritten(task, container, volume).ifPresent(written::add);
        }
      } catch (IOException | InvalidPathException | UnsupportedOperationException e) {
        LOG.warn(
            "cannot keep the anonymous volume at {} of task {}: {}",
            volume.target(),
            task.getId(),
            Reason.of(e));
      }
    }
    return written;
  }

  private Optional<AnonymousVolume> keepIfWritten(Task task, Container container, Volume volume)
      throws IOException {
    Path data = Path.of(volume.directory());
    // The engine may be on another machine, or belong to another user.
    if (!data.isAbsolute() || !Files.isDirectory(data)) {
      return Optional.empty();
    }
    OriginFile file = new OriginFile(data);
    if (!file.isKept() && !detector(container, volume, data).isWritten(data)) {
      return Optional.empty();
    }
    synchronized (this) {
      if (!file.isKept()) {
        file.write(
            AnonymousVolume.newBuilder()
                .setName(volume.name())
                .setTarget(volume.target())
                .setTaskId(task.getId())
                .setServiceId(task.getServiceId())
                .setNodeId(task.getNodeId())
                .build());
        LOG.info(
            "keeping volume {}, which task {} has written at {}",
            volume.name(),
            task.getId(),
            volume.target());
      }
    }
    return file.read();
  }

  private static WriteDetector detector(Container container, Volume volume, Path data) {
    Path root = Path.of(volume.target());
    Set<Path> mountPoints =
        container.targets().stream()
            .map(Path::of)
            .filter(target -> target.startsWith(root) && !target.equals(root))
            .map(target -> data.resolve(root.relativize(target)))
            .collect(Collectors.toSet());
    return new WriteDetector(container.created(), container.started(), mountPoints);
  }
}
