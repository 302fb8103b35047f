package dev.swarm.core.backup;

import dev.swarm.core.docker.PushedReference;
import dev.swarm.core.feature.internal.ClusterFeature;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.spec.AnonymousVolumePolicy;
import dev.swarm.core.spec.BackupPathsLabel;
import dev.swarm.core.spec.HostData;
import dev.swarm.core.spec.HostPathMount;
import dev.swarm.core.spec.KeptMounts;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.spec.VolumeBackupLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.volume.AnonymousVolumeRule;
import dev.swarm.core.volume.VolumeConflict;
import dev.swarm.core.volume.Volumes;
import dev.swarm.core.wire.Excerpt;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.UnsavedData;
import dev.swarm.v1.VolumeBackup.Mode;
import docker.swarmkit.v1.Mount;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names everything that backups leave out, and why. */
public final class BackupGaps {
  private static final int REPORTED_MAX = 200;
  private static final int NAME_BYTES_MAX = 300;

  /** Leaves room for an operation's other notes. */
  private static final int NOTES_MAX = 40;

  private final Snapshot state;

  /** What the nodes did not find or could not read during the last backup. */
  private final Set<String> skipped;

  private BackupGaps(Snapshot state) {
    this.state = state;
    skipped =
        BackupCatalog.latest(state).stream()
            .flatMap(latest -> latest.getVolumesList().stream())
            .filter(volume -> volume.getMode() == Mode.OFF)
            .map(volume -> NodeVolume.id(volume.getName(), new NodeId(volume.getNodeId())))
            .collect(Collectors.toSet());
  }

  static List<String> of(Snapshot state) {
    BackupGaps gaps = new BackupGaps(state);
    List<Service> services =
        state.services().stream().sorted(Comparator.comparing(Service::name)).toList();
    return Stream.of(
            gaps.volumes(),
            gaps.conflicts(),
            gaps.paths(),
            services.stream().flatMap(gaps::mounts),
            gaps.reported(),
            gaps.directories(),
            services.stream().flatMap(BackupGaps::image))
        .flatMap(each -> each)
        .distinct()
        .toList();
  }

  /** Returns the services that write data which is left out without the owner's decision. */
  public static Set<String> unsavedServices(Snapshot state) {
    BackupGaps gaps = new BackupGaps(state);
    return Stream.of(
            PathCoverage.all(state).stream()
                .filter(copy -> copy.mode().isEmpty())
                .flatMap(copy -> copy.services().stream())
                .map(Service::name),
            state.services().stream()
                .filter(service -> gaps.mounts(service).findAny().isPresent())
                .map(Service::name),
            BackupCatalog.plan(state).getUnsavedList().stream()
                .filter(data -> isUndeclared(state, data))
                .map(UnsavedData::getService))
        .flatMap(each -> each)
        .collect(Collectors.toSet());
  }

  static void note(Snapshot state, BackupOperation.Builder operation) {
    List<String> gaps = of(state);
    gaps.stream()
        .limit(NOTES_MAX)
        .forEach(gap -> BackupSteps.note(operation, "Not backed up: " + gap));
    if (gaps.size() > NOTES_MAX) {
      BackupSteps.note(
          operation,
          "Not backed up: %d more; see 'swarm backup ls'".formatted(gaps.size() - NOTES_MAX));
    }
  }

  private String gap(String name, NodeId node, String why) {
    return "%s on node %s: %s".formatted(HostData.describe(name), state.nodeName(node), why);
  }

  private Stream<String> volumes() {
    return BackupCoverage.withData(state).stream()
        .flatMap(copy -> whyNotSaved(copy).map(why -> gap(copy.name(), copy.node(), why)).stream());
  }

  private Optional<String> whyNotSaved(NodeVolume copy) {
    Optional<String> known = BackupCoverage.whyLeftOut(state, copy);
    if (known.isPresent() || !skipped.contains(copy.id())) {
      return known;
    }
    return Optional.of(
        "it has driver options or the label " + VolumeBackupLabel.KEY + "=off, or does not exist");
  }

  private Stream<String> conflicts() {
    String why = "it conflicts with the copy in use";
    return VolumeConflict.open(state).stream()
        .map(conflict -> gap(conflict.volume(), conflict.found().node(), why));
  }

  private Stream<String> paths() {
    return PathCoverage.all(state).stream()
        .filter(copy -> state.nodes().contains(copy.node()))
        .flatMap(copy -> whyLeftOut(copy).map(why -> gap(copy.path(), copy.node(), why)).stream());
  }

  private Optional<String> whyLeftOut(PathCopy copy) {
    if (copy.isSaved()) {
      return skipped.contains(NodeVolume.id(copy.path(), copy.node()))
          ? Optional.of("it does not exist, or is neither a directory nor a regular file")
          : Optional.empty();
    }
    if (copy.mode().isPresent()) {
      return Optional.of("its label says off");
    }
    if (copy.services().isEmpty()) {
      return Optional.of("no service mounts it");
    }
    return Optional.of(
        PathCoverage.isInProjectDirectory(state, copy)
            ? "to include it, run 'swarm backup update --project-paths'"
            : "to include it, list it in the label %s of service %s"
                .formatted(BackupPathsLabel.KEY, copy.services().getFirst().name()));
  }

  private Stream<String> mounts(Service service) {
    return service.template().spec().getContainer().getMountsList().stream()
        .filter(mount -> !mount.getReadonly())
        .flatMap(
            mount ->
                whatElse(service, mount)
                    .map(what -> writes(service.name(), what, mount.getTarget()))
                    .stream());
  }

  private static String writes(String service, String what, String target) {
    return "service %s writes %s at %s".formatted(service, what, target);
  }

  private Optional<String> whatElse(Service service, Mount mount) {
    if (mount.getType() == Mount.Type.BIND) {
      HostPathMount path =
          new HostPathMount(HostPathMount.normalize(mount.getSource()), true, false);
      boolean untracked =
          HostData.isData(path)
              ? path.isSharedBy(service.spec()) || !state.has(ClusterFeature.PATH_BACKUPS)
              : path.path().contains("{{");
      return untracked ? Optional.of("host path " + mount.getSource()) : Optional.empty();
    }
    if (mount.getType() == Mount.Type.CLUSTER) {
      return Optional.of("cluster volume " + mount.getSource());
    }
    if (mount.getType() == Mount.Type.VOLUME && mount.getSource().isEmpty()) {
      return isKeptOnceWritten(state, service, mount.getTarget())
          ? Optional.empty()
          : Optional.of("an anonymous volume");
    }
    boolean shared =
        Storage.of(mount) == Storage.SHARED
            || Volumes.named(state, mount.getSource()).stream()
                .anyMatch(copy -> Volumes.isShared(state, copy.name(), copy.node()));
    return shared ? Optional.of("a plugin or network volume") : Optional.empty();
  }

  private Stream<String> reported() {
    return BackupCatalog.plan(state).getUnsavedList().stream()
        .filter(data -> isUndeclared(state, data))
        .map(BackupGaps::describe);
  }

  private static String describe(UnsavedData data) {
    return switch (data.getKind()) {
      case ANONYMOUS_VOLUME, UNRECOGNIZED ->
          writes(data.getService(), "its image's VOLUME", data.getName())
              + ": to include it, mount a named volume there";
      case BOUND_VOLUME ->
          "service %s has a volume in host path %s: to include it, give the service's mount the volume's driver options"
              .formatted(data.getService(), data.getName());
      case REPLACED_PATH ->
          "service %s still writes the files that host path %s had before it was replaced: copy out what you need with 'swarm exec', and restart the service"
              .formatted(data.getService(), data.getName());
    };
  }

  private static boolean isUndeclared(Snapshot state, UnsavedData data) {
    return state
        .serviceNamed(data.getService())
        .filter(
            service ->
                service.template().spec().getContainer().getMountsList().stream()
                    .noneMatch(mount -> declares(mount, data)))
        .filter(
            service ->
                data.getKind() != UnsavedData.Kind.ANONYMOUS_VOLUME
                    || !isKeptOnceWritten(state, service, data.getName()))
        .isPresent();
  }

  private static boolean isKeptOnceWritten(Snapshot state, Service service, String target) {
    return AnonymousVolumeRule.covers(state, service)
        && KeptMounts.isAnonymousAt(service.spec().getTask(), target)
        && !AnonymousVolumePolicy.isTemporary(target);
  }

  private static boolean declares(Mount mount, UnsavedData data) {
    return switch (data.getKind()) {
      case ANONYMOUS_VOLUME -> HostPathMount.normalize(mount.getTarget()).equals(data.getName());
      case BOUND_VOLUME -> HostData.boundPath(mount).equals(Optional.of(data.getName()));
      case REPLACED_PATH, UNRECOGNIZED -> false;
    };
  }

  private Stream<String> directories() {
    return state.table(StoredKinds.PROJECTS).stream()
        .map(project -> project.state())
        .filter(ProjectState::hasDirectory)
        .filter(
            project ->
                project.getDirectory().getSourcesList().stream()
                    .noneMatch(source -> source.getPath().equals(project.getDirectory().getPath())))
        .map(
            project ->
                "the files in %s that project %s does not mount, such as its Compose file and .env"
                    .formatted(project.getDirectory().getPath(), project.getStack()))
        .sorted();
  }

  /** A deploy adds the digest if a registry or the managers have the image. */
  private static Stream<String> image(Service service) {
    return Stream.of(service.spec().getTask().getContainer().getImage())
        .filter(
            image -> !image.isEmpty() && !image.contains("@") && !PushedReference.isPushed(image))
        .map(
            image ->
                "image %1$s, which may exist only on a node: if no registry has it, run 'swarm image push %1$s', and deploy again with the image %2$s"
                    .formatted(image, PushedReference.of(image)));
  }

  /** Returns the nodes to ask for the data that only their engines know of. */
  public static List<NodeId> nodesToAsk(Snapshot state) {
    return state.nodes().stream()
        .filter(node -> state.has(ClusterFeature.PATH_BACKUPS) && node.isReady())
        .map(Node::id)
        .filter(
            node ->
                PathCoverage.nodeObstacle(state, node).isEmpty()
                    && state.tasksOnInOrder(node).findAny().isPresent())
        .sorted()
        .toList();
  }

  /** Stores the nodes' answers, which are not trusted. */
  public static Decision<Snapshot> record(BackupSteps steps, List<UnsavedData> answers) {
    return steps.step(
        (draft, context, operation) -> {
          BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder().clearUnsaved();
          answers.stream()
              .filter(data -> isUndeclared(draft, data))
              .distinct()
              .limit(REPORTED_MAX)
              .map(BackupGaps::sanitize)
              .forEach(plan::addUnsaved);
          plan.getUnsavedList().stream()
              .filter(data -> data.getKind() == UnsavedData.Kind.REPLACED_PATH)
              .forEach(data -> BackupSteps.note(operation, "Not backed up: " + describe(data)));
          return List.of(BackupCatalog.put(plan));
        });
  }

  private static UnsavedData sanitize(UnsavedData data) {
    return UnsavedData.newBuilder()
        .setService(data.getService())
        .setKindValue(data.getKindValue())
        .setName(Excerpt.of(data.getName(), NAME_BYTES_MAX))
        .build();
  }
}
