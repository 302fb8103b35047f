package dev.swarm.core.operation.deploy;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.progress.Progresses;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.DeploymentOrBuilder;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports the progress of a deploy, and of the services that it waits for. */
public final class DeployReport {
  private DeployReport() {}

  public static boolean isActive(DeploymentOrBuilder deploy) {
    return deploy.getState() == State.RUNNING || deploy.getState() == State.ROLLING_BACK;
  }

  /**
   * Whether the deploy is the record of a rollback that a user requested. Such a deploy only waits
   * for the restored services.
   */
  public static boolean isRollback(Deployment deploy) {
    return deploy.getDoneCount() > 0 && deploy.getDone(0).getKind() == Kind.RESTORE;
  }

  /** Whether the deploy continues only after a user has promoted or resumed an update. */
  public static boolean awaitsUser(DeployStatus status) {
    List<ServiceProgress> open =
        status.getServicesList().stream()
            .filter(service -> service.getProgress().getState() != Progress.State.DONE)
            .toList();
    return isActive(status.getDeployment())
        && !open.isEmpty()
        && open.stream().allMatch(ServiceProgress::getAwaitsUser);
  }

  /** Whether a running deploy only monitors healthy services, and cannot roll the stack back. */
  public static boolean onlyMonitors(DeployStatus status) {
    return status.getSubmitted()
        && !status.getDeployment().getRollbackOnFailure()
        && status.getServicesList().stream().anyMatch(ServiceProgress::getHealthy)
        && status.getServicesList().stream()
            .allMatch(
                each -> each.getHealthy() || each.getProgress().getState() == Progress.State.DONE);
  }

  public static DeployStatus of(Deployment deploy, StackCluster cluster) {
    return of(deploy, progress(awaited(deploy), cluster));
  }

  static DeployStatus of(Deployment deploy, List<ServiceProgress> services) {
    boolean submitted =
        deploy.getState() == State.SUCCEEDED
            || (deploy.getState() == State.RUNNING
                && deploy.getPendingList().stream()
                    .allMatch(step -> step.getKind() == Kind.CONVERGE));
    return DeployStatus.newBuilder()
        .setDeployment(deploy)
        .setProgress(progress(deploy, services))
        .setSubmitted(submitted)
        .addAllServices(services)
        .build();
  }

  private static Progress progress(Deployment deploy, List<ServiceProgress> services) {
    return switch (deploy.getState()) {
      case SUCCEEDED -> Progresses.done();
      case SUPERSEDED ->
          Progresses.failed(
              "a newer deploy or rollback of stack %s has superseded this deploy"
                  .formatted(deploy.getStack()));
      case RUNNING, ROLLING_BACK ->
          Progresses.waiting(
              (deploy.getState() == State.ROLLING_BACK ? "rolling back: " : "")
                  + services.stream()
                      .filter(each -> each.getProgress().getState() == Progress.State.WAITING)
                      .max(Comparator.comparing(ServiceProgress::getBlocked))
                      .map(each ->
                          "service " + each.getName() + ": " + each.getProgress().getMessage())
                      .orElse("the leader has yet to apply the next step"));
      case FAILED, ROLLED_BACK, UNRECOGNIZED ->
          Progresses.failed(
              Stream.concat(
                      deploy.getFailuresList().stream()
                          .map(each -> each.getProgress().getMessage()),
                      deploy.getWarningsList().stream())
                  .collect(Collectors.joining("\n")));
    };
  }

  /**
   * Returns a progress request for each rollout that the deploy, or its rollback, has started, by
   * service name.
   */
  static Map<String, ServiceProgressRequest> submitted(DeploymentOrBuilder deploy) {
    // A new service has no update that could fail, so without a timeout only a crash loop can
    // trigger the rollback. With a timeout, the service may crash until the time is up, for example
    // while its database starts.
    boolean failsOnCrashLoop =
        deploy.getRollbackOnFailure()
            && deploy.getState() == State.RUNNING
            && Durations.toJava(deploy.getTimeout()).isZero();
    Map<String, ServiceProgressRequest> submitted = new LinkedHashMap<>();
    for (DeployStep step : deploy.getDoneList()) {
      if (step.getKind() == Kind.RESTORE) {
        submitted.clear();
      } else if (step.getKind() == Kind.SERVICE) {
        submitted.put(
            step.getName(),
            ServiceProgressRequest.newBuilder()
                .setServiceId(step.getId())
                .setSince(step.getSince())
                .setRollout(isActive(deploy) ? step.getSpecVersion() : 0)
                .setFailsOnCrashLoop(failsOnCrashLoop)
                .setHasTimeout(!Durations.toJava(deploy.getTimeout()).isZero())
                .build());
      }
    }
    return submitted;
  }

  /** Returns the requests for the services that the deploy's next step waits for, by name. */
  static Map<String, ServiceProgressRequest> awaited(DeploymentOrBuilder deploy) {
    Map<String, ServiceProgressRequest> submitted = submitted(deploy);
    if (deploy.getState() == State.SUCCEEDED
        || (deploy.getPendingCount() > 0 && deploy.getPending(0).getKind() == Kind.CONVERGE)) {
      return submitted;
    }
    Map<String, ServiceProgressRequest> dependencies = new LinkedHashMap<>();
    deploy.getPendingList().stream()
        .takeWhile(step -> step.getKind() == Kind.WAIT)
        .forEach(step ->
            dependencies.put(
                step.getName(),
                submitted
                    .getOrDefault(step.getName(), ServiceProgressRequest.getDefaultInstance())
                    .toBuilder()
                    .setGoal(step.getGoal())
                    .build()));
    return dependencies;
  }

  static List<ServiceProgress> progress(
      Map<String, ServiceProgressRequest> awaited, StackCluster cluster) {
    return awaited.entrySet().stream()
        .map(each ->
            cluster
                .progress(each.getValue())
                .orElseGet(() ->
                    ServiceConvergence.ofRemoved(each.getValue().getServiceId(), each.getKey())))
        .toList();
  }
}
