package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.cli.json.VolumeJsonMappings;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.project.ProjectOutline;
import dev.swarm.compose.project.ProjectStops;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.v1.ListVolumesResponse;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** A project's deployed services, and its files if the command has them. */
record DeployedProject(
    ComposeInvocation compose, Optional<ComposeFile> file, String stack, List<Service> services) {
  static DeployedProject of(CommandContext context, ParsedFlags flags) throws IOException {
    ComposeInvocation compose = new ComposeInvocation(context, flags);
    return of(compose, compose.readIfPresent());
  }

  static DeployedProject of(ComposeInvocation compose, Optional<ComposeFile> file)
      throws IOException {
    String stack = file.isPresent() ? ComposeInvocation.nameOf(file.get()) : compose.stack();
    return new DeployedProject(compose, file, stack, compose.services(stack, List.of()));
  }

  Optional<ProjectOutline> outline() {
    return file.map(found -> new ProjectOutline(found.contents()));
  }

  String shortName(Service service) {
    return ServiceNames.shortName(service.getSpec().getAnnotations());
  }

  /** Returns the named services, or else all. Omits a service that is declared but not deployed. */
  List<Service> select(Collection<String> names) throws IOException {
    for (String name : names) {
      if (services.stream().map(this::shortName).noneMatch(name::equals)
          && outline().filter(outline -> outline.declares(name)).isEmpty()) {
        throw new IOException(
            "project %s has no service %s; list its services with 'swarm compose ps --all --services'"
                .formatted(stack, name));
      }
    }
    return services.stream()
        .filter(service -> names.isEmpty() || names.contains(shortName(service)))
        .toList();
  }

  /** Groups services, with dependencies before their users. */
  List<List<Service>> stages(List<Service> selected) {
    return file.map(found -> ProjectStops.stages(found.contents(), selected, this::shortName))
        .orElse(List.of(selected));
  }

  /** Includes the tasks that have ended. */
  List<Task> tasks(List<Service> selected) throws IOException {
    return TaskJsonMappings.TASK.readResponses(Task.class, compose.tasks(stack, selected));
  }

  RemoteProjectCluster cluster() {
    return new RemoteProjectCluster(compose.context(), stack, compose.flags(), true);
  }

  void report(Service service, String state) {
    compose.context().line(shortName(service) + ": " + state);
  }

  /** Lists the volumes, and says which of them are not the project's alone. */
  ListVolumesResponse volumesWithOwners() throws IOException {
    RequestTarget target =
        RequestTarget.of("swarm", "volumes").with("composeProject", stack).with("owners", "1");
    return VolumeJsonMappings.readList(compose.context().api().get(target));
  }
}
