package dev.swarm.core.report.health;

import dev.swarm.core.model.Service;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.TaskLimit;
import dev.swarm.v1.RemedyAction;
import java.util.List;
import java.util.Optional;

/**
 * Reports a service that is crash-looping, lacks replicas, or has a stuck task or a paused update.
 */
final class ServiceHealthRules {
  private ServiceHealthRules() {}

  /** Reports the services that ask for more tasks than the managers can hold. */
  static void checkTaskLimit(Snapshot state, ProblemList problems) {
    Optional<TaskLimit> limit = TaskLimit.of(state);
    if (limit.isEmpty()) {
      return;
    }
    int allowed = TaskLimit.slotsPerService(state);
    for (Service service : TaskLimit.shortServices(state)) {
      problems.add(
          ProblemKind.SERVICE_TOO_LARGE,
          service.name(),
          "service %s asks for %d tasks, but gets new ones only up to %d, because %s"
              .formatted(
                  service.name(),
                  TaskLimit.demand(state, service.mode()),
                  allowed,
                  limit.get().describe()),
          "scale it down with 'swarm service update --replicas=REPLICAS %s', or %s"
              .formatted(service.name(), TaskLimit.remedy(TaskLimit.demand(state))));
    }
  }

  /**
   * Adds messages about the service to {@code problems}. Missing replicas are reported only if
   * there are more than {@code explained}, the number already reported as pending or on a Down
   * node.
   */
  static void check(ServiceHealth service, long explained, Snapshot state, ProblemList problems) {
    String name = service.name();
    Optional<Service> stored = state.serviceNamed(name);
    RunHealth.check(service, stored, problems);
    Optional<Service> revertible = stored.filter(ServiceHealthRules::canRollBack);
    List<String> stuck = service.stuckTasks();
    if (!stuck.isEmpty()) {
      problems.add(
          ProblemKind.TASK_STUCK,
          name,
          "service %s: %s%s did not stop when asked, and may block a replacement"
              .formatted(
                  name,
                  stuck.getFirst(),
                  stuck.size() > 1 ? " (and " + (stuck.size() - 1) + " more)" : ""),
          "end the task's container, process or thread on its node, or restart the program that"
              + " runs the task");
    }
    AwaitedEngines engines =
        stored
            .filter(_ -> service.running() < service.desired())
            .map(found -> AwaitedEngines.of(state, found))
            .orElse(AwaitedEngines.NONE);
    engines.linkTo(name, problems);
    if (service.isCrashLooping()) {
      Finding finding =
          problems.add(
              ProblemKind.SERVICE_CRASH_LOOPING,
              name,
              "service %s is in a crash loop, with %d of %d tasks running (%s)"
                  .formatted(name, service.running(), service.desired(), service.reason()),
              "find the cause with 'swarm service logs %s' and 'swarm service ps --no-trunc %s', then update or roll back the service"
                  .formatted(name, name));
      offer(finding, RemedyAction.Kind.ROLL_BACK_SERVICE, revertible);
    } else if (service.overdue() > explained + stuck.size()) {
      reportBelowReplicas(service, stored, engines, problems);
    }
    if (service.pausedUpdate().isPresent()) {
      Finding finding =
          problems.add(
              ProblemKind.UPDATE_PAUSED,
              name,
              "service " + name + ": " + service.pausedUpdate().get(),
              ". ",
              "Find the cause with 'swarm service ps --no-trunc %s', then fix it with 'swarm service update' or run 'swarm service rollback %s'"
                  .formatted(name, name));
      offer(finding, RemedyAction.Kind.ROLL_BACK_SERVICE, revertible);
    }
  }

  private static void reportBelowReplicas(
      ServiceHealth service,
      Optional<Service> stored,
      AwaitedEngines engines,
      ProblemList problems) {
    String name = service.name();
    String summary =
        "service %s stays below its desired replica count, with %d of %d tasks running (%s)"
            .formatted(name, service.running(), service.desired(), service.reason());
    if (engines.explainAll()) {
      // After a restart, the new tasks would wait for the same engines.
      problems.add(ProblemKind.SERVICE_BELOW_REPLICAS, name, summary, engines.remedy());
      return;
    }
    Finding finding =
        problems.add(
            ProblemKind.SERVICE_BELOW_REPLICAS,
            name,
            summary,
            "find the cause with 'swarm service ps --no-trunc %s'; 'swarm service update --force %s' restarts its tasks"
                .formatted(name, name));
    offer(finding, RemedyAction.Kind.RESTART_SERVICE, stored);
  }

  /** The leader owns the spec of a system service. */
  private static boolean canRollBack(Service service) {
    return service.previous().isPresent() && !service.isSystem();
  }

  private static void offer(Finding finding, RemedyAction.Kind action, Optional<Service> service) {
    service.ifPresent(target -> finding.offer(action, target.id().value()));
  }
}
