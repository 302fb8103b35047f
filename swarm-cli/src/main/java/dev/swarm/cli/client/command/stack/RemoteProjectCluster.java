package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.image.ImagePushCommand;
import dev.swarm.cli.http.RequestBody;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.json.UserJsonMappings;
import dev.swarm.cli.json.VolumeJsonMappings;
import dev.swarm.compose.ProjectCluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.text.Printable;
import dev.swarm.host.image.ImageSource;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UserSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Sends a project's requests to the daemon. */
record RemoteProjectCluster(CommandContext context, String stack, boolean quiet)
    implements ProjectCluster {
  @Override
  public List<Node> nodes() {
    return RemoteStackCluster.of(context, stack).nodes();
  }

  @Override
  public List<ServiceSpec> services() {
    return RemoteStackCluster.of(context, stack).services().stream().map(Service::spec).toList();
  }

  @Override
  public ListVolumesResponse volumes() throws IOException {
    return VolumeJsonMappings.readList(
        context.api().get(RequestTarget.of("swarm", "volumes").with("composeProject", stack)));
  }

  @Override
  public StackPlan plan(DeployRequest request) throws IOException {
    return StackPlanCommand.plan(context, request);
  }

  @Override
  public String push(String name, String localImage) throws IOException {
    return ImagePushCommand.push(context, stack, name, ImageSource.docker(localImage), quiet)
        .getReference();
  }

  @Override
  public boolean mayImport() throws IOException {
    return UserJsonMappings.SPEC
            .readResponse(UserSpec.class, context.api().get(RequestTarget.of("swarm", "whoami")))
            .getRole()
        == UserRole.USER_ROLE_ADMIN;
  }

  @Override
  public void importVolume(String name, String node, InputStream archive) throws IOException {
    context
        .api()
        .postWithoutTimeout(
            RequestTarget.of("swarm", "volumes", name, "import").with("node", node),
            RequestBody.chunked("application/x-tar", archive));
  }

  @Override
  public void report(String line) {
    if (!quiet) {
      context.line(Printable.of(line.replaceAll("\\e\\[[\\d;]*m", "")));
    }
  }
}
