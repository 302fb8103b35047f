package dev.swarm.node.client;

import dev.swarm.compose.ProjectCluster;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.model.Node;
import dev.swarm.core.wire.FromWire;
import dev.swarm.host.image.ImageSource;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.GetCallerRequest;
import dev.swarm.v1.GetCallerResponse;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UsersGrpc;
import dev.swarm.v1.VolumesGrpc;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import io.grpc.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a project's requests through the Java client. */
record ClientProjectCluster(SwarmClient client, RetryingManagerConnection connection, String stack)
    implements ProjectCluster {
  private static final Logger LOG = LoggerFactory.getLogger(Stacks.class);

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
  public String push(String name, String localImage) throws IOException {
    return client
        .images()
        .pushed()
        .inStack(stack)
        .push(name, ImageSource.docker(localImage))
        .getReference();
  }

  @Override
  public boolean mayImport() {
    GetCallerResponse caller =
        connection.callService(
            UsersGrpc::newBlockingStub,
            stub -> stub.getCaller(GetCallerRequest.getDefaultInstance()));
    return !caller.hasUser() || caller.getUser().getRole() == UserRole.USER_ROLE_ADMIN;
  }

  @Override
  public void importVolume(String name, String node, InputStream archive) throws IOException {
    client.volumes().onNode(node).importFrom(name, archive);
  }

  @Override
  public void report(String line) {
    LOG.info("{}: {}", stack, line);
  }

  void requireFeatureLevel(int level, String operation) {
    if (client.cluster().getFeatureLevel() < level) {
      throw new InvalidRequestException(
          "cannot %s: that requires feature level %d; upgrade all managers"
              .formatted(operation, level),
          null);
    }
  }
}
