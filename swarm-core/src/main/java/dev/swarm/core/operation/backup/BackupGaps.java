package dev.swarm.core.operation.backup;

import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.BackupPathsLabel;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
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
  private final UnsavedMounts mounts;

  /** What the nodes did not find or could not read during the last backup. */
  private final Set<String> skipped;

  private BackupGaps(Snapshot state) {
    this.state = state;
    mounts = new UnsavedMounts(state);
    skipped =
        BackupCatalog.latest(state).stream()
            .flatMap(latest -> latest.getVolumesList().stream())
            .filter(volume -> volume.getMode() == Mode.OFF)
            .map(volume -> NodeVolume.id(volume.getName(), new NodeId(volume.getNodeId())))
            .collect(Collectors.toSet());
  }

  static List<String> of(Snapshot state) {
    BackupGaps gaps = new BackupGaps(state);
    return Stream.of(
            gaps.ofData().map(Gap::describe),
            gaps.conflicts(),
            gaps.directories(),
            gaps.services().flatMap(BackupGaps::image))
        .flatMap(each -> each)
        .distinct()
        .toList();
  }

  /** Returns the gaps that keep a backup from being complete. */
  public static List<Gap> undecided(Snapshot state) {
    return state.has(ClusterFeature.DATA_SAFETY) ? open(state).toList() : List.of();
  }

  /** Names the first few gaps. */
  public static String summary(List<Gap> gaps) {
    return BackupSteps.summary(gaps.stream().map(Gap::what).toList());
  }

  /** Returns the services that write data which is left out without the owner's decision. */
  public static Set<String> unsavedServices(Snapshot state) {
    return open(state).flatMap(gap -> gap.services().stream()).collect(Collectors.toSet());
  }

  private static Stream<Gap> open(Snapshot state) {
    return new BackupGaps(state).ofData().filter(gap -> gap.remedy().isPresent()).distinct();
  }

  /** The gaps that need a decision come first, because a list may be cut short. */
  private Stream<Gap> ofData() {
    return Stream.of(volumes(), paths(), services().flatMap(mounts::of), reported())
        .flatMap(each -> each)
        .sorted(Comparator.comparing(gap -> gap.remedy().isEmpty()));
  }

  private Stream<Service> services() {
    return state.services().stream().sorted(Comparator.comparing(Service::name));
  }

  static void note(Snapshot state, BackupOperation.Builder operation) {
    note(of(state), operation);
  }

  static void note(List<String> gaps, BackupOperation.Builder operation) {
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

  private Stream<Gap> volumes() {
    return BackupCoverage.withData(state).stream().flatMap(copy -> ofVolume(copy).stream());
  }

  private Optional<Gap> ofVolume(NodeVolume copy) {
    Optional<String> known = BackupCoverage.whyLeftOut(state, copy);
    if (known.isEmpty() && !skipped.contains(copy.id())) {
      return Optional.empty();
    }
    String why =
        known.orElse(
            "it has driver options or the label "
                + VolumeBackupLabel.KEY
                + "=off, or does not exist");
    String what = gap(copy.name(), copy.node(), why);
    boolean hasWantedData =
        BackupCoverage.mode(state, copy) != Mode.OFF && (known.isPresent() || hasOptions(copy));
    return Optional.of(hasWantedData ? mounts.ofVolume(copy, what) : Gap.accepted(what));
  }

  /**
   * A volume that a task uses exists, and a plain one would have a mark. A node lists the volumes
   * that are not on its disks, such as a tmpfs.
   */
  private boolean hasOptions(NodeVolume copy) {
    return copy.mark().getDataId() == 0
        && !Volumes.tasksUsing(state, copy.name(), copy.node()).isEmpty()
        && state.nodes().find(copy.node()).stream()
            .flatMap(node -> node.description().getEngine().getVolumesList().stream())
            .filter(volume -> Storage.of(volume) != Storage.LOCAL)
            .noneMatch(volume -> volume.getName().equals(copy.name()));
  }

  private Stream<String> conflicts() {
    String why = "it conflicts with the copy in use";
    return VolumeConflict.open(state).stream()
        .map(conflict -> gap(conflict.volume(), conflict.found().node(), why));
  }

  private Stream<Gap> paths() {
    return PathCoverage.all(state).stream()
        .filter(copy -> state.nodes().contains(copy.node()))
        .flatMap(copy -> ofPath(copy).stream());
  }

  private Optional<Gap> ofPath(PathCopy copy) {
    if (copy.omission().isPresent()) {
      return Optional.of(ofOmitted(copy, copy.omission().get()));
    }
    if (copy.isSaved() && !skipped.contains(NodeVolume.id(copy.path(), copy.node()))) {
      return Optional.empty();
    }
    String why =
        copy.isSaved()
            ? "it does not exist, or is neither a directory nor a regular file"
            : "its label says off";
    return Optional.of(Gap.accepted(gap(copy.path(), copy.node(), why)));
  }

  private Gap ofOmitted(PathCopy copy, PathOmission omission) {
    String what = gap(copy.path(), copy.node(), omission.why());
    List<Service> owners = copy.writers().isEmpty() ? copy.services() : copy.writers();
    if (owners.isEmpty()) {
      return Gap.accepted(what);
    }
    return switch (omission.choice()) {
      case NONE -> Gap.accepted(what);
      case OPTIONAL ->
          Gap.accepted(
              "%s; to include it, list it in the label %s of service %s"
                  .formatted(what, BackupPathsLabel.KEY, owners.getFirst().name()));
      case MODE_OR_OFF -> Gap.undecidedPath(what, owners, copy.path());
      case OFF -> Gap.unsavable(what, owners, copy.path());
    };
  }

  private Stream<Gap> reported() {
    return BackupCatalog.plan(state).getUnsavedList().stream()
        .filter(data -> isUndeclared(state, data))
        .map(this::ofReported);
  }

  /** A bound volume needs its decision as a volume with driver options. */
  private Gap ofReported(UnsavedData data) {
    Service service = state.serviceNamed(data.getService()).orElseThrow();
    return switch (data.getKind()) {
      case ANONYMOUS_VOLUME, UNRECOGNIZED ->
          UnsavedMounts.ofAnonymous(
              service,
              data.getName(),
              UnsavedMounts.writes(service.name(), "its image's VOLUME", data.getName()));
      case BOUND_VOLUME ->
          Gap.accepted(
              "service %s has a volume in host path %s: to include it, give the service's mount the volume's driver options"
                  .formatted(service.name(), data.getName()));
      case REPLACED_PATH -> ofReplaced(service, data.getName());
    };
  }

  private Gap ofReplaced(Service service, String path) {
    HostPathMount mount = new HostPathMount(HostPathMount.normalize(path), true, false);
    Gap gap =
        Gap.open(
            "service %s still writes the files that host path %s had before it was replaced"
                .formatted(service.name(), path),
            List.of(service),
            "copy out what you need with 'swarm exec', restart the service, and take a backup");
    boolean isSaved =
        PathCoverage.covered(state).stream().anyMatch(copy -> mount.isInside(copy.path()));
    return isSaved ? gap : Gap.accepted(gap.describe());
  }

  private static boolean isUndeclared(Snapshot state, UnsavedData data) {
    return state
        .serviceNamed(data.getService())
        .filter(service ->
            service.template().spec().getContainer().getMountsList().stream()
                .noneMatch(mount -> declares(mount, data)))
        .filter(service ->
            data.getKind() != UnsavedData.Kind.ANONYMOUS_VOLUME
                || !UnsavedMounts.isKeptOnceWritten(state, service, data.getName()))
        .isPresent();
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
        .filter(project ->
            project.getDirectory().getSourcesList().stream()
                .noneMatch(source -> source.getPath().equals(project.getDirectory().getPath())))
        .map(project ->
            "the files in %s that project %s does not mount, such as its Compose file and .env"
                .formatted(project.getDirectory().getPath(), project.getStack()))
        .sorted();
  }

  /**
   * Warns of an image without a digest, which may exist only on a node. A deploy would have added
   * the digest if a registry or the managers had the image. The proxy's default image has no digest
   * either, but is on Docker Hub.
   */
  private static Stream<String> image(Service service) {
    return Stream.of(service.spec().getTask().getContainer().getImage())
        .filter(
            image -> !image.isEmpty() && !image.contains("@") && !PushedReference.isPushed(image))
        .filter(image -> !image.equals(DefaultImage.CADDY.reference()))
        .map(image ->
            "image %1$s, which may exist only on a node: if no registry has it, run 'swarm image push %1$s', and deploy again with the image %2$s"
                .formatted(image, PushedReference.of(image)));
  }

  /** Returns the nodes to ask for the data that only their engines know of. */
  public static List<NodeId> nodesToAsk(Snapshot state) {
    return state.nodes().stream()
        .filter(Node::isReady)
        .map(Node::id)
        .filter(node ->
            MoveObstacles.ofNode(state, node).isEmpty()
                && state.tasksOnInOrder(node).findAny().isPresent())
        .sorted()
        .toList();
  }

  /** Stores the nodes' answers, which are not trusted. */
  public static Decision<Snapshot> record(BackupSteps steps, List<UnsavedData> answers) {
    return steps.step((draft, context, operation) -> {
      BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder().clearUnsaved();
      answers.stream()
          .filter(data -> isUndeclared(draft, data))
          .distinct()
          .limit(REPORTED_MAX)
          .map(BackupGaps::sanitize)
          .forEach(plan::addUnsaved);
      BackupGaps gaps = new BackupGaps(draft);
      note(
          plan.getUnsavedList().stream()
              .filter(data -> data.getKind() == UnsavedData.Kind.REPLACED_PATH)
              .map(data -> gaps.ofReported(data).describe())
              .toList(),
          operation);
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
