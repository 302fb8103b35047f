package dev.swarm.node.client;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.swarm.compose.project.ProjectStops;
import dev.swarm.compose.takeover.TakeoverCluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.core.progress.NodeProgress;
import dev.swarm.host.SystemClock;
import dev.swarm.host.image.BlobDownload;
import dev.swarm.host.image.ImageSource;
import dev.swarm.host.registry.JsonParser;
import dev.swarm.manager.operation.volume.ArchiveCall;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.DeploysGrpc;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.HandOverVolumeRequest;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.PushedImagesGrpc;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.SyncVolumeRequest;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.v1.VolumeReference;
import dev.swarm.v1.VolumesGrpc;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a project's requests through the Java client. */
record ClientProjectCluster(SwarmClient client, RetryingManagerConnection connection, String stack)
    implements TakeoverCluster {
  private static final Logger LOG = LoggerFactory.getLogger(Stacks.class);
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  @Override
  public List<Node> nodes() {
    return client.nodes().list().stream().map(node -> FromWire.node(node, Instant.EPOCH)).toList();
  }

  @Override
  public List<ServiceSpec> services() {
    return client.services().list(Map.of(StackNamespace.LABEL, stack)).stream()
        .map(Service::getSpec)
        .toList();
  }

  @Override
  public ListVolumesResponse volumes() {
    ListVolumesRequest request = ListVolumesRequest.newBuilder().setComposeProject(stack).build();
    Deadline deadline = connection.deadline();
    return connection.callService(
        VolumesGrpc::newBlockingStub, stub -> stub.withDeadline(deadline).listVolumes(request));
  }

  @Override
  public StackPlan plan(DeployRequest request) {
    return client.stacks().plan(request);
  }

  @Override
  public String push(String name, ImageSource image) throws IOException {
    return client.images().pushed().inStack(stack).push(name, image).getReference();
  }

  @Override
  public JsonParser json() {
    return text -> new ObjectMapper().readValue(text, Map.class);
  }

  @Override
  public ByteString sync(SyncVolumeRequest request, InputStream data) throws IOException {
    // The data cannot be read twice, so only the search for a manager is repeated.
    Channel managers =
        connection.callService(VolumesGrpc::newBlockingStub, stub -> stub.getChannel());
    try {
      return ArchiveCall.sync(managers, request, data);
    } catch (StatusRuntimeException e) {
      throw new IOException(
          Objects.requireNonNullElse(e.getStatus().getDescription(), "the transfer failed"), e);
    }
  }

  @Override
  public void report(String line) {
    LOG.info("{}: {}", stack, line);
  }

  @Override
  public void updateProject(UpdateProjectRequest request) {
    var _ =
        connection.callService(DeploysGrpc::newBlockingStub, stub -> stub.updateProject(request));
  }

  @Override
  public DeployResponse deploy(DeployRequest request) {
    return client.stacks().deploy(request).response();
  }

  @Override
  public DeployStatus status(String deployId) {
    return new DeployCalls(connection).status(stack, deployId);
  }

  @Override
  public Map<String, Overlay> overlayNetworks() {
    return client.networks().list().stream()
        .filter(network -> network.getDriverState().getName().equals(Node.OVERLAY))
        .collect(
            Collectors.toMap(
                network -> network.getSpec().getAnnotations().getName(),
                network -> new Overlay(network.getId(), network.getSpec().getAttachable())));
  }

  @Override
  public List<ServiceSpec> allServices() {
    return client.services().list().stream().map(Service::getSpec).toList();
  }

  @Override
  public List<Task> tasks() {
    return services().stream()
        .flatMap(service -> client.tasks().ofService(service.getAnnotations().getName()).stream())
        .toList();
  }

  @Override
  public void stop(List<String> services) {
    services.forEach(name -> edit(name, ProjectStops::stop));
    var _ =
        ConditionPoller.await(
            connection,
            STOP_TIMEOUT,
            "the tasks of stack " + stack + " to stop",
            poll ->
                services.stream()
                    .flatMap(name -> new Tasks(poll).ofService(name).stream())
                    .toList(),
            NodeProgress::stopped,
            SwarmException::new);
  }

  @Override
  public void edit(String service, Consumer<ServiceSpec.Builder> edit) {
    client.services().updateIfChanged(service, builder -> builder.spec(edit));
  }

  @Override
  public void removeStack() {
    client.stacks().remove(stack, STOP_TIMEOUT);
  }

  @Override
  public void handOver(HandOverVolumeRequest request) {
    var _ =
        connection.callService(VolumesGrpc::newBlockingStub, stub -> stub.handOverVolume(request));
  }

  @Override
  public void removeVolume(VolumeReference volume) {
    client.volumes().onNode(volume.getNode()).remove(volume.getName());
  }

  @Override
  public void export(String volume, OutputStream out) throws IOException {
    var _ = client.volumes().withSparseExports().exportStoppedTo(volume, out);
  }

  @Override
  public void exportBlob(GetBlobRequest request, OutputStream out) throws IOException {
    BlobDownload.Source chunks =
        offset ->
            connection.callService(
                PushedImagesGrpc::newBlockingStub,
                stub -> stub.exportBlob(request.toBuilder().setOffset(offset).build()));
    try (BlobDownload blob = new BlobDownload(chunks, 0, new SystemClock())) {
      blob.transferTo(out);
    }
  }

  @Override
  public void pause() {
    RetryingManagerConnection.sleep(POLL_INTERVAL, connection.deadline());
  }
}
