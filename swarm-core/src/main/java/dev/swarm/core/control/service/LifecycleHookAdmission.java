package dev.swarm.core.control.service;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.spec.LifecycleHook;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;

/** Checks a service's lifecycle hooks. */
final class LifecycleHookAdmission {
  private LifecycleHookAdmission() {}

  static Optional<Rejection> check(SpecChange change) {
    ContainerSpec container = change.spec().getTask().getContainer();
    if (!LifecycleHooks.anyIn(container)) {
      return Checks.OK;
    }
    if (!change.state().has(ClusterFeature.LIFECYCLE_HOOKS)) {
      return Optional.of(Refuse.precondition(ClusterFeature.LIFECYCLE_HOOKS.refusal()));
    }
    for (LifecycleHooks phase : LifecycleHooks.values()) {
      Optional<String> problem = phase.problem(container);
      if (problem.isPresent()) {
        return problem.map(Refuse::invalid);
      }
    }
    List<LifecycleHook> preStart = LifecycleHooks.PRE_START.in(container);
    return Checks.refuseIf(
        hasSeveralReplicas(change.spec()) && !preStart.stream().allMatch(LifecycleHook::perReplica),
        ("each replica of service %s would run its pre_start hooks: set per_replica: true to allow"
                + " that, or move the commands to a job that the service depends on")
            .formatted(change.spec().getAnnotations().getName()));
  }

  private static boolean hasSeveralReplicas(ServiceSpec spec) {
    return ServiceMode.parse(spec).isGlobal()
        || spec.getReplicated().getReplicas() > 1
        || spec.getReplicatedJob().getTotalCompletions() > 1
        || spec.getReplicatedJob().getMaxConcurrent() > 1;
  }
}
