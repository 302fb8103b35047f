package dev.swarm.manager.operation.logs;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.LogSearch;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogSubscriptionOptions;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Predicate;

/** Validates the period of a log request, and the services, tasks and nodes that it selects. */
final class LogSelectorValidator {
  private static final int IDS_MAX = 1000;

  private LogSelectorValidator() {}

  /**
   * Rejects a log request that names no ID, over 1,000 IDs, or an unknown service, task or node.
   */
  static Optional<Rejection> check(LogSelector selector, Snapshot snapshot) {
    int count =
        selector.getServiceIdsCount() + selector.getTaskIdsCount() + selector.getNodeIdsCount();
    if (count == 0) {
      return Optional.of(
          Rejection.invalid("log selector must not be empty: name a service, a task or a node"));
    }
    if (count > IDS_MAX) {
      return Optional.of(
          Rejection.invalid(
              "at most %d services, tasks and nodes can be selected".formatted(IDS_MAX)));
    }
    return unknown(
            "service", selector.getServiceIdsList(), id -> isKnown(new ServiceId(id), snapshot))
        .or(() ->
            unknown(
                "task", selector.getTaskIdsList(), id -> snapshot.tasks().contains(new TaskId(id))))
        .or(() ->
            unknown(
                "node",
                selector.getNodeIdsList(),
                id -> snapshot.nodes().contains(new NodeId(id))));
  }

  static Optional<Rejection> check(LogSubscriptionOptions options) {
    if (options.getSearch().length() > LogSearch.CHARS_MAX) {
      return Optional.of(
          Rejection.invalid(
              "cannot search the logs for over %d characters".formatted(LogSearch.CHARS_MAX)));
    }
    if (!options.hasUntil()) {
      return Optional.empty();
    }
    if (options.getFollow()) {
      return Optional.of(
          Rejection.invalid("cannot follow logs that have an end time: omit --until or --follow"));
    }
    // An engine takes the tail of the whole log, which may have no line of the period.
    if (options.getTail() < 0) {
      return Optional.of(
          Rejection.invalid(
              "cannot select the last lines before an end time: give a start time with --since"
                  + " instead of --tail"));
    }
    if (Durations.toJava(options.getUntil()).isBefore(Durations.toJava(options.getSince()))) {
      return Optional.of(
          Rejection.invalid("the end time of the logs (--until) is before their start (--since)"));
    }
    return Optional.empty();
  }

  /** Whether the service exists, or was removed but still has tasks. */
  private static boolean isKnown(ServiceId id, Snapshot snapshot) {
    return snapshot.services().contains(id) || !snapshot.tasksOf(id).slots().isEmpty();
  }

  private static Optional<Rejection> unknown(
      String what, Collection<String> ids, Predicate<String> known) {
    return ids.stream()
        .filter(known.negate())
        .findFirst()
        .map(id ->
            id.isBlank()
                ? Rejection.invalid("the id of the " + what + " is missing")
                : Rejection.notFound(what + " " + printable(id) + " not found"));
  }

  private static String printable(String id) {
    String clean = id.replaceAll("\\p{Cntrl}", " ");
    return clean.length() > 64 ? clean.substring(0, 64) + "…" : clean;
  }
}
