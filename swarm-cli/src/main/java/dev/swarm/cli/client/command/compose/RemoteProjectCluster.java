package dev.swarm.cli.client.command.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ConfirmationPrompt;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.image.ImagePushCommand;
import dev.swarm.cli.client.command.stack.RemoteStackCluster;
import dev.swarm.cli.client.command.stack.StackDeployRequest;
import dev.swarm.cli.client.command.stack.StackPlanCommand;
import dev.swarm.cli.client.command.stack.StackResourceFetcher;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestBody;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.DeployJsonMappings;
import dev.swarm.cli.json.VolumeJsonMappings;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.image.ImageSource;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.host.registry.JsonParser;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.SyncVolumeRequest;
import dev.swarm.v1.UpdateProjectRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Sends a project's requests to the daemon. */
sealed class RemoteProjectCluster implements ProjectCluster permits RemoteTakeoverCluster {
  /** A build that ends sooner, as one from the cache does, prints nothing. */
  private static final Duration QUIET_BUILD = Duration.ofSeconds(5);

  private final CommandContext context;
  private final String stack;
  private final boolean quiet;
  private final boolean verbose;
  private final boolean answersYes;
  private final ProgressDisplay pushes;
  private final List<String> withheld = new ArrayList<>();
  private Instant stepStart = Instant.EPOCH;

  RemoteProjectCluster(CommandContext context, String stack, ParsedFlags flags, boolean verbose) {
    this.context = context;
    this.stack = stack;
    quiet = flags.isDeclared("quiet") && flags.on("quiet");
    this.verbose = verbose;
    answersYes = flags.isDeclared("yes") && flags.on("yes");
    pushes =
        ProgressDisplay.of(context, quiet || !(verbose || context.clientEnvironment().terminal()));
  }

  /** Requests the feature level, the services, the nodes and the volumes in one round trip. */
  void prefetch() throws IOException {
    StackResourceFetcher fetcher = new StackResourceFetcher(context, new StackNamespace(stack));
    context
        .api()
        .prefetch(
            List.of(
                RequestTarget.of("swarm"),
                fetcher.target("services", Json.object()),
                RequestTarget.of("nodes"),
                volumesTarget()));
  }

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
    return VolumeJsonMappings.readList(context.api().get(volumesTarget()));
  }

  private RequestTarget volumesTarget() {
    return RequestTarget.of("swarm", "volumes").with("composeProject", stack);
  }

  @Override
  public StackPlan plan(DeployRequest request) throws IOException {
    return StackPlanCommand.plan(context, request);
  }

  @Override
  public String push(String name, ImageSource image) throws IOException {
    return ImagePushCommand.push(context, stack, name, image, pushes).getReference();
  }

  @Override
  public void updateProject(UpdateProjectRequest request) throws IOException {
    var _ =
        context
            .api()
            .post(
                RequestTarget.of("stacks", stack, "project"),
                DeployJsonMappings.PROJECT_UPDATE.write(request));
  }

  @Override
  public JsonParser json() {
    return Json::fields;
  }

  @Override
  public ByteString sync(SyncVolumeRequest request, InputStream data) throws IOException {
    RequestTarget target =
        RequestTarget.of("swarm", "volumes", request.getVolume().getName(), "sync");
    JsonNode reply =
        context
            .api()
            .postWithoutTimeout(
                request.getCreate()
                    ? target.with("create", "1").with("node", request.getVolume().getNode())
                    : target,
                RequestBody.chunked("application/octet-stream", data));
    return ByteString.copyFrom(Base64.getDecoder().decode(reply.path("Result").asText()));
  }

  @Override
  public Optional<ImageLookups> userLogin() {
    return Optional.of(StackDeployRequest.lookups(context, true));
  }

  @Override
  public Optional<Boolean> ask(String question) throws IOException {
    return answersYes || !DataPrompt.hasUser(context)
        ? Optional.empty()
        : Optional.of(ConfirmationPrompt.confirm(context, Printable.lines(question)));
  }

  @Override
  public void report(String line) {
    withheld.clear();
    stepStart = context.clientEnvironment().clock().instant();
    if (verbose || context.clientEnvironment().terminal()) {
      print(line);
    } else {
      withheld.add(line);
    }
  }

  @Override
  public synchronized void reportBuild(String line) {
    withheld.add(line);
    if (verbose
        || context.clientEnvironment().clock().instant().isAfter(stepStart.plus(QUIET_BUILD))) {
      printWithheld();
    }
  }

  @Override
  public void warn(String line) {
    context.warn(Printable.of(line));
  }

  /** Prints the output of the last step, which may have failed. */
  void printWithheld() {
    withheld.forEach(this::print);
    withheld.clear();
  }

  private void print(String line) {
    if (!quiet) {
      context.line(Printable.of(line.replaceAll("\\e\\[[\\d;]*m", "")));
    }
  }
}
