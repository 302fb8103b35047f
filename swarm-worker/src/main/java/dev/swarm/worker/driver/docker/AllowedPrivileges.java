package dev.swarm.worker.driver.docker;

import dev.swarm.core.api.Privilege;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.Task;
import java.util.Set;
import java.util.stream.Collectors;

/** The privileges that the node's operator allows tasks to have. */
record AllowedPrivileges(Set<Privilege> allowed) {
  AllowedPrivileges {
    allowed = Set.copyOf(allowed);
  }

  /** Returns a copy of {@code offer} that tells the scheduler what this node allows. */
  EngineOffer advertise(EngineOffer offer) {
    EngineDescription.Builder engine = offer.engine().toBuilder();
    allowed.stream()
        .sorted()
        .forEach(
            one -> engine.addPluginsBuilder().setType(Privilege.PLUGIN_TYPE).setName(one.key()));
    return new EngineOffer(offer.platform(), offer.resources(), engine.build());
  }

  /**
   * Rejects a task that needs more. The scheduler's filter is not enough: it may have used an
   * outdated description of this node.
   */
  void check(Task task) {
    // The decorator that replaces the socket's mount confirms that with a label on the task itself.
    if (ReadOnlySocket.isSet(task.getServiceAnnotations(), task.getSpec())
        && !task.getAnnotations().containsLabels(ReadOnlySocket.LABEL)) {
      throw new EngineException(
          "this node has no read-only socket for the label %s: run its daemon as root and without --no-task-socket"
              .formatted(ReadOnlySocket.LABEL));
    }
    String missing =
        ContainerOption.privilegesIn(task.getServiceAnnotations(), task.getSpec()).stream()
            .filter(privilege -> !allowed.contains(privilege))
            .map(Privilege::key)
            .collect(Collectors.joining(","));
    if (!missing.isEmpty()) {
      throw new EngineException(
          "this node does not allow the task's privileges: start its daemon with --%s %s"
              .formatted(Privilege.DAEMON_OPTION, missing));
    }
  }
}
