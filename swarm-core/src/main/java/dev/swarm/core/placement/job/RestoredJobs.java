package dev.swarm.core.placement.job;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.JobRun;
import docker.swarmkit.v1.JobStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps a restore from repeating a job that was unfinished in the backup, and may have finished
 * since. A job without a schedule gets the record of a run, so that it is {@linkplain
 * JobRuns#isIdle idle} like a scheduled one. Its next update drops that record.
 *
 * <p>A global job that had finished may have run on more nodes since. Until its next update, it
 * skips the nodes from before the restore, and runs only on new ones.
 */
public final class RestoredJobs {
  /** Marks the recorded run, which no client has requested. */
  static final String REQUEST_ID = "restore";

  private RestoredJobs() {}

  /** Returns the changes that record the runs of a backup's unfinished jobs. */
  public static List<Change> recordRuns(Snapshot backup) {
    return backup.services().stream()
        .filter(service -> service.mode().isJob() && JobRuns.of(service).isEmpty())
        .filter(job -> isUnfinished(backup, job))
        .sorted(Comparator.comparing(Service::id))
        .<Change>map(
            job -> new Change.PutService(new RunEditor(backup, job, backup.at()).withRunningRun()))
        .toList();
  }

  /** Returns the changes by which a backup's finished global jobs skip its other nodes. */
  public static List<Change> skipNodesWithoutTask(Snapshot backup) {
    List<Change> changes = new ArrayList<>();
    for (Service job : unscheduledGlobalJobs(backup)) {
      ServiceTasks tasks = backup.tasksOf(job.id());
      List<NodeId> nodes =
          backup.nodes().keys().stream()
              .filter(node -> !tasks.runnable().contains(new Slot.OnNode(node)))
              .sorted()
              .toList();
      if (!nodes.isEmpty() && !isUnfinished(backup, job)) {
        changes.add(skipping(job, nodes));
      }
    }
    return changes;
  }

  /** Returns the changes by which the global jobs skip a node that joined after the backup. */
  public static List<Change> skipNode(Snapshot restored, NodeId node) {
    return unscheduledGlobalJobs(restored).stream()
        .map(job -> skipping(job, List.of(node)))
        .toList();
  }

  private static List<Service> unscheduledGlobalJobs(Snapshot snapshot) {
    return snapshot.services().stream()
        .filter(job -> job.mode() instanceof ServiceMode.GlobalJob && JobRuns.of(job).isEmpty())
        .sorted(Comparator.comparing(Service::id))
        .toList();
  }

  private static Change skipping(Service job, List<NodeId> nodes) {
    JobStatus status = job.job().orElse(JobStatus.getDefaultInstance());
    Set<String> skipped = new LinkedHashSet<>(status.getSkippedNodeIdsList());
    nodes.forEach(node -> skipped.add(node.value()));
    return new Change.PutService(
        job.withJob(
            status.toBuilder().clearSkippedNodeIds().addAllSkippedNodeIds(skipped).build()));
  }

  /** Whether a global job must not run on a node, because it may have run there after a backup. */
  public static boolean skips(Service job, NodeId node) {
    return job.job().filter(run -> run.getSkippedNodeIdsList().contains(node.value())).isPresent();
  }

  private static boolean isUnfinished(Snapshot backup, Service job) {
    ServiceTasks tasks = backup.tasksOf(job.id());
    long begun =
        tasks.slots().keys().stream()
            .filter(
                slot -> backup.tasksIn(job.id(), slot).stream().anyMatch(job.template()::isCurrent))
            .count();
    int wanted =
        job.mode() instanceof ServiceMode.ReplicatedJob replicated ? replicated.completions() : 1;
    return tasks.runnable().size() > tasks.completed() || begun < wanted;
  }

  /**
   * Shuts down the job tasks that had not started in the backup. A node that has run and forgotten
   * such a task would run it again.
   *
   * @param reported the nodes that have said which tasks they still have
   */
  public static List<Change> cancelUnstarted(Snapshot restored, Set<NodeId> reported) {
    return restored.tasks().stream()
        .filter(task -> task.template().jobIteration().isPresent())
        .filter(task -> task.isRunnable() && task.occupiesNode())
        .filter(task -> task.state().isBefore(TaskState.RUNNING) && !reported.contains(task.node()))
        .sorted(Comparator.comparing(Task::id))
        .<Change>map(
            task -> Change.AdvanceTask.desire(task.id(), TaskState.SHUTDOWN, Cause.Plain.RUN_ENDED))
        .toList();
  }

  /**
   * Returns the run that a restore has interrupted; empty if the job has a schedule, or has been
   * updated or run since.
   */
  public static Optional<JobRun> interruptedRun(Service job) {
    return JobRuns.of(job)
        .filter(status -> !JobRuns.isScheduled(job) && status.getRunsCount() == 1)
        .map(status -> status.getRuns(0))
        .filter(run -> run.getRequestId().equals(REQUEST_ID));
  }
}
