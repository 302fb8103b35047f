package dev.swarm.core.backup;

import com.google.protobuf.UnknownFieldSet;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.move.VolumeGroup;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.spec.VolumeBackupLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.volume.CopyUse;
import dev.swarm.core.volume.UnfinishedInstalls;
import dev.swarm.core.volume.VolumeConflict;
import dev.swarm.core.volume.Volumes;
import dev.swarm.core.wire.Excerpt;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import docker.swarmkit.v1.Mount;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides which data a backup has, and which volumes it takes at one instant. */
public final class BackupCoverage {
  /** Keeps a backup's record within a Raft entry. */
  private static final int VOLUMES_MAX = 1000;

  private static final int ERROR_BYTES_MAX = 400;
  private static final Pattern SNAPSHOT_ID = Pattern.compile("[0-9a-f]{20}");

  private BackupCoverage() {}

  /** Returns the copies with current data, including those that a backup must leave out. */
  static List<NodeVolume> withData(Snapshot state) {
    return Volumes.all(state).stream()
        .filter(
            copy ->
                copy.isLatest()
                    || (copy.state() == NodeVolume.State.FOUND && !isChallenger(state, copy)))
        .filter(copy -> !Volumes.isShared(state, copy.name(), copy.node()))
        .toList();
  }

  private static boolean isChallenger(Snapshot state, NodeVolume copy) {
    return VolumeConflict.of(state, copy.name()).stream()
        .anyMatch(conflict -> conflict.found().equals(copy));
  }

  static List<NodeVolume> covered(Snapshot state) {
    return withData(state).stream().filter(copy -> whyLeftOut(state, copy).isEmpty()).toList();
  }

  private static Optional<String> whyLeftOut(Snapshot state, NodeVolume copy) {
    if (mode(state, copy) == Mode.OFF) {
      return Optional.of("it has the label " + VolumeBackupLabel.KEY + "=off");
    }
    return state
        .nodes()
        .find(copy.node())
        .filter(node -> !VolumeGroup.runsDaemon(node))
        .map(node -> "the node runs Docker Engine without the Swarm daemon");
  }

  /** If the mounts disagree, the safest of their labels counts. */
  static Mode mode(Snapshot state, NodeVolume copy) {
    List<Mount> mounts =
        Stream.concat(
                Volumes.users(state, copy.name()).stream().map(VolumeUsers.User::mount),
                Volumes.services(state, copy).stream()
                    .flatMap(service -> mountsOf(state, copy, service)))
            .toList();
    return mounts.stream()
        .flatMap(mount -> VolumeBackupLabel.of(mount.getVolumeOptions().getLabelsMap()).stream())
        .min(Comparator.naturalOrder())
        .orElse(mounts.isEmpty() ? Mode.BY_LABEL : Mode.PAUSE);
  }

  /** Returns the service's mounts of a copy, also if their templates have the node's name. */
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
        .build();
  }

  /** Returns the groups of volumes to save. A volume that cannot be saved has its error. */
  public static List<List<VolumeBackup>> groups(Snapshot state) {
    Map<String, NodeVolume> left = new LinkedHashMap<>();
    covered(state).forEach(copy -> left.put(copy.id(), copy));
    if (left.size() > VOLUMES_MAX) {
      throw new IllegalStateException(
          "the swarm has more than %d volumes to back up: give some the label %s=off"
              .formatted(VOLUMES_MAX, VolumeBackupLabel.KEY));
    }
    List<List<VolumeBackup>> groups = new ArrayList<>();
    while (!left.isEmpty()) {
      NodeVolume first = left.values().iterator().next();
      List<NodeVolume> copies =
          group(state, first).volumes().stream()
              .flatMap(name -> Stream.ofNullable(left.remove(NodeVolume.id(name, first.node()))))
              .toList();
      String error =
          VolumeGroup.nodeObstacle(state, first.node())
              .or(
                  () ->
                      copies.stream()
                          .map(copy -> CopyUse.BACK_UP.obstacle(state, copy.name(), copy.node()))
                          .flatMap(Optional::stream)
                          .findFirst())
              .orElse("");
      groups.add(
          copies.stream()
              .map(copy -> describe(state, copy).toBuilder().setError(error).build())
              .toList());
    }
    return groups;
  }

  static Optional<String> unfinishedRestore(Snapshot state, List<NodeVolume> copies) {
    return copies.stream()
        .filter(copy -> state.nodes().contains(copy.node()))
        .flatMap(copy -> UnfinishedInstalls.obstacle(state, copy.name(), copy.node()).stream())
        .findFirst();
  }

  /** A global service's volumes never move, but they belong together too. */
  static VolumeGroup group(Snapshot state, NodeVolume copy) {
    List<String> global =
        Volumes.services(state, copy).stream()
            .filter(service -> service.mode().isGlobal())
            .map(Service::name)
            .toList();
    List<String> first =
        Stream.concat(
                Stream.of(copy),
                Volumes.on(state, copy.node()).stream()
                    .filter(other -> !Collections.disjoint(other.services(), global)))
            .map(NodeVolume::name)
            .toList();
    return new VolumeGroup(state, first, copy.node());
  }

  public static List<VolumeBackup> failed(List<VolumeBackup> group, String why) {
    return group.stream()
        .map(volume -> volume.toBuilder().setError(Excerpt.of(why, ERROR_BYTES_MAX)).build())
        .toList();
  }

  /** Takes the results from a node's answer, which is not trusted. */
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
        long millis = Durations.toJava(reported.getTakenAt()).toEpochMilli();
        results.add(
            volume.toBuilder()
                .setMode(reported.getMode() == Mode.LIVE ? Mode.LIVE : Mode.PAUSE)
                .setSnapshot(
                    reported.getSnapshot().toBuilder()
                        .setUnknownFields(UnknownFieldSet.getDefaultInstance()))
                .setTakenAt(
                    Durations.toWire(
                        Instant.ofEpochMilli(
                            Math.min(Math.max(millis, from.toEpochMilli()), to.toEpochMilli()))))
                .setPaused(Durations.toWire(Durations.toJava(reported.getPaused())))
                .build());
      }
    }
    return results;
  }

  /** Describes the data that backups leave out. */
  static List<String> gaps(Snapshot state) {
    List<VolumeBackup> skipped =
        BackupCatalog.latest(state).stream()
            .flatMap(latest -> latest.getVolumesList().stream())
            .filter(volume -> volume.getMode() == Mode.OFF)
            .toList();
    List<String> gaps = new ArrayList<>();
    for (NodeVolume copy : withData(state)) {
      whyLeftOut(state, copy)
          .or(
              () ->
                  skipped.stream()
                      .filter(
                          volume ->
                              volume.getName().equals(copy.name())
                                  && volume.getNodeId().equals(copy.node().value()))
                      .map(
                          volume ->
                              "it has driver options or the label "
                                  + VolumeBackupLabel.KEY
                                  + "=off, or does not exist")
                      .findFirst())
          .ifPresent(
              why ->
                  gaps.add(
                      "volume %s on node %s: %s"
                          .formatted(copy.name(), state.nodeName(copy.node()), why)));
    }
    for (VolumeConflict conflict : VolumeConflict.open(state)) {
      gaps.add(
          "volume %s on node %s: it conflicts with the copy in use"
              .formatted(conflict.volume(), state.nodeName(conflict.found().node())));
    }
    for (Service service :
        state.services().stream().sorted(Comparator.comparing(Service::name)).toList()) {
      for (Mount mount : service.spec().getTask().getContainer().getMountsList()) {
        whatElse(state, mount)
            .ifPresent(
                what ->
                    gaps.add(
                        "service %s writes %s at %s"
                            .formatted(service.name(), what, mount.getTarget())));
      }
    }
    return gaps;
  }

  private static Optional<String> whatElse(Snapshot state, Mount mount) {
    if (mount.getReadonly()) {
      return Optional.empty();
    }
    if (mount.getType() == Mount.Type.VOLUME && mount.getSource().isEmpty()) {
      return Optional.of("an anonymous volume");
    }
    boolean shared =
        Storage.of(mount) == Storage.SHARED
            || Volumes.named(state, mount.getSource()).stream()
                .anyMatch(copy -> Volumes.isShared(state, copy.name(), copy.node()));
    return Optional.of(
            mount.getType() == Mount.Type.BIND ? "a host path" : "a plugin or network volume")
        .filter(what -> shared);
  }
}
