package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.stack.StackRmCommand;
import dev.swarm.cli.client.command.volume.ClusterVolumeRequests;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.UserJsonMappings;
import dev.swarm.compose.project.DeletedVolumes;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.UserSpec;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Volume;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Removes a project's services, volumes and images, for {@code down} and {@code rm}. */
record ComposeRemoval(DeployedProject project) {
  /** Checks, before anything is removed, that the user may delete volumes. */
  void requireMayDeleteVolumes() throws IOException {
    UserSpec user =
        UserJsonMappings.SPEC.readResponse(
            UserSpec.class, context().api().get(RequestTarget.of("swarm", "whoami")));
    Optional<String> obstacle = Principal.of(user).obstacleToDeletingVolumes(project.stack());
    if (obstacle.isPresent()) {
      throw new IOException(
          "cannot remove the volumes of %s: %s. To keep the volumes, omit --volumes"
              .formatted(project.stack(), obstacle.get()));
    }
  }

  /** Describes the data that would be lost, if there is any. */
  Optional<String> loss(DeletedVolumes deleted) throws IOException {
    List<String> copies =
        Stream.concat(
                project.volumesWithOwners().getCopiesList().stream()
                    .filter(copy ->
                        deleted.local().test(copy.getName()) && copy.getOtherOwner().isEmpty())
                    .map(ComposeRemoval::describe),
                clusterVolumes().stream()
                    .filter(volume -> deleted.cluster().test(name(volume)))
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
  int removeVolumes(DeletedVolumes deleted, Predicate<String> related) throws IOException {
    CommandContext context = context();
    ListVolumesResponse listing = project.volumesWithOwners();
    listing.getWarningsList().forEach(context::warn);
    int code = 0;
    for (VolumeCopy copy : listing.getCopiesList()) {
      boolean selected = deleted.local().test(copy.getName());
      if (selected && !copy.getOtherOwner().isEmpty()) {
        context.warn(
            "Keeping volume %s, because %s"
                .formatted(describe(copy), Printable.of(copy.getOtherOwner())));
      } else if (selected) {
        code |= removeCopy(copy);
      } else if (related.test(copy.getName())) {
        context.line("Keeping volume " + describe(copy));
      }
    }
    if (code != 0) {
      context.warn(
          "Some volumes remain. If a node is unreachable, repeat this command when it is back. If"
              + " it is lost, forget its copies with 'swarm volume rm --force'.");
    }
    return code | removeClusterVolumes(deleted.cluster(), related);
  }

  private int removeCopy(VolumeCopy copy) throws IOException {
    context().line("Removing volume " + describe(copy));
    RequestTarget target =
        RequestTarget.of("swarm", "volumes", copy.getName()).with("node", copy.getNodeId());
    return context().forEach(List.of(copy.getName()), _ -> context().api().delete(target));
  }

  /** Removes the images that were pushed for the project, which must have no services. */
  int removeImages() throws IOException {
    CommandContext context = context();
    List<String> images =
        context
            .api()
            .get(RequestTarget.of("swarm", "images", "pushed"))
            .path("Images")
            .valueStream()
            .filter(image -> image.path("Stack").asText().equals(project.stack()))
            .map(image -> image.path("Reference").asText())
            .toList();
    RequestTarget removal =
        RequestTarget.of("swarm", "images", "pushed", "remove").with("stack", project.stack());
    return context.forEach(
        images,
        image -> {
          context.line("Removing image " + Printable.of(image));
          var _ = context.api().post(removal.with("name", image), null);
        });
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
