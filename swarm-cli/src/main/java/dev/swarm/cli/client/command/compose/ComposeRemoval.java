package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.stack.StackRmCommand;
import dev.swarm.cli.client.command.volume.ClusterVolumeRequests;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.UserJsonMappings;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UserSpec;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Volume;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Removes a project's services and volumes, for {@code down} and {@code rm}. */
record ComposeRemoval(DeployedProject project) {
  /** Checks, before anything is removed, that the user may delete volumes. */
  void requireAdmin() throws IOException {
    UserSpec user =
        UserJsonMappings.SPEC.readResponse(
            UserSpec.class, context().api().get(RequestTarget.of("swarm", "whoami")));
    if (user.getRole() != UserRole.USER_ROLE_ADMIN) {
      throw new IOException(
          "cannot remove the volumes of "
              + project.stack()
              + ": only an admin may; omit --volumes");
    }
  }

  /** Describes the data that would be lost, if there is any. */
  Optional<String> loss(Predicate<String> deleted) throws IOException {
    List<String> copies =
        Stream.concat(
                project.cluster().volumes().getCopiesList().stream()
                    .filter(copy -> local(deleted).test(copy.getName()))
                    .map(ComposeRemoval::describe),
                clusterVolumes().stream()
                    .filter(volume -> inCluster(deleted).test(name(volume)))
                    .map(ComposeRemoval::describe))
            .toList();
    return copies.isEmpty()
        ? Optional.empty()
        : Optional.of("This deletes the data in volume " + String.join(", ", copies) + ".");
  }

  /** Removes services before their dependencies. */
  int removeServices(List<Service> services) throws IOException {
    for (List<Service> stage : project.stages(services).reversed()) {
      int code =
          StackRmCommand.removeServices(
              context(), project.stack(), stage.stream().map(Service::getId).toList());
      if (code != 0) {
        return code;
      }
    }
    return 0;
  }

  /** Deletes volumes, and names the {@code related} volumes that remain. */
  int removeVolumes(Predicate<String> deleted, Predicate<String> related) throws IOException {
    CommandContext context = context();
    ListVolumesResponse listing = project.cluster().volumes();
    listing.getWarningsList().forEach(context::warn);
    int code = 0;
    for (VolumeCopy copy : listing.getCopiesList()) {
      if (local(deleted).test(copy.getName())) {
        context.line("Removing volume " + describe(copy));
        code |=
            context.forEach(
                List.of(copy.getName()),
                name ->
                    context
                        .api()
                        .delete(
                            RequestTarget.of("swarm", "volumes", name)
                                .with("node", copy.getNodeId())));
      } else if (related.test(copy.getName())) {
        context.line("Keeping volume " + describe(copy));
      }
    }
    return code | removeClusterVolumes(inCluster(deleted), related);
  }

  /** A local and a cluster volume can share a name. The file says which of them it declares. */
  private Predicate<String> inCluster(Predicate<String> names) {
    return names.and(
        name -> project.outline().filter(outline -> outline.isClusterVolume(name)).isPresent());
  }

  private Predicate<String> local(Predicate<String> names) {
    return names.and(inCluster(names).negate());
  }

  private int removeClusterVolumes(Predicate<String> deleted, Predicate<String> related)
      throws IOException {
    CommandContext context = context();
    int code = 0;
    boolean freesSecrets = false;
    for (Volume volume : clusterVolumes()) {
      if (deleted.test(name(volume))) {
        context.line("Removing volume " + describe(volume));
        code |=
            context.forEach(
                List.of(name(volume)), _ -> ClusterVolumeRequests.remove(context, volume, false));
        freesSecrets |= volume.getSpec().getSecretsCount() > 0;
      } else if (related.test(name(volume))) {
        context.line("Keeping volume " + describe(volume));
      }
    }
    return freesSecrets && project.cluster().services().isEmpty()
        ? code | StackRmCommand.removeSecrets(context, project.stack())
        : code;
  }

  /** Returns the cluster volumes that the project's deploys have created. */
  private List<Volume> clusterVolumes() throws IOException {
    return ClusterVolumeRequests.list(context()).stream()
        .filter(volume -> StackLabel.of(volume.getSpec().getAnnotations()).equals(project.stack()))
        .toList();
  }

  private static String name(Volume volume) {
    return volume.getSpec().getAnnotations().getName();
  }

  private static String describe(Volume volume) {
    return Printable.of(name(volume) + " of driver " + volume.getSpec().getDriver().getName());
  }

  private CommandContext context() {
    return project.compose().context();
  }

  private static String describe(VolumeCopy copy) {
    return Printable.of(copy.getName() + " on " + copy.getNodeName());
  }
}
