package dev.swarm.compose.takeover;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.project.ProjectStops;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.core.progress.NodeProgress;
import dev.swarm.v1.Progress;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Stops everything of a project that can write to its volumes, and can start it again. */
final class ProjectShutdown {
  private static final int POLLS_MAX = 240;

  private final ComposeProject project;
  private final StackNamespace stack;
  private final TakeoverCluster cluster;
  private final List<String> suspended = new ArrayList<>();
  private final List<String> stopped = new ArrayList<>();

  ProjectShutdown(ComposeProject project, StackNamespace stack, TakeoverCluster cluster) {
    this.project = project;
    this.stack = stack;
    this.cluster = cluster;
  }

  /** Suspends the schedules, and lets running jobs finish: an interrupted run cannot be resumed. */
  void stopJobs(BooleanSupplier cancelled) throws IOException {
    for (String job :
        names(spec -> Schedule.of(spec).filter(each -> !each.suspended()).isPresent())) {
      suspended.add(job);
      cluster.edit(
          job, spec -> spec.getAnnotationsBuilder().putLabels(Schedule.SUSPENDED_LABEL, "true"));
    }
    awaitEnd(task -> task.getDesiredState() == TaskState.COMPLETE && !cancelled.getAsBoolean());
  }

  /** Stops each service before its dependencies, and returns once no task runs. */
  void stopServices() throws IOException {
    List<String> alreadyStopped = names(ProjectStops::isStopped);
    for (List<String> stage :
        ProjectStops.stages(project, names(ProjectStops::canStop), stack::descope).reversed()) {
      stage.stream().filter(name -> !alreadyStopped.contains(name)).forEach(stopped::add);
      cluster.stop(stage);
    }
    awaitEnd(task -> true);
  }

  private void awaitEnd(Predicate<Task> awaited) throws IOException {
    for (int poll = 0; ; poll++) {
      Progress progress = NodeProgress.stopped(cluster.tasks().stream().filter(awaited).toList());
      if (progress.getState() == Progress.State.DONE) {
        return;
      }
      if (poll == 0) {
        cluster.report("Waiting for the project's jobs to finish");
      } else if (poll == POLLS_MAX) {
        throw new IOException(
            progress.getMessage()
                + "; wait for its job, or remove the job with 'swarm compose rm --stop JOB'");
      }
      cluster.pause();
    }
  }

  /** Starts only what this object has stopped, and says what runs afterwards. */
  String undo() {
    try {
      List<String> stillStopped = names(ProjectStops::isStopped);
      for (String service : stopped.reversed()) {
        if (stillStopped.contains(service)) {
          cluster.edit(service, ProjectStops::start);
        }
      }
      for (String job : suspended) {
        cluster.edit(
            job, spec -> spec.getAnnotationsBuilder().removeLabels(Schedule.SUSPENDED_LABEL));
      }
      return "The project's services and schedules are as before.";
    } catch (IOException | RuntimeException e) {
      return "The project may still be stopped (%s); 'swarm compose up' starts it."
          .formatted(Reason.of(e));
    }
  }

  private List<String> names(Predicate<ServiceSpec> selected) {
    return cluster.services().stream()
        .filter(selected)
        .map(spec -> spec.getAnnotations().getName())
        .toList();
  }
}
