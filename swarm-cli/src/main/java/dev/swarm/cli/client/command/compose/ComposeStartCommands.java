package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.service.ServiceWaiter;
import dev.swarm.cli.client.command.stack.SecretOrConfigApplier;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.TaskMoveJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.project.ProjectStart;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Implements {@code swarm compose start} and {@code restart}. */
public final class ComposeStartCommands {
  private final DeployedProject project;
  private final ComposeInvocation compose;
  private final boolean restart;

  private ComposeStartCommands(DeployedProject project, boolean restart) {
    this.project = project;
    this.restart = restart;
    compose = project.compose();
  }

  public static Command start() {
    return Command.of(
        "compose start",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Start a project's stopped or exited services",
        ComposeInvocation.flags(fileFlags()),
        (context, flags, names) ->
            new ComposeStartCommands(DeployedProject.of(context, flags), false).run(names));
  }

  public static Command restart() {
    List<Flag> own = new ArrayList<>(fileFlags());
    own.add(Flag.toggle("no-deps", "Do not restart the dependents that have \"restart: true\""));
    own.add(ComposeInvocation.timeoutFlag());
    return Command.of(
        "compose restart",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Restart a project's services with their edited files, and no other change",
        ComposeInvocation.flags(own),
        (context, flags, names) ->
            new ComposeStartCommands(DeployedProject.of(context, flags), true).run(names));
  }

  private static List<Flag> fileFlags() {
    return Stream.concat(
            ComposeUpCommand.fileFlags().stream().filter(flag -> flag.name().matches("send|skip")),
            Stream.of(Flag.toggle("yes", "Start without the edits that cannot be sent")))
        .toList();
  }

  private List<Path> paths(String flag) {
    return compose.flags().values(flag, compose.directory()::resolve);
  }

  private int run(List<String> names) throws IOException {
    Requests requests = new Requests();
    if (!start(names, requests)) {
      return 1;
    }
    if (!requests.hasStarted) {
      compose
          .context()
          .warn(
              restart
                  ? "Nothing to do: a restart does not run jobs again."
                  : "Nothing to do: no service is stopped or has exited.");
    }
    return 0;
  }

  private boolean start(List<String> names, Requests requests) throws IOException {
    List<Service> services = compose.services(project.stack(), names);
    if (restart && !compose.flags().on("no-deps") && project.file().isPresent()) {
      services = project.select(project.outline().orElseThrow().restartedWith(names));
    }
    ProjectStart<ServiceWaiter.Watched> start = new ProjectStart<>(requests, restart);
    if (project.file().isPresent()) {
      ProjectOptions options =
          new ProjectOptions(
              false, false, paths("send"), paths("skip"), List.of(), compose.flags().on("yes"));
      return start.run(project.file().get().contents(), services, options, project.cluster());
    }
    if (compose.flags().hasAny("send", "skip")) {
      throw UsageError.conflict("--send and --skip need the project's files; name them with -f");
    }
    return start.runUnchanged(Optional.empty(), services);
  }

  /**
   * Starts the named services that have stopped, without any local edit. Returns whether all have
   * started.
   */
  static boolean startUnchanged(DeployedProject project, Set<String> names) throws IOException {
    return new ProjectStart<>(new ComposeStartCommands(project, false).new Requests(), false)
        .runUnchanged(project.file().map(ComposeFile::contents), project.select(names));
  }

  private final class Requests implements ProjectStart.Services<ServiceWaiter.Watched> {
    /** Whether a service has started, or has been waited for. */
    private boolean hasStarted;

    @Override
    public ApplyDataResponse apply(ApplyDataRequest request) throws IOException {
      return new SecretOrConfigApplier(compose.context(), request).apply();
    }

    @Override
    public List<Task> tasks(List<Service> services) throws IOException {
      return project.tasks(services);
    }

    @Override
    public ServiceWaiter.Watched update(Service service, Predicate<ServiceSpec.Builder> edit)
        throws IOException {
      if (restart) {
        compose.setStopTimeout(List.of(service));
      }
      ServiceWaiter.Watched changed =
          compose.edit(
              service,
              spec -> {
                if (!edit.test(spec)) {
                  throw new IOException(
                      "cannot start %s with the edited files: another command has changed the service; try again"
                          .formatted(project.shortName(service)));
                }
              });
      project.report(service, restart ? "restarting" : "starting");
      return changed;
    }

    @Override
    public Optional<ServiceWaiter.Watched> startExited(Service service) throws IOException {
      RequestTarget target =
          RequestTarget.of("services", service.getId(), "restart").with("exited", "true");
      if (TaskMoveJsonMappings.PLAN
              .readResponse(MovePlan.class, compose.context().api().post(target, null))
              .getMovesCount()
          == 0) {
        return Optional.empty();
      }
      project.report(service, "starting");
      return Optional.of(unchanged(service));
    }

    /**
     * Returns a wait for the service's present spec. That spec may come from a rollback, which then
     * does not count as a failure.
     */
    @Override
    public ServiceWaiter.Watched unchanged(Service service) {
      return new ServiceWaiter.Watched(
          ComposeInvocation.nameOf(service),
          ServiceProgressRequest.newBuilder()
              .setServiceId(service.getId())
              .setSince(service.getMeta().getVersion().getIndex())
              .setExpectsRollback(true)
              .setFailsOnCrashLoop(true)
              .build());
    }

    @Override
    public boolean await(List<ServiceWaiter.Watched> changes) throws IOException {
      hasStarted |= !changes.isEmpty();
      return ServiceWaiter.await(compose.context(), changes, true) == 0;
    }

    @Override
    public void awaitStarted(List<ServiceWaiter.Watched> changes) throws IOException {
      var _ = await(changes.stream().map(Requests::untilStarted).toList());
    }

    @Override
    public int awaitFirst(List<ServiceWaiter.Watched> changes) throws IOException {
      return ServiceWaiter.awaitFirst(compose.context(), changes);
    }

    private static ServiceWaiter.Watched untilStarted(ServiceWaiter.Watched change) {
      return new ServiceWaiter.Watched(
          change.name(),
          change.request().toBuilder().setGoal(ServiceProgressRequest.Goal.STARTED).build());
    }
  }
}
