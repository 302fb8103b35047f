package dev.swarm.compose.project;

import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.Dependency;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides what the replacement of a service's tasks means for the services that depend on it. */
final class DependentUpdates {
  private final Mapping services;
  private final StackNamespace stack;

  /** The new specs of the running services whose tasks the deploy replaces, by full name. */
  private final Map<String, ServiceSpec> replaced = new HashMap<>();

  /**
   * Finds the services whose tasks the plan replaces.
   *
   * @param recreated the services whose tasks are replaced even if nothing changes
   */
  DependentUpdates(Mapping services, StackNamespace stack, StackPlan plan, Set<String> recreated) {
    this.services = services;
    this.stack = stack;
    for (StackPlan.Service service : plan.getServicesList()) {
      if (isRunning(service) && (recreated.contains(service.getName()) || changes(service))) {
        replaced.put(service.getName(), service.getAfter());
      }
    }
  }

  private static boolean isRunning(StackPlan.Service service) {
    return service.hasBefore()
        && service.hasAfter()
        && !ProjectStops.isStopped(service.getBefore());
  }

  /**
   * Whether the service's task spec or options change. A mere restart does not count, so that it
   * does not spread to the dependents' dependents.
   */
  private static boolean changes(StackPlan.Service service) {
    ServiceSpec before = service.getBefore();
    ServiceSpec after = service.getAfter();
    long counter = after.getTask().getForceUpdate();
    return !before.getTask().toBuilder().setForceUpdate(counter).build().equals(after.getTask())
        || !options(before).equals(options(after));
  }

  private static Map<String, String> options(ServiceSpec service) {
    return ContainerOption.replacingTasks(service.getAnnotations().getLabelsMap());
  }

  /**
   * Whether a service must restart, because it has {@code restart: true} for a dependency whose
   * tasks are replaced. A sidecar's owner does not count, because the managers restart the sidecar
   * with it. A job needs no restart, because every deploy runs it.
   */
  boolean restarts(ServiceSpec service) {
    Mapping dependencies =
        services.child(stack.descope(service.getAnnotations().getName())).child("depends_on");
    return !ServiceMode.parse(service).isJob()
        && dependencies.names().stream()
            .filter(name -> dependencies.child(name).on("restart"))
            .map(stack::scope)
            .anyMatch(name -> replaced.containsKey(name) && !isOwner(name, service));
  }

  static boolean isOwner(String name, ServiceSpec service) {
    return Sidecar.of(service.getAnnotations()).map(Sidecar::owner).equals(Optional.of(name));
  }

  /**
   * Makes a service wait for the whole update of each dependency whose old version still serves, or
   * may return. Under Docker Compose, a service never starts beside that old version.
   */
  void awaitUpdates(StackService.Builder service) {
    for (Dependency.Builder dependency : service.getAfterBuilderList()) {
      ServiceSpec updated = replaced.get(dependency.getService());
      if (updated != null && dependency.getGoal() == Goal.STARTED && keepsOldVersion(updated)) {
        dependency.setGoal(Goal.CONVERGED);
      }
    }
  }

  private static boolean keepsOldVersion(ServiceSpec service) {
    return service.getUpdate().getOrder() == UpdateConfig.UpdateOrder.START_FIRST
        || service.getUpdate().getFailureAction() == UpdateConfig.FailureAction.ROLLBACK;
  }
}
