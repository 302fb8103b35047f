package dev.swarm.core.install.upgrade;

import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.SoleWriters;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Node;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Names the services whose tasks wait for their data from feature level 12, but not below it or
 * under Docker's managers. Those managers cannot be asked, so the forecast uses only specs and
 * nodes.
 *
 * @param swarm the swarm's labels
 */
public record DataWaitForecast(Annotations swarm, List<Node> nodes) {
  public static final String WAITS =
      "these services will wait for a Down node, and in a drain for local data that cannot move";

  public static final String REMEDY =
      "To let a service start elsewhere without its data, or beside its old task, run 'swarm"
          + " service update --reschedule-after 5m SERVICE'.";

  /** A spec does not show the volumes that its image declares. */
  public static final String IMAGE_VOLUMES =
      "A single replica that writes to its image's VOLUME, as Redis does, will keep that data and"
          + " wait for it, unless it has the label dev.swarm.keep-anonymous-volumes=false.";

  /** Describes each service that will wait, as in {@code db (volume pgdata)}. */
  public List<String> waiting(List<Service> services) {
    return services.stream()
        .filter(service -> !service.mode().isGlobal() && !hasConsented(service))
        .sorted(Comparator.comparing(Service::name))
        .flatMap(service -> waitOf(service).stream())
        .toList();
  }

  private static boolean hasConsented(Service service) {
    return RescheduleDelay.configured(service.spec().getAnnotations())
        .flatMap(RescheduleDelay::limit)
        .isPresent();
  }

  private Optional<String> waitOf(Service service) {
    List<String> data =
        Stream.concat(
                service.spec().getTask().getContainer().getMountsList().stream()
                    .flatMap(mount -> volume(service, mount).stream()),
                hostPaths(service))
            .distinct()
            .toList();
    return data.isEmpty()
        ? Optional.empty()
        : Optional.of(Printable.of(service.name() + " (" + String.join(", ", data) + ")"));
  }

  /** A project's tasks already wait for their host paths. */
  private static Stream<String> hostPaths(Service service) {
    if (!SoleWriters.isSingleReplica(service) || isProject(service)) {
      return Stream.empty();
    }
    return HostData.writtenPaths(service.spec().getTask()).stream()
        .filter(path -> !new HostPathMount(path, true, false).isSharedBy(service.spec()))
        .map(path -> "host path " + path);
  }

  private Optional<String> volume(Service service, Mount mount) {
    Annotations labels = service.spec().getAnnotations();
    String name = mount.getSource();
    // With --reschedule-after never, the service already waits for every volume.
    if (mount.getType() == Mount.Type.BIND
        || Storage.of(mount) == Storage.NONE
        || RescheduleDelay.configured(labels).isPresent()) {
      return Optional.empty();
    }
    if (Storage.of(mount) == Storage.LOCAL
        && nodes.stream().noneMatch(node -> Storage.isShared(node.getDescription(), name))) {
      boolean unchanged = isProject(service) || RescheduleDelay.configured(swarm).isPresent();
      return unchanged ? Optional.empty() : Optional.of("volume " + name);
    }
    if (isFenced(labels)) {
      return Optional.empty();
    }
    boolean soleWriter =
        !MultipleWriters.areAllowed(labels)
            && (SoleWriters.isSingleReplica(service) || name.contains(".Task.Slot"));
    if (mount.getType() == Mount.Type.CLUSTER) {
      return Optional.of(
          "cluster volume " + name + (soleWriter ? "" : " if it allows only one writer"));
    }
    return soleWriter ? Optional.of("shared volume " + name) : Optional.empty();
  }

  /** A Docker Engine node ignores {@code --on-disconnect}. */
  private boolean isFenced(Annotations service) {
    return OnDisconnect.of(service).isPresent()
        && nodes.stream()
            .noneMatch(
                node -> UpgradeNode.of(node).software() == UpgradeNode.Software.DOCKER_ENGINE);
  }

  private static boolean isProject(Service service) {
    return ProjectLabels.isProject(service.spec().getAnnotations());
  }
}
