package dev.swarm.core.operation.backup;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Service;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.placement.job.RunEditor;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.JobRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns a saved state into a {@link Drill}, before any manager runs with it. */
public final class DrillRestore {
  private static final ClusterFeature NEEDED = ClusterFeature.DATA_SAFETY;

  private DrillRestore() {}

  /**
   * Returns the state as a drill: without alert receivers or active job runs, and with outbound
   * traffic blocked. It also raises the feature level, because an older manager would ignore the
   * drill's limits.
   */
  public static Snapshot prepare(Snapshot saved) {
    List<Change> changes = new ArrayList<>();
    changes.add(
        BackupCatalog.put(
            BackupCatalog.plan(saved).toBuilder().setDrill(true).setDrillBlocksOutbound(true)));
    saved
        .cluster()
        .filter(cluster -> cluster.featureLevel() < NEEDED.level())
        .ifPresent(cluster -> changes.add(raiseFeatureLevel(cluster)));
    saved.table(StoredKinds.ALERT_RECEIVERS).stream()
        .forEach(one -> changes.add(new Change.Remove(StoredKinds.ALERT_RECEIVERS, one.id())));
    saved.services().stream()
        .filter(job -> JobRuns.active(job).isPresent())
        .forEach(job -> changes.addAll(abandonRun(saved, job)));
    return BackupCatalog.after(saved, changes);
  }

  private static Change raiseFeatureLevel(Cluster cluster) {
    return new Change.PutCluster(
        cluster.withObject(
            cluster.object().toBuilder()
                .setFeatureLevel(NEEDED.level())
                .clearFeatureLevelMax()
                .build()));
  }

  /**
   * Ends a job's run that was active during the backup. It would otherwise start again on a new
   * node.
   */
  private static List<Change> abandonRun(Snapshot saved, Service job) {
    RunEditor runs = new RunEditor(saved, job, saved.at());
    runs.end(JobRun.State.REPLACED, Drill.REASON);
    return Stream.concat(
            Stream.of(runs.change(saved.index() + 1)),
            saved.tasks().stream()
                .filter(task -> task.serviceId().equals(job.id()) && task.isRunnable())
                .<Change>map(task -> new Change.RemoveTask(task.id())))
        .toList();
  }

  /** Applies the request's choice about outbound traffic, which every attempt must repeat. */
  static void chooseOutbound(BackupPlan.Builder plan, ContinueRestoreRequest request) {
    plan.setDrillBlocksOutbound(plan.getDrill() && !request.getAllowOutbound());
  }

  /**
   * Refuses a repeated request that changes {@code --allow-outbound} after the drill's tasks have
   * started, because the change would not apply to them.
   */
  static Optional<Rejection> refuseChangedOutbound(Snapshot state, ContinueRestoreRequest request) {
    if (!Drill.isOn(state) || Drill.blocksOutbound(state) != request.getAllowOutbound()) {
      return Optional.empty();
    }
    return Optional.of(
        Refuse.precondition(
            "cannot change --allow-outbound, because the drill's tasks have started: end the drill,"
                + " and restore again"));
  }

  static String note(BackupPlan plan) {
    return "This is a drill: the swarm has no alert receivers, starts no scheduled runs and orders"
        + " no certificates. Its services have their real secrets, "
        + (plan.getDrillBlocksOutbound()
            ? "so its tasks cannot connect to other machines."
            : "and can reach and change external systems.");
  }

  /**
   * Returns an error if a repeated restore differs from the first attempt in {@code --drill}.
   * {@code running} is the state that the first attempt has restored.
   */
  public static Optional<String> mismatch(Snapshot running, boolean drill) {
    if (Drill.isOn(running) == drill) {
      return Optional.empty();
    }
    return Optional.of(
        "this node's restore was started %1$s --drill: repeat it %1$s that flag, or run 'swarm leave --force' first"
            .formatted(drill ? "without" : "with"));
  }
}
