package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.v1.AnonymousVolume;
import dev.swarm.v1.ComposeContainer;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.VolumeStore.Use;
import dev.swarm.worker.engine.support.AnonymousVolumeFinder;
import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.engine.support.ExtendedVolumeStore;
import dev.swarm.worker.engine.support.NameHolder;
import dev.swarm.worker.engine.support.OriginFile;
import dev.swarm.worker.engine.support.VolumeHolder;
import docker.swarmkit.v1.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Manages volumes through the Docker Engine API. */
record DockerVolumeStore(
    EngineApi api,
    Consumer<Runnable> listeners,
    Optional<BackupTools> backupTools,
    Optional<NameHolder> nameHolder,
    Optional<VolumeHolder> volumeHolder,
    Optional<AnonymousVolumeFinder> anonymousVolumes,
    AtomicReference<Consumer<String>> taskRemovalListener)
    implements ExtendedVolumeStore {
  /** Selects the events after which the node may have other volumes or other data. */
  static final String EVENTS =
      "{\"type\":[\"volume\",\"plugin\"],\"event\":[\"create\",\"unmount\",\"destroy\",\"prune\",\"enable\",\"disable\"]}";

  static final String TASK_LABEL = ContainerCreateRequest.LABEL + "task.id";

  DockerVolumeStore(
      EngineApi api,
      Consumer<Runnable> listeners,
      Optional<BackupTools> backupTools,
      Optional<NameHolder> nameHolder,
      Optional<VolumeHolder> volumeHolder,
      Optional<AnonymousVolumeFinder> anonymousVolumes) {
    this(
        api,
        listeners,
        backupTools,
        nameHolder,
        volumeHolder,
        anonymousVolumes,
        new AtomicReference<>(_ -> {}));
  }

  @Override
  public List<Volume> list() {
    return api.volumes().list().stream()
        .map(this::volume)
        .filter(volume -> !isAnonymous(volume) || isKept(volume))
        .toList();
  }

  private static boolean isAnonymous(Volume volume) {
    return AnonymousVolumePolicy.isGeneratedName(volume.name());
  }

  private static boolean isKept(Volume volume) {
    return volume.directory().map(OriginFile::new).filter(OriginFile::isKept).isPresent();
  }

  @Override
  public Optional<Volume> find(String name) {
    return inspect(name).map(this::volume);
  }

  @Override
  public Optional<String> boundPath(String name) {
    return inspect(name)
        .flatMap(volume ->
            HostData.boundPath(
                volume.path("Driver").asText(),
                volume.at("/Options/o").asText(),
                volume.at("/Options/device").asText()));
  }

  private Optional<JsonNode> inspect(String name) {
    return EngineCallRunner.answered(() -> api.find("/volumes/" + EngineApi.escape(name)))
        .filter(found -> found.path("Name").asText().equals(name));
  }

  @Override
  public void whenChanged(Runnable changed) {
    listeners.accept(changed);
  }

  private Volume volume(JsonNode volume) {
    Map<String, String> labels = new HashMap<>();
    volume.path("Labels").properties().forEach(l -> labels.put(l.getKey(), l.getValue().asText()));
    String driver = volume.path("Driver").asText();
    // With options, the mount point has the data only while a container runs. The mount point of
    // an engine that is reached over TCP may be on another machine.
    boolean plain =
        driver.equals("local")
            && volume.path("Options").isEmpty()
            && "unix".equals(api.address().getScheme());
    Path directory = Path.of(volume.path("Mountpoint").asText());
    return new Volume(
        volume.path("Name").asText(),
        driver,
        Map.copyOf(labels),
        Optional.of(directory).filter(at -> plain && at.isAbsolute() && Files.isDirectory(at)));
  }

  @Override
  public boolean sharesHostPaths() {
    return sharesHostPaths(api, EngineCallRunner.answered(() -> api.settings().info()));
  }

  static boolean sharesHostPaths(EngineApi api, JsonNode info) {
    // A socket can also lead out of a container, or into a virtual machine.
    Path root = Path.of(info.path("DockerRootDir").asText());
    return "unix".equals(api.address().getScheme()) && root.isAbsolute() && Files.isDirectory(root);
  }

  @Override
  public List<Use> uses() {
    List<Use> uses = new ArrayList<>();
    for (JsonNode container : api.get("/containers/json")) {
      if (HolderContainer.isHolder(container)) {
        continue;
      }
      String name = container.path("Names").path(0).asText().replaceFirst("^/", "");
      boolean isTask = container.path("Labels").has(TASK_LABEL);
      for (JsonNode mount : container.path("Mounts")) {
        if (mount.path("Type").asText().equals("volume")) {
          uses.add(
              new Use(mount.path("Name").asText(), name, isTask, mount.path("RW").asBoolean()));
        }
      }
    }
    return uses;
  }

  @Override
  public List<ComposeContainer> composeContainers(String project) {
    ObjectNode filters = EngineApi.JSON.createObjectNode();
    // Any container inherits the project label from an image that Compose built, but not the hash.
    filters
        .putArray("label")
        .add("com.docker.compose.project=" + project)
        .add("com.docker.compose.config-hash");
    return api.get("/containers/json?all=1&filters=" + EngineApi.escape(filters.toString()))
        .valueStream()
        .filter(container -> !container.path("Labels").has(TASK_LABEL))
        .filter(container -> !DockerNameHolder.isHolder(container))
        .map(DockerVolumeStore::composeContainer)
        .toList();
  }

  private static ComposeContainer composeContainer(JsonNode json) {
    ComposeContainer.Builder container =
        ComposeContainer.newBuilder()
            .setName(json.path("Names").path(0).asText().replaceFirst("^/", ""))
            .setId(json.path("Id").asText())
            .setService(json.path("Labels").path("com.docker.compose.service").asText())
            .setNeverStarted(json.path("State").asText().equals("created"))
            .setRunning(json.path("State").asText().matches("running|paused|restarting"));
    json.at("/NetworkSettings/Networks").fieldNames().forEachRemaining(container::addNetworks);
    for (JsonNode mount : json.path("Mounts")) {
      if (mount.path("Type").asText().equals("bind") && mount.path("RW").asBoolean()) {
        container.putBinds(mount.path("Destination").asText(), mount.path("Source").asText());
      } else if (mount.path("Type").asText().equals("volume")) {
        container.addVolumes(mount.path("Name").asText());
      }
    }
    return container.build();
  }

  @Override
  public Volume create(String name, Map<String, String> labels) {
    ObjectNode request = EngineApi.JSON.createObjectNode().put("Name", name).put("Driver", "local");
    labels.forEach(request.putObject("Labels")::put);
    Volume volume = volume(api.post("/volumes/create", request));
    if (isAnonymous(volume) && !isKept(volume) && volume.directory().isPresent()) {
      try {
        new OriginFile(volume.directory().get()).write(AnonymousVolume.getDefaultInstance());
      } catch (IOException e) {
        throw new EngineException("cannot mark volume %s: %s".formatted(name, Reason.of(e)), e);
      }
    }
    return volume;
  }

  @Override
  public void remove(String name) {
    String path = "/volumes/" + EngineApi.escape(name);
    removeEndedTasks(name);
    Runnable removal = () -> api.delete(path);
    volumeHolder.ifPresentOrElse(holder -> holder.remove(name, removal), removal);
  }

  @Override
  public void beforeTaskRemoval(Consumer<String> listener) {
    taskRemovalListener.set(listener);
  }

  /** The containers in the task history would keep the engine from removing their volume. */
  private void removeEndedTasks(String volume) {
    ObjectNode filters = EngineApi.JSON.createObjectNode();
    filters.putArray("volume").add(volume);
    filters.putArray("label").add(TASK_LABEL);
    filters.putArray("status").add("exited").add("dead").add("created"); // a failed start
    String query = "/containers/json?all=1&filters=" + EngineApi.escape(filters.toString());
    for (JsonNode container : api.get(query)) {
      taskRemovalListener.get().accept(container.path("Labels").path(TASK_LABEL).asText());
      new ContainerRemover(api).remove(container, /* force= */ false);
    }
  }
}
