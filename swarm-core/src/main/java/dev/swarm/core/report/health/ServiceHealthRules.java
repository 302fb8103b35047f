package dev.swarm.core.report.health;

import dev.swarm.core.model.Service;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.TaskLimit;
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
  static void check(ServiceHealth service, long explained, ProblemList problems) {
    String name = service.name();
    RunHealth.check(service, problems);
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
    if (service.isCrashLooping()) {
      problems.add(
          ProblemKind.SERVICE_CRASH_LOOPING,
          name,
          "service %s is in a crash loop, with %d of %d tasks running (%s)"
              .formatted(name, service.running(), service.desired(), service.reason()),
          "find the cause with 'swarm service logs %s' and 'swarm service ps --no-trunc %s', then update or roll back the service"
              .formatted(name, name));
    } else if (service.overdue() > explained + stuck.size()) {
      problems.add(
          ProblemKind.SERVICE_BELOW_REPLICAS,
          name,
          "service %s stays below its desired replica count, with %d of %d tasks running (%s)"
              .formatted(name, service.running(), service.desired(), service.reason()),
          "find the cause with 'swarm service ps --no-trunc %s'; 'swarm service update --force %s' restarts its tasks"
              .formatted(name, name));
    }
    service
        .pausedUpdate()
        .ifPresent(message ->
            problems.add(
                ProblemKind.UPDATE_PAUSED,
                name,
                "service " + name + ": " + message,
                ". ",
                "Find the cause with 'swarm service ps --no-trunc %s', then fix it with 'swarm service update' or run 'swarm service rollback %s'"
                    .formatted(name, name)));
  }
}
