package dev.swarm.core.operation.backup;

import com.google.protobuf.UnknownFieldSet;
import dev.swarm.core.data.volume.CopyUse;
import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.model.wire.ReplacedVolume;
import dev.swarm.core.orchestration.move.VolumeGroup;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import docker.swarmkit.v1.Mount;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides which data a backup includes, and which volumes it must save at the same instant. */
public final class BackupCoverage {
  /** Keeps a backup's record within a Raft entry. */
  private static final int VOLUMES_MAX = 1000;

  static final List<Mode> SAFEST_FIRST = List.of(Mode.STOP, Mode.PAUSE, Mode.LIVE, Mode.OFF);
  private static final int ERROR_BYTES_MAX = 400;
  private static final Pattern SNAPSHOT_ID = Pattern.compile("[0-9a-f]{20}");

  private BackupCoverage() {}

  /** Returns the copies with current data, including those that a backup must leave out. */
  static List<NodeVolume> withData(Snapshot state) {
    return Volumes.all(state).stream()
        .filter(copy ->
            copy.isLatest()
                || (copy.state() == NodeVolume.State.FOUND && !isChallenger(state, copy)))
        .filter(copy -> !Volumes.isShared(state, copy.name(), copy.node()))
        .filter(copy ->
            TaskData.named(copy.name()) instanceof TaskData.Volume
                && PathCoverage.boundPath(state, copy).isEmpty())
        .toList();
  }

  private static boolean isChallenger(Snapshot state, NodeVolume copy) {
    return VolumeConflict.of(state, copy.name()).stream()
        .anyMatch(conflict -> conflict.found().equals(copy));
  }

  static List<NodeVolume> covered(Snapshot state) {
    return withData(state).stream().filter(copy -> whyLeftOut(state, copy).isEmpty()).toList();
  }

  static Optional<String> whyLeftOut(Snapshot state, NodeVolume copy) {
    if (isReplacedData(state, copy)) {
      return Optional.of("it keeps the data that a restore or a deploy has replaced");
    }
    if (mode(state, copy) == Mode.OFF) {
      return Optional.of("it has the label " + VolumeBackupLabel.KEY + "=off");
    }
    return state
        .nodes()
        .find(copy.node())
        .filter(node -> !node.runsDaemon())
        .map(node -> "the node runs Docker Engine without the Swarm daemon");
  }

  /**
   * Whether the volume only keeps data that a restore or a deploy has replaced. Its node labels it
   * with backups off, but cannot report that label while it is Down.
   */
  private static boolean isReplacedData(Snapshot state, NodeVolume copy) {
    return ReplacedVolume.isName(copy.name())
        && copy.services().isEmpty()
        && !Volumes.isMounted(state, copy);
  }

  /**
   * Returns how a copy is backed up. If its mounts have different labels, the safest mode counts.
   */
  static Mode mode(Snapshot state, NodeVolume copy) {
    if (isReplacedData(state, copy)) {
      return Mode.OFF;
    }
    List<Mount> mounts =
        Stream.concat(
                Volumes.users(state, copy.name()).stream().map(VolumeUsers.User::mount),
                Volumes.services(state, copy).stream()
                    .flatMap(service -> mountsOf(state, copy, service)))
            .toList();
    return mounts.stream()
        .flatMap(mount -> VolumeBackupLabel.of(mount.getVolumeOptions().getLabelsMap()).stream())
        .min(Comparator.comparingInt(SAFEST_FIRST::indexOf))
        .orElse(mounts.isEmpty() ? Mode.BY_LABEL : Mode.PAUSE);
  }

  /**
   * Returns the service's mounts of a copy, including those whose source is a template with the
   * node's name.
   */
  static Stream<Mount> mountsOf(Snapshot state, NodeVolume copy, Service service) {
    Slot slot = slotOf(state, copy);
    Node node = state.nodes().get(copy.node());
    return VolumeNames.local(service.template()).stream()
        .filter(mount -> VolumeNames.of(mount, service.template(), slot, node).equals(copy.name()));
  }

  static Slot slotOf(Snapshot state, NodeVolume copy) {
    return Volumes.writers(state, copy).stream()
        .<Slot>map(writer -> new Slot.Replica(writer.replica()))
        .findFirst()
        .orElse(new Slot.OnNode(copy.node()));
  }

  static VolumeBackup describe(Snapshot state, NodeVolume copy) {
    return VolumeBackup.newBuilder()
        .setName(copy.name())
        .setNodeId(copy.node().value())
        .setNodeName(state.nodeName(copy.node()))
        .setDataId(copy.mark().getDataId())
        .setMode(mode(state, copy))
        .setLacksEarlierData(copy.isUnresolved())
        .addAllStacks(StackVolumes.stacksOf(state, copy.name()))
        .build();
  }

  /** Describes the volumes and the host paths that the next backup saves. */
  static List<VolumeBackup> wanted(Snapshot state) {
    return Stream.concat(
            covered(state).stream().map(copy -> describe(state, copy)),
            PathCoverage.covered(state).stream().map(copy -> copy.describe(state)))
        .toList();
  }

  /** Returns the groups of volumes to save. A volume that cannot be saved has its error. */
  public static List<List<VolumeBackup>> groups(Snapshot state) {
    List<VolumeBackup> wanted = wanted(state);
    if (wanted.stream().filter(one -> !one.getByDefault()).count() > VOLUMES_MAX) {
      throw new IllegalStateException(
          "the swarm has more than %d volumes to back up: give some the label %s=off"
              .formatted(VOLUMES_MAX, VolumeBackupLabel.KEY));
    }
    return groups(
        state,
        wanted,
        copy -> copy.isRequired() || obstacle(state, copy.describe(state)).isEmpty());
  }

  /**
   * Splits a group again without its host paths that have no label. The parts are saved separately
   * if the whole group fails.
   */
  public static List<List<VolumeBackup>> requiredParts(Snapshot state, List<VolumeBackup> group) {
    return groups(
        state, group.stream().filter(one -> !one.getByDefault()).toList(), PathCopy::isRequired);
  }

  /**
   * Splits the members into groups that are saved at one instant, and that fail together. A host
   * path shares a group with other data only if {@code joins} accepts it.
   */
  private static List<List<VolumeBackup>> groups(
      Snapshot state, List<VolumeBackup> members, Predicate<PathCopy> joins) {
    Map<String, VolumeBackup> left = new LinkedHashMap<>();
    members.forEach(
        one -> left.put(NodeVolume.id(one.getName(), new NodeId(one.getNodeId())), one));
    List<List<VolumeBackup>> groups = new ArrayList<>();
    List<PathCopy> paths =
        PathCoverage.covered(state).stream()
            .filter(copy -> MoveObstacles.ofNode(state, copy.node()).isEmpty())
            .filter(joins)
            .toList();
    Map<NodeId, Function<List<String>, VolumeGroup>> finders = new HashMap<>();
    while (!left.isEmpty()) {
      VolumeBackup first = left.values().iterator().next();
      NodeId node = new NodeId(first.getNodeId());
      Function<List<String>, VolumeGroup> finder =
          finders.computeIfAbsent(node, key -> VolumeGroup.finder(state, key));
      List<VolumeBackup> group =
          Stream.concat(
                  DataGroup.of(state, List.of(first.getName()), node, paths, finder).names(),
                  Stream.of(first.getName()))
              .flatMap(name -> Stream.ofNullable(left.remove(NodeVolume.id(name, node))))
              .toList();
      String error =
          group.stream().flatMap(one -> obstacle(state, one).stream()).findFirst().orElse("");
      groups.add(group.stream().map(one -> one.toBuilder().setError(error).build()).toList());
    }
    return groups;
  }

  private static Optional<String> obstacle(Snapshot state, VolumeBackup wanted) {
    NodeId node = new NodeId(wanted.getNodeId());
    Optional<String> ofNode = MoveObstacles.ofNode(state, node);
    if (ofNode.isPresent()) {
      return ofNode;
    }
    return switch (TaskData.named(wanted.getName())) {
      case TaskData.HostPath(String path) -> {
        Optional<String> hold = HeldPaths.obstacle(state, path, node);
        yield hold.isPresent() ? hold : PathChecks.obstacle(state, wanted);
      }
      case TaskData.Volume(String volume) -> CopyUse.BACK_UP.obstacle(state, volume, node);
    };
  }

  static Optional<String> unfinishedRestore(Snapshot state, List<NodeVolume> copies) {
    for (NodeVolume copy : copies) {
      if (!state.nodes().contains(copy.node())) {
        continue;
      }
      Optional<String> install = UnfinishedInstalls.obstacle(state, copy.name(), copy.node());
      if (install.isPresent()) {
        return install;
      }
      Optional<String> hold = HeldPaths.obstacle(state, copy.name(), copy.node());
      if (hold.isPresent()) {
        return hold;
      }
    }
    return Optional.empty();
  }

  static VolumeGroup group(Snapshot state, NodeVolume copy) {
    return new VolumeGroup(state, withGlobalSiblings(state, copy), copy.node());
  }

  /**
   * Returns the copy's name, and those of the other volumes that its global services write on that
   * node. Such volumes never move, but must also be saved at one instant.
   */
  static List<String> withGlobalSiblings(Snapshot state, NodeVolume copy) {
    List<String> global =
        Volumes.services(state, copy).stream()
            .filter(service -> service.mode().isGlobal())
            .map(Service::name)
            .toList();
    if (global.isEmpty()) {
      return List.of(copy.name());
    }
    return Stream.concat(
            Stream.of(copy),
            Volumes.on(state, copy.node()).stream()
                .filter(other -> !Collections.disjoint(other.services(), global)))
        .map(NodeVolume::name)
        .toList();
  }

  public static List<VolumeBackup> failed(List<VolumeBackup> group, String why) {
    return group.stream()
        .map(volume -> volume.toBuilder().setError(Excerpt.of(why, ERROR_BYTES_MAX)).build())
        .toList();
  }

  /**
   * Checks a node's answer, which is untrusted input, and returns the result for each volume. The
   * reported times are clamped to the range from {@code from} to {@code to}.
   */
  public static List<VolumeBackup> results(
      List<VolumeBackup> asked, BackupJobStatus answer, Instant from, Instant to) {
    List<VolumeBackup> results = new ArrayList<>();
    for (VolumeBackup volume : asked) {
      VolumeBackup reported =
          answer.getVolumesList().stream()
              .filter(one -> one.getName().equals(volume.getName()))
              .findFirst()
              .orElse(volume);
      if (reported.getMode() == Mode.OFF) {
        results.add(volume.toBuilder().setMode(Mode.OFF).build());
      } else if (!SNAPSHOT_ID.matcher(reported.getSnapshot().getId()).matches()
          || !Durations.isValid(reported.getTakenAt())
          || !Durations.isValid(reported.getPaused())) {
        return failed(asked, "the node sent a malformed answer");
      } else {
        results.add(withResult(volume, reported, from, to));
      }
    }
    return results;
  }

  private static VolumeBackup withResult(
      VolumeBackup asked, VolumeBackup reported, Instant from, Instant to) {
    long reportedMillis = Durations.toJava(reported.getTakenAt()).toEpochMilli();
    long takenMillis = Math.min(Math.max(reportedMillis, from.toEpochMilli()), to.toEpochMilli());
    return asked.toBuilder()
        .setMode(SAFEST_FIRST.contains(reported.getMode()) ? reported.getMode() : Mode.PAUSE)
        .setSnapshot(
            reported.getSnapshot().toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance()))
        .setTakenAt(Durations.toWire(Instant.ofEpochMilli(takenMillis)))
        .setPaused(Durations.toWire(Durations.toJava(reported.getPaused())))
        .build();
  }
}
