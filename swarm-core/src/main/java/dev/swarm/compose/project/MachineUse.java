package dev.swarm.compose.project;

import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.ServiceMode;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;

/** Finds the services that depend on their machine, although they keep no data on it. */
public final class MachineUse {
  private MachineUse() {}

  /** Whether the service, as a deploy names it, uses its machine's network, sockets or devices. */
  public static boolean by(ServiceSpec service) {
    ContainerSpec container = service.getTask().getContainer();
    return !ServiceMode.parse(service).isGlobal()
        && (service.getTask().getNetworksList().stream()
                .anyMatch(network -> network.getTarget().equals("host"))
            || container.getHostsList().stream()
                .anyMatch(entry -> entry.startsWith("host-gateway "))
            || service.getEndpoint().getPortsList().stream()
                .anyMatch(port -> port.getPublishMode() == PortConfig.PublishMode.HOST)
            || service.getAnnotations().containsLabels(ContainerOption.DEVICES.label())
            || HostPathMount.binds(service.getTask())
                .anyMatch(mount -> mount.path().endsWith(".sock") || mount.isInside("/dev")));
  }
}
