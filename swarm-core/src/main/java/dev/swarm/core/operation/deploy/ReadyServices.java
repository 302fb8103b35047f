package dev.swarm.core.operation.deploy;

import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.v1.Dependency;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.DeploymentOrBuilder;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * Finds a project's service that can start although its stage still waits for the dependencies of
 * other services. Docker Compose starts each service as soon as its own dependencies allow it, and
 * an awaited service's health check may rely on that.
 *
 * <p>Only a new or stopped service starts early. A running one waits for its stage: it already
 * serves the others, and should stay unchanged if an earlier stage fails.
 */
final class ReadyServices {
  private final DeploymentOrBuilder deploy;
  private final StackCluster cluster;
  private final Function<String, Optional<StackSpec>> parts;
  private final Map<Dependency, ServiceProgress> checked = new HashMap<>();

  ReadyServices(
      DeploymentOrBuilder deploy,
      StackCluster cluster,
      Function<String, Optional<StackSpec>> parts) {
    this.deploy = deploy;
    this.cluster = cluster;
    this.parts = parts;
  }

  /**
   * Returns the index of the pending step of a service that can start now. Call it while the first
   * pending step is a wait.
   */
  OptionalInt find() {
    if (!awaitsProject()) {
      return OptionalInt.empty();
    }
    Map<String, ServiceProgressRequest> submitted = DeployReport.submitted(deploy);
    List<DeployStep> pending = deploy.getPendingList();
    // The search ends at a step that releases ports, because a later service may need the released
    // port or address.
    for (int i = 0; i < pending.size() && pending.get(i).getKind() != Kind.RELEASE_PORTS; i++) {
      Optional<StackService> service = idleService(pending.get(i));
      if (service.isPresent() && isReady(service.get(), submitted)) {
        return OptionalInt.of(i);
      }
    }
    return OptionalInt.empty();
  }

  /** Returns the progress of the dependencies that {@link #find} has checked. */
  Collection<ServiceProgress> checked() {
    return checked.values();
  }

  private boolean awaitsProject() {
    return cluster
        .service(deploy.getPending(0).getName())
        .filter(service -> ProjectLabels.isProject(service.spec().getAnnotations()))
        .isPresent();
  }

  /** Returns the service that a step submits, if the service is new or stopped. */
  private Optional<StackService> idleService(DeployStep step) {
    if (step.getKind() != Kind.SERVICE
        || cluster
            .service(step.getName())
            .filter(service -> !StoppedServices.isStopped(service.spec()))
            .isPresent()) {
      return Optional.empty();
    }
    return StackParts.keyOf(step).flatMap(parts).map(part -> part.getServices(0));
  }

  private boolean isReady(StackService service, Map<String, ServiceProgressRequest> submitted) {
    for (Dependency dependency : DeployOrder.dependencies(service, this::isInDeploy)) {
      ServiceProgressRequest rollout = submitted.get(dependency.getService());
      if (rollout == null) {
        return false;
      }
      ServiceProgress progress =
          checked.computeIfAbsent(dependency, _ -> read(dependency, rollout));
      if (progress.getProgress().getState() != Progress.State.DONE) {
        return false;
      }
    }
    return true;
  }

  private boolean isInDeploy(String service) {
    return parts.apply(StackParts.key(Kind.SERVICE, service)).isPresent();
  }

  private ServiceProgress read(Dependency dependency, ServiceProgressRequest rollout) {
    ServiceProgressRequest request = rollout.toBuilder().setGoal(dependency.getGoal()).build();
    return DeployReport.progress(Map.of(dependency.getService(), request), cluster).getFirst();
  }
}
