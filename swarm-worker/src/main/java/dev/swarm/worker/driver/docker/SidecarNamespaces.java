package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.Sidecar.Namespace;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Optional;

/**
 * Creates a sidecar's container in the namespaces of one container of its owner. The engine starts
 * such a container only while that one runs, so it cannot get a network of its own. Blocks.
 */
record SidecarNamespaces(TaskHandles handles, TaskContainerClient containers) {
  /** The label of a sidecar's container that has the ID of its owner's container. */
  private static final String OWNER_LABEL = ContainerCreateRequest.LABEL + "task.owner";

  private static final String JOINED = "container:";

  /** Returns the task with a label that names its owner's container, if the task is a sidecar. */
  Task bind(Task task) {
    Optional<Sidecar> sidecar = Sidecar.of(task.getServiceAnnotations());
    if (sidecar.isEmpty()) {
      return task;
    }
    if (task.getOwnerTaskId().isEmpty()) {
      throw new EngineException("the managers have not bound the sidecar to a task of its owner");
    }
    InspectedContainer owner =
        handles
            .findContainer(task.getOwnerTaskId())
            .flatMap(containers::inspectIfExists)
            .filter(container -> container.isNew() || container.isRunning())
            .orElseThrow(() -> new EngineException(TaskPhrase.OWNER_ENDED.text()));
    if (sidecar.get().joins(Namespace.IPC)
        && owner.inspected().at("/HostConfig/IpcMode").asText().equals("private")) {
      throw new EngineException(
          "the IPC namespace of the sidecar's owner is private: set the label %s=%s on service %s"
              .formatted(
                  ContainerOption.IPC.label(), ContainerOption.SHAREABLE, sidecar.get().owner()));
    }
    Task.Builder bound = task.toBuilder();
    bound.getAnnotationsBuilder().putLabels(OWNER_LABEL, owner.id());
    if (sidecar.get().joins(Namespace.NETWORK)) {
      bound.clearNetworks().clearEndpoint();
    }
    return bound.build();
  }

  /** Changes the create request of a task from {@link #bind}. */
  static void applyTo(Task task, ObjectNode body, ObjectNode host) {
    Optional<Sidecar> sidecar = Sidecar.of(task.getServiceAnnotations());
    if (sidecar.isEmpty()) {
      return;
    }
    String owner = JOINED + task.getAnnotations().getLabelsOrDefault(OWNER_LABEL, "");
    if (sidecar.get().joins(Namespace.NETWORK)) {
      host.put("NetworkMode", owner);
      // The engine rejects these, and gives the container the owner's.
      body.remove(List.of("Hostname", "ExposedPorts", "NetworkingConfig"));
      host.remove(List.of("Dns", "DnsSearch", "DnsOptions", "ExtraHosts", "PortBindings"));
    }
    if (sidecar.get().joins(Namespace.PID)) {
      host.put("PidMode", owner);
    }
    if (sidecar.get().joins(Namespace.IPC)) {
      host.put("IpcMode", owner);
    }
  }

  /** Returns the ID of the container for which a sidecar's container was created. */
  static Optional<String> ownerOf(InspectedContainer sidecar) {
    return Optional.of(sidecar.inspected().at("/Config/Labels").path(OWNER_LABEL).asText())
        .filter(id -> !id.isEmpty());
  }

  /** Returns the container that has the addresses of this container's network namespace. */
  InspectedContainer networkHolder(InspectedContainer container) {
    String mode = container.inspected().at("/HostConfig/NetworkMode").asText();
    return mode.startsWith(JOINED)
        ? networkHolder(containers.inspect(mode.substring(JOINED.length())))
        : container;
  }
}
