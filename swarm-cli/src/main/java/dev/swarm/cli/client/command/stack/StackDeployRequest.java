package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.service.ImageDigestResolver;
import dev.swarm.cli.client.command.service.RegistryAuthHeaderBuilder;
import dev.swarm.cli.client.command.spec.VolumeFlags;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.host.registry.Credentials;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/** Reads the command line of {@code stack deploy} or {@code stack plan} into a request. */
public final class StackDeployRequest {
  private StackDeployRequest() {}

  static List<Flag> waitFlags() {
    return List.of(
        Flag.toggle("detach", "Do not wait for the stack's services to converge").withLetter('d'),
        Flag.toggle("quiet", "Wait without showing progress").withLetter('q'),
        Flag.value(
            "timeout", "duration", "Fail if the services have not converged after this time"));
  }

  public static List<Flag> flags() {
    List<Flag> flags = new ArrayList<>(waitFlags());
    flags.addAll(
        List.of(
            StackConfigCommand.filesFlag(),
            StackConfigCommand.envFileFlag(),
            StackConfigCommand.profileFlag(),
            DataPrompt.flag(),
            VolumeFlags.LEAVE,
            VolumeFlags.MOVE,
            Flag.toggle("ordered", "Deploy each service after those in its depends_on"),
            Flag.toggle("prune", "Remove services that are no longer in the Compose files"),
            Flag.value(
                    "resolve-image",
                    "string",
                    "When to query the registry for image digests (\"always\", \"changed\","
                        + " \"never\") (default \"always\")")
                .withChoices("always", "changed", "never"),
            Flag.toggle("rollback-on-failure", "Roll back the whole stack if a service fails"),
            Flag.toggle(
                "with-registry-auth", "Send this user's registry credentials to the nodes")));
    return flags;
  }

  /** Validates the wait flags, and returns the timeout; zero for none. */
  static Duration timeout(ParsedFlags flags) {
    Duration timeout =
        Duration.ofNanos(flags.value("timeout", DurationParser::parseNanos).orElse(0L));
    // An ordered deploy waits for dependencies even with --detach.
    if (flags.on("detach")
        && !timeout.isZero()
        && !(flags.isDeclared("ordered") && flags.on("ordered"))) {
      throw UsageError.conflict("--timeout conflicts with --detach");
    }
    return timeout;
  }

  /** Validates the Compose files before it contacts the daemon to look up the images. */
  static DeployRequest read(CommandContext context, ParsedFlags flags, String name)
      throws IOException {
    DeployPreloader.start();
    DeployRequest.Builder request = header(context, flags, name);
    String stack = request.getStack();
    Supplier<List<ServiceSpec>> deployed =
        () ->
            RemoteStackCluster.of(context, stack).services().stream()
                .map(service -> service.spec())
                .toList();
    ComposeProject project =
        StackConfigCommand.load(context, flags, true).withDeployed(stack, deployed);
    project.warnings().forEach(context.err()::print);
    ResolveImage when =
        flags.has("resolve-image")
            ? ResolveImage.valueOf(flags.text("resolve-image").toUpperCase(Locale.ROOT))
            : ResolveImage.ALWAYS;
    StackSpec spec =
        lookups(context, flags.on("with-registry-auth"))
            .addTo(ComposeFile.of(project).toSpec(stack, flags.on("ordered")), when, deployed);
    return pruning(request, flags.on("prune"), ComposeFile.of(project)).setSpec(spec).build();
  }

  public static DeployRequest.Builder header(
      CommandContext context, ParsedFlags flags, String name) {
    if (flags.on("detach") && flags.on("rollback-on-failure")) {
      throw UsageError.conflict("--rollback-on-failure conflicts with --detach");
    }
    Instant now = context.clientEnvironment().clock().instant();
    return DeployRequest.newBuilder()
        .setTimeout(Durations.toWire(timeout(flags)))
        .setStack(StackResourceFetcher.named(name).name())
        .setId(now.getEpochSecond() + "-" + now.getNano() + "-" + ProcessHandle.current().pid())
        .setLeaveVolumes(flags.on("leave-volumes"))
        .setMoveVolumes(flags.on("move-volumes"))
        .setRollbackOnFailure(flags.on("rollback-on-failure"));
  }

  public static DeployRequest.Builder pruning(
      DeployRequest.Builder request, boolean prune, ComposeFile file) {
    return prune
        ? request.setPrune(true).addAllKeep(file.inactiveServices(request.getStack()))
        : request;
  }

  public static ImageLookups lookups(CommandContext context, boolean withAuth) {
    Map<String, String> environment = context.clientEnvironment().environment();
    return new ImageLookups(
        image ->
            StackRequests.unchecked(() -> ImageDigestResolver.lookUp(context, image, withAuth)),
        image ->
            withAuth
                ? StackRequests.unchecked(
                        () -> RegistryAuthHeaderBuilder.header(image, environment))
                    .getOrDefault(Credentials.HEADER, "")
                : "");
  }
}
