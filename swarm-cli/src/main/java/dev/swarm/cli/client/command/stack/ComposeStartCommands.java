package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.service.ServiceWaiter;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.json.TaskMoveJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ProjectOptions;
import dev.swarm.compose.ProjectRestart;
import dev.swarm.compose.ProjectStops;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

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
    return ComposeUpCommand.fileFlags().stream()
        .filter(flag -> flag.name().matches("send|skip"))
        .toList();
  }

  private List<Path> paths(String flag) {
    return compose.flags().values(flag, compose.directory()::resolve);
  }

  private int run(List<String> names) throws IOException {
    List<Service> services = select(names);
    Map<String, ServiceSpec> edited = sendFiles(services);
    int code = 0;
    for (List<Service> stage : project.stages(services)) {
      int result = startStage(stage, edited);
      if (result != 0 && !stage.stream().map(Service::getSpec).allMatch(ProjectStops::canStop)) {
        return result; // later stages need the job to complete
      }
      code |= result;
    }
    return code;
  }

  /** A job starts only if {@code create} has left it stopped. */
  private List<Service> select(List<String> names) throws IOException {
    List<Service> services = compose.services(project.stack(), names);
    if (restart && !compose.flags().on("no-deps") && project.file().isPresent()) {
      services = project.select(project.outline().orElseThrow().restartedWith(names));
    }
    return services.stream()
        .filter(
            service ->
                ProjectStops.canStop(service.getSpec())
                    || ProjectStops.isStopped(service.getSpec()))
        .toList();
  }

  /** Returns the new specs of the services of which all tasks start again. */
  private Map<String, ServiceSpec> sendFiles(List<Service> services) throws IOException {
    if (project.file().isEmpty()) {
      if (compose.flags().hasAny("send", "skip")) {
        throw UsageError.conflict("--send and --skip need the project's files; name them with -f");
      }
      return Map.of();
    }
    List<Task> tasks = restart ? List.of() : project.tasks(services);
    List<ServiceSpec> starting =
        services.stream()
            .filter(service -> restart || ProjectStops.hasEnded(service, tasks))
            .map(Service::getSpec)
            .toList();
    return new ProjectRestart(
            project.file().get(),
            starting,
            new ProjectOptions(false, false, paths("send"), paths("skip")),
            project.cluster())
        .send(request -> new SecretOrConfigApplier(compose.context(), request).apply());
  }

  private int startStage(List<Service> services, Map<String, ServiceSpec> edited)
      throws IOException {
    if (restart) {
      compose.setStopTimeout(services);
    }
    List<ServiceWaiter.Watched> changed = new ArrayList<>();
    for (Service service : services) {
      ServiceSpec spec = service.getSpec();
      ServiceSpec wanted = edited.getOrDefault(ComposeInvocation.nameOf(service), spec);
      boolean all = restart || ProjectStops.isStopped(spec) || !wanted.equals(spec);
      if (!all && compose.context().featureLevel() >= FeatureLevel.START_EXITED) {
        if (startExited(compose, service)) {
          changed.add(unchanged(service));
          project.report(service, "starting");
        }
      } else if (all
          || compose.tasks(project.stack(), List.of(service), false).size()
              < Math.max(1, spec.getReplicated().getReplicas())) {
        changed.add(replaceTasks(service, wanted));
        project.report(service, restart ? "restarting" : "starting");
      }
    }
    return ServiceWaiter.await(compose.context(), changed, true);
  }

  private ServiceWaiter.Watched replaceTasks(Service service, ServiceSpec wanted)
      throws IOException {
    ServiceSpec before = service.getSpec();
    return compose.edit(
        service,
        spec -> {
          if (!wanted.equals(before)) {
            if (!spec.build().equals(before)) {
              throw new IOException(
                  "cannot start %s with the edited files: another command has changed the service; try again"
                      .formatted(project.shortName(service)));
            }
            spec.clear().mergeFrom(wanted);
          }
          ProjectStops.start(spec);
        });
  }

  /** Waits for the present spec, even if a rollback has restored it. */
  private static ServiceWaiter.Watched unchanged(Service service) {
    return new ServiceWaiter.Watched(
        ComposeInvocation.nameOf(service),
        ServiceProgressRequest.newBuilder()
            .setServiceId(service.getId())
            .setSince(service.getMeta().getVersion().getIndex())
            .setExpectsRollback(true)
            .build());
  }

  /** Returns whether any task had exited. */
  private static boolean startExited(ComposeInvocation compose, Service service)
      throws IOException {
    RequestTarget target =
        RequestTarget.of("services", service.getId(), "restart").with("exited", "true");
    return TaskMoveJsonMappings.PLAN
            .readResponse(MovePlan.class, compose.context().api().post(target, null))
            .getMovesCount()
        > 0;
  }
}
