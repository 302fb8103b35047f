package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.stack.StackRequests;
import dev.swarm.cli.client.command.stack.StackRmCommand;
import dev.swarm.cli.connection.FileDownloadResponse;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.DeployJsonMappings;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.compose.takeover.TakeoverCluster;
import dev.swarm.core.operation.deploy.DeployRequests;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.HandOverVolumeRequest;
import dev.swarm.v1.VolumeReference;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Sends the requests of an adoption or an ejection to the daemon. */
final class RemoteTakeoverCluster extends RemoteProjectCluster implements TakeoverCluster {
  private final ComposeInvocation compose;
  private final StackRequests requests;
  private final DaemonPoller poller;

  RemoteTakeoverCluster(ComposeInvocation compose, String stack) {
    super(compose.context(), stack, compose.flags(), true);
    this.compose = compose;
    requests = new StackRequests(compose.context(), stack);
    poller = new DaemonPoller(compose.context(), "the project");
  }

  @Override
  public DeployResponse deploy(DeployRequest request) throws IOException {
    return DeployJsonMappings.RESPONSE.readResponse(
        DeployResponse.class,
        requests
            .deploy(requests.target("deploy"), request)
            .orElseThrow(() -> new IOException(DeployRequests.tooLarge().message())));
  }

  @Override
  public DeployStatus status(String deployId) throws IOException {
    return requests.status(poller, deployId);
  }

  @Override
  public Map<String, Overlay> overlayNetworks() throws IOException {
    return compose
        .context()
        .api()
        .get(RequestTarget.of("networks"))
        .valueStream()
        .filter(network -> network.path("Driver").asText().equals("overlay"))
        .collect(
            Collectors.toMap(
                network -> network.path("Name").asText(),
                network ->
                    new Overlay(
                        network.path("Id").asText(), network.path("Attachable").asBoolean()),
                (first, _) -> first));
  }

  @Override
  public List<ServiceSpec> allServices() throws IOException {
    return ServiceJsonMappings.SERVICE
        .readResponses(Service.class, compose.context().api().get(RequestTarget.of("services")))
        .stream()
        .map(Service::getSpec)
        .toList();
  }

  @Override
  public List<Task> tasks() throws IOException {
    return TaskJsonMappings.TASK.readResponses(
        Task.class, compose.fetcher(requests.stack()).all("tasks"));
  }

  @Override
  public void stop(List<String> services) throws IOException {
    DeployedProject project = DeployedProject.of(compose, compose.readIfPresent());
    List<Service> selected =
        project.services().stream()
            .filter(service -> services.contains(ComposeInvocation.nameOf(service)))
            .toList();
    compose.setStopTimeout(selected);
    ComposeStopCommands.stopAll(project, selected, "stopped");
  }

  @Override
  public void edit(String service, Consumer<ServiceSpec.Builder> edit) throws IOException {
    var _ =
        compose.edit(
            ServiceJsonMappings.SERVICE.readResponse(
                Service.class, compose.context().service(service)),
            edit::accept);
  }

  @Override
  public void removeStack() throws IOException {
    if (StackRmCommand.remove(
            compose.context(),
            List.of(new StackNamespace(requests.stack())),
            StackRmCommand.Wait.ALL_TASKS)
        != 0) {
      throw new IOException("cannot remove stack " + requests.stack());
    }
  }

  @Override
  public void handOver(HandOverVolumeRequest request) throws IOException {
    var _ =
        compose
            .context()
            .api()
            .post(
                RequestTarget.of("swarm", "volumes", request.getVolume().getName(), "hand-over")
                    .with("node", request.getVolume().getNode())
                    .with("receiver", request.getReceiver()),
                null);
  }

  @Override
  public void removeVolume(VolumeReference volume) throws IOException {
    compose
        .context()
        .api()
        .delete(
            RequestTarget.of("swarm", "volumes", volume.getName()).with("node", volume.getNode()));
  }

  @Override
  public void export(String volume, OutputStream out) throws IOException {
    try (FileDownloadResponse archive =
        compose
            .context()
            .api()
            .downloadWithoutTimeout(
                RequestTarget.of("swarm", "volumes", volume, "export")
                    .with("sparse", "1")
                    .with("stop", "1"))) {
      archive.body().transferTo(out);
    }
  }

  @Override
  public void exportBlob(GetBlobRequest request, OutputStream out) throws IOException {
    RequestTarget target =
        RequestTarget.of("swarm", "images", "pushed", "export")
            .with("image", request.getImage())
            .with("digest", request.getDigest());
    try (FileDownloadResponse blob = compose.context().api().downloadWithoutTimeout(target)) {
      blob.body().transferTo(out);
    }
  }

  @Override
  public void pause() throws IOException {
    poller.pause();
  }
}
