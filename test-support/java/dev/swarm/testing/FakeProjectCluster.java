package dev.swarm.testing;

import com.google.protobuf.ByteString;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.host.image.ImageSource;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.host.registry.JsonParser;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.FileSync;
import dev.swarm.v1.FileSyncResult;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ImageVolumes;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import dev.swarm.v1.SyncVolumeRequest;
import dev.swarm.v1.UpdateProjectRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A swarm of the one node "one" for the project "app". Its plans accept every service. */
public class FakeProjectCluster implements ProjectCluster {
  public final ListVolumesResponse.Builder listing = ListVolumesResponse.newBuilder();
  public final List<ServiceSpec> deployed = new ArrayList<>();
  public final StackPlan.Volume.Builder planned =
      StackPlan.Volume.newBuilder().setImportNode("one");
  public final ImageVolumes.Builder image =
      ImageVolumes.newBuilder().setState(ImageVolumes.State.KNOWN);

  /** The data that each volume was created with. */
  public final Map<String, ByteString> created = new TreeMap<>();

  public ProjectDeploy plan(Path project, ProjectOptions options) throws IOException {
    return new ProjectDeploy(
        ComposeFile.project(project).variables(Map.of()).read().contents(),
        DeployRequest.newBuilder().setStack("app").build(),
        new ImageLookups(name -> ImageLookup.getDefaultInstance(), name -> ""),
        ResolveImage.NEVER,
        options,
        this);
  }

  @Override
  public StackPlan plan(DeployRequest request) {
    StackPlan.Builder plan = StackPlan.newBuilder();
    for (StackService service : request.getSpec().getServicesList()) {
      String name = service.getSpec().getAnnotations().getName();
      StackPlan.Service.Builder added =
          plan.addServicesBuilder()
              .setName(name)
              .setAfter(service.getSpec())
              .setImageVolumes(image);
      deployed.stream()
          .filter(old -> old.getAnnotations().getName().equals(name))
          .forEach(old ->
              added
                  .setBefore(old)
                  .setAction(
                      old.equals(service.getSpec())
                          ? DeployStep.Action.UNCHANGED
                          : DeployStep.Action.UPDATED));
      service
          .getSpec()
          .getTask()
          .getContainer()
          .getMountsList()
          .forEach(mount -> plan.addVolumes(planned.clone().setName(mount.getSource())));
    }
    return plan.build();
  }

  /** Deploys a project. */
  public ProjectDeploy up(Path project, ProjectOptions options) throws IOException {
    ProjectDeploy deploy = plan(project, options);
    List<StackService> services = deploy.prepare().getSpec().getServicesList();
    deployed.clear();
    services.forEach(service -> deployed.add(service.getSpec()));
    return deploy;
  }

  public ProjectDeploy up(Path project) throws IOException {
    return up(project, ProjectOptions.DEFAULTS);
  }

  @Override
  public List<Node> nodes() {
    docker.swarmkit.v1.Node.Builder node = docker.swarmkit.v1.Node.newBuilder().setId("1");
    node.getDescriptionBuilder()
        .setHostname("one")
        .getEngineBuilder()
        .addPlugins(ProjectLabels.PLUGIN);
    return List.of(FromWire.node(node.build(), Instant.EPOCH));
  }

  @Override
  public List<ServiceSpec> services() {
    return List.copyOf(deployed);
  }

  @Override
  public ListVolumesResponse volumes() {
    return listing.build();
  }

  /** Stores nothing, so every checkout is the first. */
  @Override
  public void updateProject(UpdateProjectRequest request) {}

  @Override
  public String push(String name, ImageSource source) {
    throw new AssertionError("nothing is built");
  }

  @Override
  public JsonParser json() {
    throw new AssertionError("nothing is built");
  }

  /** An existing volume has no record, and its files are as the client expects. */
  @Override
  public ByteString sync(SyncVolumeRequest request, InputStream data) throws IOException {
    if (request.getCreate()) {
      created.put(request.getVolume().getName(), ByteString.readFrom(data));
      listing.addCopiesBuilder().setName(request.getVolume().getName()).setNodeName("one");
      return ByteString.EMPTY;
    }
    FileSyncResult.Builder result = FileSyncResult.newBuilder().setSurveyed(true);
    FileSync.parseDelimitedFrom(data)
        .getSurvey()
        .getQueriesList()
        .forEach(query -> result.addStates(query.getExpected()));
    return result.build().toByteString();
  }

  @Override
  public void report(String line) {}
}
