package dev.swarm.core.data.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.v1.VolumeClaim;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;

/** The rules for the marks that identify copies. Managers and nodes apply the same ones. */
public final class VolumeMarks {
  public static final VolumeMark NONE = VolumeMark.getDefaultInstance();

  /** The most volumes that a node reports. */
  public static final int REPORTED_MAX = 1000;

  private VolumeMarks() {}

  /**
   * Whether a copy lacks the data that the managers expect. That is so if it is gone, if it is
   * older, or if it was moved away between the last restore's backup and that restore. Files that
   * the operator has put in its place are accepted.
   *
   * @param actual {@link #NONE} if the copy has no data
   */
  public static boolean lacks(VolumeMark actual, VolumeMark expected, long restoredAt) {
    if (actual.getDataId() == 0) {
      return expected.getDataId() != 0;
    }
    boolean replaced = actual.getGeneration() == 0 && actual.getDataId() != expected.getDataId();
    return (actual.getGeneration() < expected.getGeneration() && !replaced)
        || (actual.getSent() > expected.getSent() && actual.getSent() < restoredAt);
  }

  /** Returns a copy's mark after a writer's start. */
  public static VolumeMark written(VolumeMark old, VolumeClaim claim, LongSupplier newId) {
    long generation =
        Math.max(claim.getGeneration(), Math.max(old.getGeneration(), old.getSent() + 1));
    // The writer starts a new branch if it starts without its data. If the copy has that data's ID
    // and the managers expect it here, as just after a move, the branch continues.
    boolean forks =
        claim.getReplaces() != 0
            && (claim.getReplaces() != old.getDataId() || !claim.hasExpected());
    long id = forks ? claim.getReplaces() : old.getDataId();
    return VolumeMark.newBuilder()
        .setDataId(id != 0 ? id : newId.getAsLong())
        .setGeneration(generation)
        .setBranch(forks || old.getSent() != 0 ? generation : old.getBranch())
        .build();
  }

  /** Returns the mark of a move's source after the last pass. */
  public static VolumeMark sent(VolumeMark old, long generation) {
    return old.toBuilder()
        .setSent(Math.max(generation, Math.max(old.getGeneration(), old.getSent()) + 1))
        .build();
  }

  /** Returns the mark of the copy that a move made of {@code sent}. */
  public static VolumeMark received(VolumeMark sent) {
    return sent.toBuilder().setGeneration(sent.getSent()).clearSent().build();
  }

  /** Whether a move of {@code source} loses nothing if it overwrites {@code old}. */
  public static boolean mayOverwrite(NodeVolume source, NodeVolume old) {
    VolumeMark mark = old.mark();
    return mark.getDataId() != 0
        && mark.getDataId() == source.mark().getDataId()
        && switch (old.state()) {
          case LEFT_BEHIND -> mark.getSent() != 0 && mark.getBranch() == source.mark().getBranch();
          case INCOMPLETE -> true;
          case CURRENT, FOUND, MISSING -> false;
        };
  }

  /** Returns what the task's node must check and store for each of the task's local volumes. */
  public static List<VolumeClaim> claims(Snapshot snapshot, Task task) {
    List<Mount> mounts = VolumeNames.local(task.template());
    Node node = snapshot.nodes().get(task.node());
    if (mounts.isEmpty() || node == null || !task.isRunnable()) {
      return List.of();
    }
    List<VolumeRule.Home> homes = new VolumeRule(snapshot).homes(task);
    List<VolumeClaim> claims = new ArrayList<>();
    for (Mount mount : mounts) {
      String name = VolumeNames.of(mount, task.template(), task.slot(), node);
      VolumeClaim.Builder claim =
          VolumeClaim.newBuilder()
              .setName(name)
              .setAcceptsUnfinished(UnfinishedInstalls.accepted(snapshot, name, node.id()))
              .setGeneration(
                  mount.getReadonly() ? 0 : Generations.absolute(snapshot, snapshot.index()));
      homes.stream()
          .filter(home -> home.volume().equals(name))
          .flatMap(home -> Volumes.find(snapshot, name, home.node()).stream())
          .filter(NodeVolume::isLatest)
          .findFirst()
          .ifPresent(data -> expect(snapshot, task, data, claim));
      claims.add(claim.build());
    }
    return claims;
  }

  private static void expect(
      Snapshot snapshot, Task task, NodeVolume data, VolumeClaim.Builder claim) {
    VolumeMark mark = data.mark();
    if (data.node().equals(task.node()) || task.attempt().volumeLeftOn().isNone()) {
      if (Volumes.isGuarded(snapshot, data)) {
        claim
            .setRestoredAt(Generations.restoredAt(snapshot))
            .setExpected(
                data.state() == NodeVolume.State.MISSING
                    ? mark.toBuilder().clearSent().build()
                    : mark);
      }
      if (mark.getGeneration() == 0 && Volumes.isSingle(snapshot, data.name())) {
        // No task has written this copy, so the operator may have chosen an import over a written
        // copy. This copy takes the data ID of the newest left-behind one, and a higher generation.
        Volumes.named(snapshot, data.name()).stream()
            .filter(old -> old.state() == NodeVolume.State.LEFT_BEHIND)
            .map(NodeVolume::mark)
            .max(Comparator.comparingLong(VolumeMark::getGeneration))
            .ifPresent(old -> replace(old, claim));
      }
    } else if (Volumes.find(snapshot, data.name(), task.node())
        .filter(here -> here.isLatest() && !here.services().isEmpty())
        .isEmpty()) {
      replace(mark, claim);
    }
  }

  private static void replace(VolumeMark old, VolumeClaim.Builder claim) {
    if (claim.getGeneration() != 0) {
      claim
          .setReplaces(old.getDataId())
          .setGeneration(Math.max(claim.getGeneration(), old.getGeneration() + 1));
    }
  }
}
