package dev.swarm.core.report.health;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.core.model.spec.SocketLabelMistakes;
import dev.swarm.core.store.Snapshot;
import java.util.Comparator;
import java.util.Optional;

/** Reports the services that ask for the read-only socket, but have an unrestricted one. */
final class SocketHealthRules {
  private SocketHealthRules() {}

  static void check(Snapshot state, ProblemList problems) {
    state.services().stream()
        .filter(service -> ReadOnlySocket.mountsSocket(service.spec().getTask().getContainer()))
        .sorted(Comparator.comparing(Service::name))
        .forEach(service -> check(service, state, problems));
  }

  private static void check(Service service, Snapshot state, ProblemList problems) {
    String name = service.name();
    Optional<String> mistake = SocketLabelMistakes.find(service.spec());
    if (mistake.isPresent()) {
      problems.add(
          ProblemKind.SOCKET_UNRESTRICTED,
          name,
          "service %s has an unrestricted Docker socket, because its %s has no effect"
              .formatted(name, mistake.get()),
          "if the service needs full access, remove that setting; otherwise run 'swarm service update --label-add dev.swarm.socket=read-only %s'"
              .formatted(name));
    } else if (ReadOnlySocket.isSet(service.spec()) && runsOnDockerEngine(service, state)) {
      problems.add(
          ProblemKind.SOCKET_UNRESTRICTED,
          name,
          "service %s has an unrestricted Docker socket on a Docker Engine node, which ignores the label %s"
              .formatted(name, ReadOnlySocket.LABEL),
          "replace its tasks with tasks on nodes that run the Swarm daemon: run 'swarm service update --force %s'"
              .formatted(name));
    }
  }

  /** Docker's managers may have started such a task before the adoption. */
  private static boolean runsOnDockerEngine(Service service, Snapshot state) {
    return state.tasksOf(service.id()).slots().keys().stream()
        .flatMap(slot -> state.tasksIn(service.id(), slot).stream())
        .filter(task -> task.isRunnable() && task.state() == TaskState.RUNNING)
        .map(Task::node)
        .flatMap(node -> state.nodes().find(node).stream())
        .anyMatch(node -> !node.runsDaemon());
  }
}
