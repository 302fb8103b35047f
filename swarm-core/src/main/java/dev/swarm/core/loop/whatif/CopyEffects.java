package dev.swarm.core.loop.whatif;

import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.data.volume.UniqueWrites;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.PathHome;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.Effect;
import dev.swarm.v1.Effect.Kind;
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.VolumeRestore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Describes what happens to the copies of data themselves: moves, restores, choices, removals. */
record CopyEffects(Snapshot before) {
  /** Returns the moves that succeed between the two states. */
  List<Effect> moves(Snapshot after) {
    List<Effect> effects = new ArrayList<>();
    for (VolumeOperation move : VolumeOperations.all(after).filter(this::succeeds).toList()) {
      String from = before.nodeName(move.source());
      String to = before.nodeName(move.destination());
      for (String volume : move.volumes()) {
        String text = "volume %s moves from %s to %s".formatted(volume, from, to);
        effects.add(Effects.of(Kind.DATA_MOVES, volume, from, to, text));
      }
    }
    return effects;
  }

  private boolean succeeds(VolumeOperation move) {
    return !move.isTransferring()
        && !move.isUnsuccessful()
        && VolumeOperations.find(before, move.id())
            .map(VolumeOperation::isTransferring)
            .orElse(true);
  }

  /** Returns the effects of the request's own changes, before any controller has run. */
  List<Effect> ofRequest(Snapshot requested) {
    List<Effect> effects = new ArrayList<>();
    BackupCatalog.running(requested)
        .filter(operation -> operation.getKind() == BackupOperation.Kind.RESTORE_VOLUME)
        .filter(operation -> BackupCatalog.operation(before, operation.getId()).isEmpty())
        .ifPresent(operation ->
            operation.getWork().getRestoresList().forEach(one -> effects.add(restored(one))));
    if (!before.table(StoredKinds.VOLUMES).equals(requested.table(StoredKinds.VOLUMES))) {
      Volumes.all(before).forEach(copy -> changed(copy, requested).ifPresent(effects::add));
    }
    HeldPaths.all(requested)
        .filter(held -> held.getReason() == HeldPath.Reason.LEFT_BEHIND)
        .filter(held -> HeldPaths.all(before).noneMatch(held::equals))
        .forEach(held -> effects.add(superseded(held)));
    List<PathHome> givenUp =
        before.table(StoredKinds.PATH_HOMES).stream()
            .filter(home -> isGivenUp(home, requested))
            .sorted(Comparator.comparing(PathHome::id))
            .toList();
    for (PathHome home : givenUp) {
      for (String path : home.state().getLocalPathsList()) {
        effects.add(Effects.givenUp(path, before.nodeName(home.node())));
      }
    }
    return effects;
  }

  private Effect restored(VolumeRestore restore) {
    String name = restore.getName();
    String data = HostData.describe(name);
    String to = before.nodeName(new NodeId(restore.getNodeId()));
    String from =
        restore.getSourceNodeId().isEmpty()
            ? to
            : before.nodeName(new NodeId(restore.getSourceNodeId()));
    if (!restore.hasBackup()) {
      String text = "%s has no backup, and starts empty on %s".formatted(data, to);
      return Effects.of(Kind.DATA_LEFT_BEHIND, name, from, to, text);
    }
    Instant taken = Instant.ofEpochSecond(restore.getBackup().getTakenAt().getSeconds());
    String backup = "the backup of " + taken;
    if (TaskData.named(name) instanceof TaskData.Volume && Volumes.named(before, name).isEmpty()) {
      String text = "%s is created on %s from %s".formatted(data, to, backup);
      return Effects.harmfulIf(false, Effects.of(Kind.DATA_REPLACED, name, "", to, text));
    }
    String text =
        from.equals(to)
            ? "%s replaces the data of %s on %s".formatted(backup, data, to)
            : "%s is restored on %s, and tasks no longer use the data of %s on %s%s"
                .formatted(backup, to, data, from, displacedCopy(restore));
    return Effects.of(Kind.DATA_REPLACED, name, from, to, text);
  }

  /** Describes an unused copy on a restore's destination. Empty if the node has none. */
  private String displacedCopy(VolumeRestore restore) {
    NodeId node = new NodeId(restore.getNodeId());
    NodeVolume copy = Volumes.find(before, restore.getName(), node).orElse(null);
    if (copy == null || copy.state() == NodeVolume.State.MISSING) {
      return "";
    }
    String writes =
        UniqueWrites.mayBeIn(before, copy) ? ", which may have writes that no other copy has," : "";
    return "; the copy on %s%s moves to a volume %s-replaced-TIME"
        .formatted(before.nodeName(node), writes, restore.getName());
  }

  private Optional<Effect> changed(NodeVolume copy, Snapshot requested) {
    String name = copy.name();
    String node = before.nodeName(copy.node());
    NodeVolume changed = Volumes.find(requested, name, copy.node()).orElse(null);
    if (changed != null && changed.state() == copy.state()) {
      return isPassedOver(copy, requested) ? Optional.of(unused(copy)) : Optional.empty();
    }
    boolean wasUsed = copy.isLatest();
    Optional<NodeVolume> chosen =
        Volumes.named(requested, name).stream()
            .filter(other -> other.isLatest() && !other.node().equals(copy.node()))
            .findFirst();
    if (changed == null && !(wasUsed && chosen.filter(this::wasUnused).isPresent())) {
      return Optional.of(deleted(copy));
    }
    if (changed != null && changed.isLatest()) {
      return copy.state() == NodeVolume.State.MISSING
          ? Optional.of(Effects.givenUp(name, node))
          : Optional.empty();
    }
    if (!wasUsed) {
      return Optional.of(unused(copy));
    }
    return Optional.of(
        chosen
            .map(other -> replaced(name, copy.node(), other.node()))
            .orElseGet(() -> Effects.givenUp(name, node)));
  }

  /** Whether the request accepts that the tasks have started without this copy's writes. */
  private boolean isPassedOver(NodeVolume copy, Snapshot requested) {
    if (copy.state() != NodeVolume.State.LEFT_BEHIND || !UniqueWrites.mayBeIn(before, copy)) {
      return false;
    }
    return Volumes.named(before, copy.name()).stream()
        .filter(NodeVolume::isUnresolved)
        .flatMap(used -> Volumes.find(requested, used.name(), used.node()).stream())
        .anyMatch(used -> used.isLatest() && !used.isUnresolved());
  }

  private Effect unused(NodeVolume copy) {
    String node = before.nodeName(copy.node());
    String text = "the copy of volume %s on %s is kept, but not used".formatted(copy.name(), node);
    Effect stays = Effects.of(Kind.DATA_STAYS, copy.name(), node, "", text);
    return Effects.harmfulIf(UniqueWrites.mayBeIn(before, copy), stays);
  }

  private boolean wasUnused(NodeVolume copy) {
    return Volumes.find(before, copy.name(), copy.node()).filter(NodeVolume::isLatest).isEmpty();
  }

  private Effect deleted(NodeVolume copy) {
    String node = before.nodeName(copy.node());
    if (!before.nodes().contains(copy.node()) || copy.state() == NodeVolume.State.MISSING) {
      return Effects.givenUp(copy.name(), node);
    }
    if (!isOutdated(copy)) {
      return Effects.deletion(copy.name(), node);
    }
    String text = "the outdated copy of volume %s on %s is deleted".formatted(copy.name(), node);
    return Effects.harmfulIf(false, Effects.of(Kind.DATA_LOST, copy.name(), node, "", text));
  }

  /** A driver may delete a shared volume's data for all nodes, whatever this node's record says. */
  private boolean isOutdated(NodeVolume copy) {
    if (copy.state() == NodeVolume.State.INCOMPLETE) {
      return true;
    }
    return copy.state() == NodeVolume.State.LEFT_BEHIND
        && !UniqueWrites.mayBeIn(before, copy)
        && !Volumes.isShared(before, copy.name(), copy.node());
  }

  /** Whether the request ends a service's wait for the host paths of a removed node. */
  private boolean isGivenUp(PathHome home, Snapshot requested) {
    return !before.nodes().contains(home.node())
        && !home.state().getReleased()
        && requested
            .table(StoredKinds.PATH_HOMES)
            .find(home.id())
            .filter(changed -> changed.state().getReleased())
            .isPresent();
  }

  private Effect superseded(HeldPath held) {
    return replaced(
        held.getPath(), new NodeId(held.getNodeId()), new NodeId(held.getSuccessorNodeId()));
  }

  private Effect replaced(String name, NodeId unused, NodeId used) {
    String from = before.nodeName(unused);
    String to = before.nodeName(used);
    String text =
        "tasks use the copy of %s on %s, without the writes on %s"
            .formatted(HostData.describe(name), to, from);
    return Effects.of(Kind.DATA_REPLACED, name, from, to, text);
  }
}
