package dev.swarm.core.operation.deploy;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.progress.Progresses;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.DeploymentOrBuilder;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.TaskState;
import java.util.Optional;

/**
 * A job whose earlier run the deploy's next step would stop. That run may be a migration, which a
 * cancelled or superseded deploy has left running.
 */
record RunningJob(ServiceProgress progress) {
  /**
   * Returns the running job that the deploy's next step would update, if it belongs to a project or
   * other services depend on it. Any other job's run is stopped, as in Docker.
   */
  static Optional<RunningJob> beforeNextStep(DeploymentOrBuilder deploy, StackCluster cluster) {
    DeployStep next = deploy.getPending(0);
    if (next.getKind() != Kind.SERVICE) {
      return Optional.empty();
    }
    return cluster
        .service(next.getName())
        .filter(service -> Schedule.runsOnChange(service.spec()) && isProtected(service, deploy))
        .flatMap(job ->
            cluster.progress(
                ServiceProgressRequest.newBuilder().setServiceId(job.id().value()).build()))
        .filter(RunningJob::hasProcess)
        .map(RunningJob::new);
  }

  private static boolean isProtected(Service job, DeploymentOrBuilder deploy) {
    return ProjectLabels.isProject(job.spec().getAnnotations())
        || deploy.getPendingList().stream()
            .anyMatch(step -> step.getKind() == Kind.WAIT && step.getName().equals(job.name()));
  }

  private static boolean hasProcess(ServiceProgress job) {
    return job.getReplicasList().stream()
        .map(ServiceProgress.Replica::getState)
        .anyMatch(state -> state == TaskState.STARTING || state == TaskState.RUNNING);
  }

  String notice() {
    return "The deploy waits for the earlier run of job %s to end.".formatted(progress.getName());
  }

  ServiceProgress failure() {
    String message =
        "job %1$s is still running, and may be migrating data: deploy again when it has ended, or stop it with 'swarm service rm %1$s'"
            .formatted(progress.getName());
    return ServiceProgress.newBuilder().setProgress(Progresses.failed(message)).build();
  }
}
