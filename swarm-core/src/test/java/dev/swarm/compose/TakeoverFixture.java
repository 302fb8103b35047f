package dev.swarm.compose;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.swarm.compose.build.ProjectPull;
import dev.swarm.compose.mount.ProjectMode;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.project.ProjectStops;
import dev.swarm.compose.takeover.TakeoverCluster;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.operation.deploy.ImagePinning;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.host.net.MachineId;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.host.registry.JsonParser;
import dev.swarm.testing.FakeProjectCluster;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.FileSync;
import dev.swarm.v1.FileSyncResult;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.HandOverVolumeRequest;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.Progress;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import dev.swarm.v1.SyncVolumeRequest;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.v1.VolumeReference;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** A swarm on whose node the client runs. It stores the project's state, and logs each change. */
public final class TakeoverFixture extends FakeProjectCluster implements TakeoverCluster {
  public static final String OLD = "sha256:" + "1".repeat(64);
  static final String NEW = "sha256:" + "2".repeat(64);
  public static final String ANONYMOUS = "a".repeat(64);

  /** The fields that are read, as Engine 28.5 reports them. */
  private static final String CONTAINER =
      """
      [{"Id": "c1", "Name": "/app-db-1", "Image": "sha256:id", "State": {"Running": true},
        "HostConfig": {"RestartPolicy": {"Name": "always"}},
        "Config": {"Image": "db", "Env": ["KEY=old"], "Labels": {
          "com.docker.compose.project": "app", "com.docker.compose.service": "db",
          "com.docker.compose.container-number": "1", "com.docker.compose.oneoff": "False"}},
        "Mounts": [{"Type": "bind", "Source": "FOLDER/data", "Destination": "/data", "RW": true},
          {"Type": "volume", "Name": "VOLUME", "Destination": "/uploads", "RW": true}]}]
      """;

  public final List<String> changes = new ArrayList<>();
  final List<Task> tasks = new ArrayList<>();
  final List<ServiceSpec> otherServices = new ArrayList<>();
  public final Prediction.Builder prediction = Prediction.newBuilder();

  /** Matches the changes that fail. */
  public String failing = "";

  /** The digest of every tag in the registry. */
  String newest = OLD;

  /** The engine's answer about every image; empty if it has none. */
  public String localImage = "[]";

  public String container = "[]";
  public Consumer<String> onChange = change -> {};

  /** The user's answer to every question; empty without a terminal. */
  public Optional<Boolean> answer = Optional.empty();

  /** The content of each secret and config. */
  private Map<String, String> files = Map.of();

  final ClusterFixture managers = new ClusterFixture();
  private final ImageLookups lookups =
      new ImageLookups(
          name ->
              ImageLookup.newBuilder()
                  .setDigest(ImageReference.parse(name).digest().orElse(newest))
                  .build(),
          name -> "");

  public TakeoverFixture() {
    assumeTrue(MachineId.read().isPresent(), "needs Linux");
    managers.historyLimit(5);
    managers.node("1");
    listing.putMachines("1", MachineId.read().orElseThrow());
  }

  public void runUnderCompose(Path folder) {
    listing
        .addComposeContainersBuilder()
        .setId("c1")
        .setName("app-db-1")
        .setService("db")
        .setNodeName("one")
        .setRunning(true);
    container = CONTAINER.replace("FOLDER", folder.toString()).replace("VOLUME", ANONYMOUS);
    haveOldImage();
  }

  void haveOldImage() {
    localImage = "[{\"Id\": \"sha256:id\", \"RepoDigests\": [\"db@%s\"]}]".formatted(OLD);
    newest = NEW;
  }

  public static ComposeFile read(Path folder) throws IOException {
    return ComposeFile.project(folder).variables(Map.of()).name("app").read();
  }

  public ProjectDeploy planAs(ProjectMode mode, Path folder) throws IOException {
    return planAs(mode, folder, ProjectOptions.DEFAULTS);
  }

  public ProjectDeploy planAs(ProjectMode mode, Path folder, ProjectOptions options)
      throws IOException {
    return new ProjectDeploy(
        read(folder).contents(),
        DeployRequest.newBuilder().setStack("app").build(),
        lookups,
        ResolveImage.CHANGED,
        options,
        mode,
        this);
  }

  /** Returns the first service's container. */
  public ContainerSpec upAs(ProjectMode mode, Path folder) throws IOException {
    deploy(planAs(mode, folder).prepare());
    return deployed.getFirst().getTask().getContainer();
  }

  void pull(Path folder) throws IOException {
    ProjectPull pull = new ProjectPull(read(folder).contents(), lookups, this);
    deployed.replaceAll(
        spec -> pull.isOutdated(spec) ? label(spec, ProjectLabels.PULLED, "true") : spec);
    pull.forgetImages();
  }

  private static ServiceSpec label(ServiceSpec spec, String key, String value) {
    return spec.toBuilder()
        .setAnnotations(spec.getAnnotations().toBuilder().putLabels(key, value))
        .build();
  }

  private void change(String what) throws IOException {
    String text = what.replace(ANONYMOUS, "theirs").replaceAll("app_anon-\\S+", "ours");
    changes.add(text);
    onChange.accept(text);
    if (text.matches(failing)) {
      throw new IOException(text + " failed");
    }
  }

  @Override
  public ListVolumesResponse volumes() {
    return listing
        .setProject(ProjectControl.find(managers.snapshot(), "app"))
        .setNow(Durations.toWire(managers.now()))
        .build();
  }

  @Override
  public StackPlan plan(DeployRequest request) {
    return super.plan(withFileIds(request)).toBuilder().setPrediction(prediction).build();
  }

  private Map<String, String> filesAfter(DeployRequest request) {
    Map<String, String> after = new HashMap<>(files);
    request
        .getSpec()
        .getSecretsList()
        .forEach(each -> after.put(each.getAnnotations().getName(), idOf(each.getData())));
    request
        .getSpec()
        .getConfigsList()
        .forEach(each -> after.put(each.getAnnotations().getName(), idOf(each.getData())));
    return after;
  }

  /** A version's ID is its content. */
  public static String idOf(ByteString content) {
    return content.toStringUtf8().strip();
  }

  private DeployRequest withFileIds(DeployRequest request) {
    Map<String, String> ids = filesAfter(request);
    DeployRequest.Builder resolved = request.toBuilder();
    for (StackService.Builder service : resolved.getSpecBuilder().getServicesBuilderList()) {
      TaskSpec.Builder task = service.getSpecBuilder().getTaskBuilder();
      TaskFiles.editSecrets(task).forEach(each -> each.setSecretId(ids.get(each.getSecretName())));
      TaskFiles.editConfigs(task).forEach(each -> each.setConfigId(ids.get(each.getConfigName())));
    }
    return resolved.build();
  }

  @Override
  public Optional<Boolean> ask(String question) {
    return answer;
  }

  @Override
  public void updateProject(UpdateProjectRequest request) {
    managers.accept(ProjectControl.update(request));
  }

  @Override
  public JsonParser json() {
    return text -> new ObjectMapper().readValue(text, Map.class);
  }

  @Override
  public String docker(List<String> arguments) throws IOException {
    return switch (arguments.getFirst()) {
      case "container" -> container;
      case "image" -> localImage;
      case "network", "ps" -> "";
      default -> {
        change("docker " + String.join(" ", arguments));
        yield "";
      }
    };
  }

  @Override
  public DeployResponse deploy(DeployRequest request) throws IOException {
    deployed.clear();
    files = filesAfter(request);
    for (StackService service : withFileIds(request).getSpec().getServicesList()) {
      ServiceSpec.Builder spec =
          label(
              service.getSpec(),
              StackLabel.IMAGE,
              service.getSpec().getTask().getContainer().getImage())
              .toBuilder();
      var _ = ImagePinning.pin(spec, service.getImageLookup());
      deployed.add(spec.build());
    }
    change("deploy");
    return DeployResponse.getDefaultInstance();
  }

  @Override
  public DeployStatus status(String deployId) {
    return DeployStatus.newBuilder()
        .setProgress(Progress.newBuilder().setState(Progress.State.DONE))
        .build();
  }

  @Override
  public Map<String, Overlay> overlayNetworks() {
    return Map.of("app_default", new Overlay("n1", false), "proxy", new Overlay("n2", false));
  }

  @Override
  public List<ServiceSpec> allServices() {
    return otherServices;
  }

  @Override
  public List<Task> tasks() {
    return tasks;
  }

  @Override
  public void stop(List<String> services) throws IOException {
    services.forEach(name -> edit(name, ProjectStops::stop));
    change("stop services");
  }

  @Override
  public void edit(String service, Consumer<ServiceSpec.Builder> edit) {
    deployed.replaceAll(spec -> {
      ServiceSpec.Builder edited = spec.toBuilder();
      if (spec.getAnnotations().getName().equals(service)) {
        edit.accept(edited);
      }
      return edited.build();
    });
  }

  /** An existing volume has the record that it was created with. */
  @Override
  public ByteString sync(SyncVolumeRequest request, InputStream data) throws IOException {
    ByteString first = created.get(request.getVolume().getName());
    return first == null || request.getCreate()
        ? super.sync(request, data)
        : FileSyncResult.parseFrom(super.sync(request, data)).toBuilder()
            .setRecord(FileSync.parseDelimitedFrom(first.newInput()).getRecord())
            .build()
            .toByteString();
  }

  @Override
  public void removeStack() throws IOException {
    change("remove stack");
    for (ServiceSpec spec : deployed) {
      managers.accept(
          ServiceControl.remove(
              RemoveServiceRequest.newBuilder()
                  .setServiceId(managers.service(spec).value())
                  .build()));
    }
    deployed.clear();
  }

  @Override
  public void handOver(HandOverVolumeRequest request) throws IOException {
    change("give " + request.getVolume().getName() + " to " + request.getReceiver());
  }

  @Override
  public void removeVolume(VolumeReference volume) throws IOException {
    change("remove " + volume.getName());
  }

  /** Writes the files that the volume was created with. */
  @Override
  public void exportBlob(GetBlobRequest request, OutputStream out) throws IOException {
    throw new IOException("the managers have no such image");
  }

  @Override
  public void export(String volume, OutputStream out) throws IOException {
    InputStream data = Objects.requireNonNull(created.get(volume)).newInput();
    var _ = FileSync.parseDelimitedFrom(data);
    data.transferTo(out);
    change("export " + volume);
  }

  @Override
  public void pause() {
    onChange.accept("pause");
  }
}
