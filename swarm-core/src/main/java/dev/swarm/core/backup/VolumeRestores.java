package dev.swarm.core.backup;

import dev.swarm.core.Sha256;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.node.NodeQueries;
import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.move.VolumeControl;
import dev.swarm.core.move.VolumeGroup;
import dev.swarm.core.move.VolumeOperations;
import dev.swarm.core.placement.Filters;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.plan.Rejection.RejectedException;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.text.DurationAndSizeFormatter;
import dev.swarm.core.volume.CopyUse;
import dev.swarm.core.volume.UnfinishedInstalls;
import dev.swarm.core.volume.VolumeMarks;
import dev.swarm.core.volume.Volumes;
import dev.swarm.core.wire.VolumeProtocol;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans and records the restore of a volume. The node downloads while the tasks run, and installs
 * the data while they are stopped, as for an export.
 */
public final class VolumeRestores {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final int KEPT_NAME_CHARS_MAX = 220;

  private final Snapshot state;
  private final Decision.Context context;
  private final Map<String, List<VolumeBackup>> snapshots;

  VolumeRestores(Snapshot state, Decision.Context context) {
    this.state = state;
    this.context = context;
    snapshots = BackupCatalog.snapshots(state);
  }

  static Rejection noBackup(String name) {
    return Refuse.missing(
        "volume %s has no such backup; see 'swarm backup ls %1$s'".formatted(name));
  }

  void plan(RestoreVolumeRequest request, BackupOperation.Builder operation)
      throws RejectedException {
    String name = request.getName();
    boolean renames = !request.getNewName().isEmpty();
    Refuse.ifPresent(
        VolumeProtocol.nameProblem(renames ? request.getNewName() : name).map(Refuse::invalid));
    VolumeBackup backup = select(request);
    Optional<NodeVolume> source = source(backup);
    NodeId home = source.map(NodeVolume::node).orElse(new NodeId(backup.getNodeId()));
    VolumeGroup group = BackupCoverage.group(state, source.orElse(NodeVolume.of(name, home)));
    Optional<NodeId> chosen =
        request.getNode().isEmpty()
            ? isLost(state, home)
                    || (source.isEmpty()
                        && state
                            .nodes()
                            .find(home)
                            .filter(Node::isActive)
                            .filter(VolumeGroup::canRestore)
                            .isEmpty())
                ? group.refuge(context.now())
                : Optional.of(home)
            : Optional.of(NodeQueries.resolve(state, request.getNode()));
    refuse(
        name,
        chosen.isEmpty()
            ? Optional.of("no node is available that is active and runs a current Swarm daemon")
            : VolumeGroup.nodeObstacle(state, chosen.get()));
    Node node = state.nodes().find(chosen.orElseThrow()).orElseThrow();
    if (node.description().getFeatureLevel() < FeatureLevel.BACKUPS) {
      refuse(
          name,
          Optional.of(
              "node %s runs an older daemon; upgrade it, or choose another node"
                  .formatted(node.name())));
    }
    List<VolumeRestore> restores = new ArrayList<>();
    if (renames) {
      refuse(
          name,
          Volumes.named(state, request.getNewName()).stream()
              .findFirst()
              .map(copy -> "volume %s exists; choose another name".formatted(copy.name())));
      restores.add(
          restore(
                  request.getNewName(),
                  node.id(),
                  backup.toBuilder().clearDataId().build(),
                  Optional.empty())
              .build());
    } else {
      restores.add(restore(name, node.id(), backup, source).build());
      Map<String, NodeVolume> others = interrupted(name, node.id());
      for (NodeVolume other : BackupCoverage.withData(state)) {
        if (source.isPresent()
            && other.node().equals(home)
            && group.volumes().contains(other.name())) {
          others.put(other.name(), other);
        }
      }
      others.remove(name);
      for (NodeVolume other : others.values()) {
        companion(other, backup, node, operation).ifPresent(restores::add);
      }
      for (VolumeRestore restore : restores) {
        refuse(name, obstacle(restore, node, home));
      }
      explainPlacement(name, node, operation);
    }
    for (VolumeRestore restore : restores) {
      BackupSteps.note(operation, describe(restore, node));
    }
    operation.setPhase(Phase.DOWNLOADING).getWorkBuilder().addAllRestores(restores);
  }

  private static void refuse(String name, Optional<String> why) throws RejectedException {
    Refuse.ifPresent(
        why.map(text -> Refuse.precondition("cannot restore volume %s: %s".formatted(name, text))));
  }

  static boolean isLost(Snapshot state, NodeId node) {
    return state.nodes().find(node).map(Node::isDown).orElse(true);
  }

  private VolumeBackup select(RestoreVolumeRequest request) throws RejectedException {
    String name = request.getName();
    // The backups of a copy that has started empty are not what its owner is looking for.
    boolean lacksData =
        !request.hasAt() && Volumes.named(state, name).stream().anyMatch(NodeVolume::isUnresolved);
    Set<String> unused = snapshotsOfUnusedCopies(name);
    List<VolumeBackup> saved =
        snapshots.getOrDefault(name, List.of()).stream()
            .filter(
                one ->
                    !request.hasAt()
                        || one.getTakenAt().getSeconds() <= request.getAt().getSeconds())
            .filter(
                one ->
                    request.getFromNode().isEmpty()
                        ? !unused.contains(one.getSnapshot().getId())
                        : isFrom(one, request.getFromNode()))
            .sorted(Comparator.comparing(one -> lacksData && one.getLacksEarlierData()))
            .toList();
    if (saved.isEmpty()) {
      throw new RejectedException(noBackup(name));
    }
    List<String> nodes = saved.stream().map(VolumeBackup::getNodeName).distinct().sorted().toList();
    if (nodes.size() == 1 || !unused.isEmpty() || !isPerNode(saved.getFirst())) {
      return saved.getFirst();
    }
    return saved.stream()
        .filter(one -> isFrom(one, request.getNode()))
        .findFirst()
        .orElseThrow(
            () ->
                new RejectedException(
                    Refuse.invalid(
                        "volume %s has backups from several nodes (%s): choose one with --from"
                            .formatted(name, String.join(", ", nodes)))));
  }

  /** Returns the snapshots of other nodes' volumes that only share a single volume's name. */
  private Set<String> snapshotsOfUnusedCopies(String name) {
    List<NodeVolume> copies = Volumes.withData(state, name);
    if (copies.size() != 1
        || !copies.getFirst().isLatest()
        || !Volumes.isGuarded(state, copies.getFirst())) {
      return Set.of();
    }
    VolumeBackup used = BackupCoverage.describe(state, copies.getFirst());
    return BackupCatalog.backups(state).stream()
        .map(StoredBackup::getVolumesList)
        .filter(saved -> saved.stream().anyMatch(one -> BackupCatalog.isSameCopy(one, used)))
        .flatMap(List::stream)
        .filter(one -> one.getName().equals(name) && !BackupCatalog.isSameCopy(one, used))
        .map(one -> one.getSnapshot().getId())
        .collect(Collectors.toSet());
  }

  private static boolean isFrom(VolumeBackup backup, String node) {
    return backup.getNodeName().equals(node) || backup.getNodeId().equals(node);
  }

  private boolean isPerNode(VolumeBackup backup) {
    return Volumes.whyPerNode(state, backup.getName()).isPresent()
        || BackupCatalog.latest(state).stream()
                .flatMap(latest -> latest.getVolumesList().stream())
                .filter(one -> one.getName().equals(backup.getName()))
                .count()
            > 1;
  }

  /** Returns the copy that the restored one succeeds. */
  private Optional<NodeVolume> source(VolumeBackup backup) {
    List<NodeVolume> copies = Volumes.withData(state, backup.getName());
    return copies.stream()
        .filter(copy -> BackupCatalog.isSameCopy(backup, BackupCoverage.describe(state, copy)))
        .findFirst()
        .or(
            () ->
                copies.stream()
                    .filter(
                        copy ->
                            copy.node().value().equals(backup.getNodeId())
                                || (copies.size() == 1 && Volumes.isSingle(state, copy.name())))
                    .findFirst());
  }

  /** Returns the group of an unfinished install, which may have split or removed their records. */
  private Map<String, NodeVolume> interrupted(String name, NodeId node) {
    Map<String, NodeVolume> copies = new TreeMap<>();
    UnfinishedInstalls.find(state, name, node).stream()
        .flatMap(install -> install.getGroupList().stream())
        .forEach(
            other ->
                copies.put(
                    other,
                    Volumes.withData(state, other).stream()
                        .filter(copy -> copy.node().equals(node) || Volumes.isSingle(state, other))
                        .min(Comparator.comparing(copy -> !copy.node().equals(node)))
                        .orElse(NodeVolume.of(other, node))));
    return copies;
  }

  /** Decides about another volume of the group, which needs its data from the same instant. */
  private Optional<VolumeRestore> companion(
      NodeVolume other, VolumeBackup first, Node node, BackupOperation.Builder operation)
      throws RejectedException {
    boolean stays = other.node().equals(node.id());
    if (stays
        && !other.isUnresolved()
        && CopyUse.START.obstacle(state, other.name(), node.id()).isEmpty()) {
      BackupSteps.note(
          operation,
          "The same tasks use volume %s, which keeps its present data.".formatted(other.name()));
      return Optional.empty();
    }
    if (!stays && !isLost(state, other.node())) {
      refuse(
          first.getName(),
          Optional.of(
              "its tasks also use volume %s on node %s; restore it there, and then use 'swarm volume move'"
                  .formatted(other.name(), state.nodeName(other.node()))));
    }
    // A later backup that failed repeats a snapshot, possibly beside others or for another node.
    Optional<VolumeBackup> saved =
        BackupCatalog.backups(state).reversed().stream()
            .flatMap(backup -> savedWith(first, backup))
            .filter(one -> one.hasSnapshot() && one.getName().equals(other.name()))
            .findFirst()
            .or(() -> lastOf(other));
    return stays && saved.isEmpty()
        ? Optional.empty()
        : Optional.of(
            restore(
                    other.name(),
                    node.id(),
                    saved.orElse(VolumeBackup.getDefaultInstance()),
                    Optional.of(other))
                .build());
  }

  private static Stream<VolumeBackup> savedWith(VolumeBackup first, StoredBackup backup) {
    List<VolumeBackup> all = backup.getVolumesList();
    return all.stream()
        .filter(one -> one.getSnapshot().getId().equals(first.getSnapshot().getId()))
        .flatMap(same -> all.stream().filter(one -> one.getNodeId().equals(same.getNodeId())));
  }

  Optional<VolumeBackup> lastOf(NodeVolume copy) {
    return BackupCatalog.lastOf(BackupCoverage.describe(state, copy), snapshots);
  }

  /** The restored copy starts a new branch, so any other copy that turns up is a conflict. */
  VolumeRestore.Builder restore(
      String name, NodeId node, VolumeBackup backup, Optional<NodeVolume> source) {
    VolumeRestore.Builder restore =
        VolumeRestore.newBuilder().setName(name).setNodeId(node.value());
    source.ifPresent(
        copy ->
            restore.setSourceNodeId(copy.node().value()).setSourceLost(isLost(state, copy.node())));
    if (!backup.hasSnapshot()) {
      return restore;
    }
    VolumeMark old = source.map(NodeVolume::mark).orElse(VolumeMarks.NONE);
    long known = old.getDataId() != 0 ? old.getDataId() : backup.getDataId();
    long generation = Math.max(context.index(), Math.max(old.getGeneration(), old.getSent()) + 1);
    long dataId =
        known != 0
            ? known
            : (ByteBuffer.wrap(Sha256.of(context.ids().next().getBytes(StandardCharsets.UTF_8)))
                        .getLong()
                    >>> 1)
                | 1;
    return restore
        .setBackup(backup)
        .setMark(
            VolumeMark.newBuilder()
                .setDataId(dataId)
                .setGeneration(generation)
                .setBranch(generation))
        .setKeepAs(keptName(name, context.now()));
  }

  static String keptName(String name, Instant at) {
    return name.substring(0, Math.min(name.length(), KEPT_NAME_CHARS_MAX))
        + "-replaced-"
        + STAMP.format(at);
  }

  private Optional<String> obstacle(VolumeRestore restore, Node node, NodeId home) {
    String name = restore.getName();
    if (Volumes.isShared(state, name, node.id())) {
      return Optional.of("volume %s is shared on node %s".formatted(name, node.name()));
    }
    if (!restore.getSourceNodeId().equals(node.id().value())
        && UnfinishedInstalls.find(state, name, node.id()).isEmpty()
        && Volumes.find(state, name, node.id())
            .filter(copy -> copy.isLatest() && !copy.services().isEmpty())
            .isPresent()) {
      return Optional.of(
          "node %s has its own current copy of volume %s; choose another node, or use --as"
              .formatted(node.name(), name));
    }
    if (!home.equals(node.id())
        && Volumes.writers(state, NodeVolume.of(name, home)).stream()
            .anyMatch(writer -> !writer.source().equals(name))) {
      return Optional.of("the name of volume %s depends on its node; use --as".formatted(name));
    }
    return drained(state, restore)
        .or(() -> OrchestrationPause.of(state).map(pause -> pause.refusal("stop tasks")))
        .or(() -> VolumeControl.busy(state, List.of(name), home, node.id()));
  }

  /** Tasks do not wait for data on a drained node, so they would start without it. */
  private static Optional<String> drained(Snapshot state, VolumeRestore restore) {
    return state
        .nodes()
        .find(new NodeId(restore.getNodeId()))
        .filter(node -> node.isDrained() && !Volumes.users(state, restore.getName()).isEmpty())
        .map(
            node ->
                "node %s is drained; make it active, or choose another node"
                    .formatted(node.name()));
  }

  private void explainPlacement(String name, Node node, BackupOperation.Builder operation) {
    for (VolumeUsers.User user : Volumes.users(state, name)) {
      Filters.unmet(node, user.service().template().policy())
          .ifPresent(
              unmet ->
                  BackupSteps.note(
                      operation,
                      "Service %s cannot start until you change its placement: node %s does not meet %s."
                          .formatted(user.service().name(), node.name(), unmet)));
    }
    if (!node.isActive()) {
      BackupSteps.note(
          operation, "No task starts on node %s until you make it active.".formatted(node.name()));
    }
  }

  String describe(VolumeRestore restore, Node node) {
    if (!restore.hasBackup()) {
      return isDispensable(state, restore)
          ? "Volume %s is not backed up, so it starts empty.".formatted(restore.getName())
          : "Volume %1$s has no backup, so its tasks wait. To start them without its data, run 'swarm volume resolve --keep %2$s %1$s'."
              .formatted(restore.getName(), node.name());
    }
    Instant taken = Instant.ofEpochSecond(restore.getBackup().getTakenAt().getSeconds());
    return "Restoring volume %s on node %s from the backup of %s, which is %s old.%s"
        .formatted(
            restore.getName(),
            node.name(),
            taken,
            DurationAndSizeFormatter.time(Duration.between(taken, context.now()).abs()),
            restore.getBackup().getLacksEarlierData()
                ? " Its tasks had started without their earlier data; see 'swarm backup ls %s'."
                    .formatted(restore.getBackup().getName())
                : "");
  }

  /** Whether no task should wait for a volume that has no backup. */
  private static boolean isDispensable(Snapshot state, VolumeRestore restore) {
    return recordedSource(state, restore)
        .filter(
            copy -> Volumes.isMounted(state, copy) && BackupCoverage.mode(state, copy) != Mode.OFF)
        .isEmpty();
  }

  private static Optional<NodeVolume> recordedSource(Snapshot state, VolumeRestore restore) {
    return Volumes.find(state, restore.getName(), new NodeId(restore.getSourceNodeId()));
  }

  /** Stops the tasks that use the old copies, or the destination's. */
  public static Decision<Snapshot> freeze(BackupSteps steps) {
    return steps.step(
        (draft, context, operation) -> {
          List<VolumeRestore> restores = operation.getWork().getRestoresList();
          List<String> names = restores.stream().map(VolumeRestore::getName).toList();
          VolumeRestore first = restores.getFirst();
          NodeId[] nodes =
              Stream.of(first.getNodeId(), first.getSourceNodeId())
                  .distinct()
                  .map(NodeId::new)
                  .filter(node -> !isLost(draft, node))
                  .toArray(NodeId[]::new);
          Optional<String> obstacle =
              VolumeControl.busy(draft, names, nodes)
                  .or(() -> drained(draft, first))
                  .or(
                      () ->
                          hasMoved(draft, first)
                              ? Optional.of("the volume has changed its node meanwhile; try again")
                              : Optional.empty());
          if (obstacle.isPresent()) {
            return BackupSteps.failure(draft, operation, obstacle.get(), context.now());
          }
          operation.setPhase(Phase.INSTALLING);
          List<Change> changes = new ArrayList<>(UnfinishedInstalls.forgetRemovedNodes(draft));
          changes.addAll(beginInstall(draft, restores));
          for (NodeId node : nodes) {
            changes.add(
                new Change.Put<>(
                    StoredKinds.VOLUME_OPERATIONS,
                    VolumeOperation.of(
                        steps.id() + "/" + node.value(),
                        names,
                        node,
                        NodeId.NONE,
                        VolumeOperation.Phase.FROZEN)));
          }
          return changes;
        });
  }

  /**
   * A failure releases the tasks of a single volume without a group: it cannot disagree with
   * another, and its tasks wait if it is missing. A per-node volume's tasks would start empty.
   */
  private static List<Change> beginInstall(Snapshot state, List<VolumeRestore> restores) {
    VolumeRestore first = restores.getFirst();
    if (restores.size() == 1
        && recordedSource(state, first)
            .filter(
                copy ->
                    BackupCoverage.group(state, copy).volumes().size() > 1
                        || !Volumes.isSingle(state, copy.name()))
            .isEmpty()) {
      return List.of();
    }
    List<String> group =
        restores.stream().filter(VolumeRestore::hasBackup).map(VolumeRestore::getName).toList();
    return restores.stream()
        .filter(VolumeRestore::hasBackup)
        .map(restore -> UnfinishedInstalls.begin(state, restore, group))
        .toList();
  }

  /** Returns the end of a failed restore's message; empty if the restore holds no tasks. */
  static String remedy(Snapshot state, BackupWork work) {
    return BackupCoverage.unfinishedRestore(
            state,
            work.getRestoresList().stream()
                .map(one -> NodeVolume.of(one.getName(), new NodeId(one.getNodeId())))
                .toList())
        .map(why -> "; tasks cannot use the volumes while " + why)
        .orElse("");
  }

  /** A wait may have ended during the download, so that the tasks have started on a third node. */
  private static boolean hasMoved(Snapshot state, VolumeRestore restore) {
    return Volumes.isSingle(state, restore.getName())
        && recordedSource(state, restore)
            .filter(copy -> copy.isLatest() || copy.state() == NodeVolume.State.FOUND)
            .isEmpty()
        && Volumes.named(state, restore.getName()).stream()
            .anyMatch(copy -> copy.isLatest() && !copy.node().value().equals(restore.getNodeId()));
  }

  private static Stream<VolumeOperation> freezes(Snapshot state, String operation) {
    return VolumeOperations.all(state).filter(one -> one.id().startsWith(operation + "/"));
  }

  /** Whether the running restore, and no export, has stopped these tasks. */
  public static boolean owns(Snapshot state, VolumeOperation freeze) {
    return BackupCatalog.running(state)
        .filter(one -> freeze.id().startsWith(one.getId() + "/"))
        .isPresent();
  }

  public static boolean isQuiet(Snapshot state, String operation) {
    return freezes(state, operation).allMatch(freeze -> VolumeOperations.isQuiet(state, freeze));
  }

  static List<Change> release(Snapshot state, String operation) {
    return freezes(state, operation)
        .<Change>map(freeze -> new Change.Remove(StoredKinds.VOLUME_OPERATIONS, freeze.id()))
        .toList();
  }

  /**
   * Makes the installed copies current. A volume restore ends with this step.
   *
   * @param kept the volumes whose earlier data the node has kept
   */
  public static Decision<Snapshot> installed(
      BackupSteps steps, List<VolumeRestore> restores, List<String> kept) {
    return steps.step(
        (draft, context, operation) -> {
          List<Change> changes = new ArrayList<>();
          for (VolumeRestore restore : restores) {
            NodeId node = new NodeId(restore.getNodeId());
            if (!draft.nodes().contains(node)) {
              return BackupSteps.failure(draft, operation, "the node was removed", context.now());
            }
            // A whole restore also installs unused copies, which must not succeed the used one.
            Optional<NodeVolume> source =
                operation.getKind() == BackupOperation.Kind.RESTORE_SWARM
                    ? recordedSource(draft, restore)
                    : source(draft, restore);
            changes.addAll(succeed(draft, restore, source, restore.getMark()));
            changes.addAll(UnfinishedInstalls.end(draft, restore.getName(), node));
            if (kept.contains(restore.getName())) {
              BackupSteps.note(
                  operation,
                  "The data that node %s had in volume %s is now in volume %s."
                      .formatted(draft.nodeName(node), restore.getName(), restore.getKeepAs()));
            }
          }
          BackupWork.Builder work = operation.getWorkBuilder();
          List<VolumeRestore> left =
              work.getRestoresList().stream().filter(one -> !restores.contains(one)).toList();
          work.clearRestores().addAllRestores(left);
          if (operation.getKind() == BackupOperation.Kind.RESTORE_VOLUME) {
            String names =
                restores.stream()
                    .filter(VolumeRestore::hasBackup)
                    .map(VolumeRestore::getName)
                    .collect(Collectors.joining(", "));
            changes.addAll(
                BackupSteps.end(
                    draft, operation, Phase.DONE, "Restored volume " + names + ".", context.now()));
          }
          return changes;
        });
  }

  /** A single volume's tasks may have started elsewhere without their data, since the plan. */
  private static Optional<NodeVolume> source(Snapshot state, VolumeRestore restore) {
    Optional<NodeVolume> planned = recordedSource(state, restore);
    List<NodeVolume> used = Volumes.withData(state, restore.getName());
    return used.size() == 1
            && used.getFirst().isLatest()
            && Volumes.isSingle(state, restore.getName())
        ? Optional.of(used.getFirst())
        : planned;
  }

  /**
   * Returns the changes that put a restored copy in the place of {@code source}.
   *
   * @param mark {@link VolumeMarks#NONE} if the data is not there
   */
  static List<Change> succeed(
      Snapshot state, VolumeRestore restore, Optional<NodeVolume> source, VolumeMark mark) {
    NodeId node = new NodeId(restore.getNodeId());
    List<Change> changes = new ArrayList<>();
    if (restore.hasBackup() || !isDispensable(state, restore)) {
      changes.addAll(
          VolumeChanges.restored(
              state,
              source,
              restore.getName(),
              node,
              mark,
              restore.getBackup().getLacksEarlierData()));
    } else {
      source.stream()
          .flatMap(copy -> Volumes.writers(state, copy).stream())
          .forEach(
              writer -> changes.add(new Change.Remove(StoredKinds.VOLUME_WRITERS, writer.id())));
    }
    source.stream()
        .flatMap(
            copy ->
                Stream.concat(
                    Stream.of(copy), Volumes.find(state, copy.name(), copy.dataLeftOn()).stream()))
        .filter(copy -> !copy.node().equals(node))
        .forEach(copy -> changes.add(retire(state, copy, restore)));
    return changes;
  }

  /** Without a record, a lost copy is found again when its node returns, and then conflicts. */
  private static Change retire(Snapshot state, NodeVolume old, VolumeRestore restore) {
    if (state.nodes().find(old.node()).filter(Node::isReady).isEmpty()) {
      return new Change.Remove(StoredKinds.VOLUMES, old.id());
    }
    boolean returned =
        restore.getSourceLost() && old.node().value().equals(restore.getSourceNodeId());
    return new Change.Put<>(
        StoredKinds.VOLUMES,
        old.resolved()
            .withDepartures(Map.of())
            .withState(returned ? NodeVolume.State.FOUND : NodeVolume.State.LEFT_BEHIND));
  }
}
