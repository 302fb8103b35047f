package dev.swarm.core.network.route;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.store.Snapshot;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tells a service's tasks apart for the proxy. A task's <em>route version</em> is its spec version,
 * or 0 if it was created without routes. Nodes find it among the names of the task's endpoint.
 */
public final class RouteVersions {
  /** No host name starts with this. */
  private static final String MARK = "@";

  private RouteVersions() {}

  public static long of(TaskTemplate template) {
    return template.service().containsLabels(DomainRoute.LABEL) ? template.specVersion() : 0;
  }

  /** Returns the name to add to the endpoints of a template's tasks. */
  public static Optional<String> endpointName(TaskTemplate template) {
    return of(template) == 0 ? Optional.empty() : Optional.of(MARK + of(template));
  }

  /** Returns the route version in an endpoint's names, as decimal text. */
  public static String inEndpointNames(List<String> names) {
    return names.stream()
        .filter(name -> name.startsWith(MARK))
        .map(name -> name.substring(MARK.length()))
        .findFirst()
        .orElse("0");
  }

  /** Returns the templates of all tasks that can get a request now or later, the newest first. */
  public static List<TaskTemplate> live(Snapshot state, Service service) {
    Stream<TaskTemplate> ofTasks =
        state.tasksOf(service.id()).slots().keys().stream()
            .sorted()
            .flatMap(slot -> state.tasksIn(service.id(), slot).stream())
            .filter(task -> canServe(state, task))
            .map(Task::template);
    Set<TaskTemplate> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    return Stream.concat(service.stable().map(Service::template).stream(), ofTasks)
        .filter(seen::add)
        .sorted(Comparator.comparingLong(TaskTemplate::specVersion).reversed())
        .toList();
  }

  private static boolean canServe(Snapshot state, Task task) {
    return !task.state().isTerminal()
        && (task.isRunnable() || (task.isDispatched() && !state.down().contains(task.node())));
  }
}
