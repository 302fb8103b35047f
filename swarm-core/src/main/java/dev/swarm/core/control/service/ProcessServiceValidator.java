package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.References;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ResourceRequirements;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.Optional;

/**
 * Validates services of the process runtime. It rejects features that need a container: port
 * forwarding, networks, log drivers and resource limits.
 */
final class ProcessServiceValidator {
  private static final String KIND = "process";

  private ProcessServiceValidator() {}

  static Optional<Rejection> check(SpecFieldChange<ServiceSpec> service) {
    if (!isProcess(service.requested())) {
      return Checks.OK;
    }
    SpecFieldChange<ServiceSpec> spec = service.comparedOnlyIf(ProcessServiceValidator::isProcess);
    SpecFieldChange<TaskSpec> task = spec.at(ServiceSpec::getTask);
    return spec.checkEach(
            all -> References.networks(all).toList(),
            _ ->
                Checks.refuseIf(
                    true,
                    "the process runtime does not support networks: a process uses the network of"
                        + " its node"))
        .or(() ->
            Checks.refuseIf(
                !TaskFiles.configs(task.requested()).isEmpty()
                    || !TaskFiles.secrets(task.requested()).stream()
                        .allMatch(SecretVariables::isVariable),
                "the process runtime does not support secrets or configs as files: pass a"
                    + " secret as an environment variable, with the target env:VARIABLE"))
        .or(() -> limits(task.at(TaskSpec::getResources)))
        .or(() ->
            task.check(
                all -> Optional.of(all.getLogDriver()).filter(driver -> all.hasLogDriver()),
                driver ->
                    Checks.refuseIf(
                        driver.isPresent(),
                        "the process runtime does not support log drivers: the node stores the"
                            + " output of each process itself")))
        .or(() -> spec.checkEach(HostAddresses::ports, ProcessServiceValidator::port));
  }

  private static boolean isProcess(ServiceSpec spec) {
    return spec.getTask().getGeneric().getKind().equalsIgnoreCase(KIND);
  }

  private static Optional<Rejection> limits(SpecFieldChange<ResourceRequirements> required) {
    SpecFieldChange<Resources> limits = required.at(ResourceRequirements::getLimits);
    return limits
        .check(Resources::getNanoCpus, cpus -> noLimit(cpus != 0))
        .or(() -> limits.check(Resources::getMemoryBytes, bytes -> noLimit(bytes != 0)))
        .or(() ->
            required.check(ResourceRequirements::hasSwapBytes, ProcessServiceValidator::noLimit))
        .or(() ->
            required.check(
                ResourceRequirements::hasMemorySwappiness, ProcessServiceValidator::noLimit));
  }

  private static Optional<Rejection> noLimit(boolean limited) {
    return Checks.refuseIf(
        limited,
        "the process runtime does not support resource limits: use reservations, or run a"
            + " container");
  }

  /**
   * Validates a port. The process listens directly, so publishing only reserves the port on its
   * node.
   */
  private static Optional<Rejection> port(PortConfig port) {
    return Checks.refuseIf(
            port.getPublishMode() != PortConfig.PublishMode.HOST
                || port.getPublishedPort() != port.getTargetPort(),
            "the process runtime does not forward ports, because a process listens directly on its node: publish mode=host,target=%1$s,published=%1$s to reserve the port for one task per node"
                .formatted(Integer.toUnsignedString(port.getTargetPort())))
        .or(() ->
            Checks.refuseIf(
                !port.getHostIp().isEmpty(),
                "the process runtime cannot publish a port on one host address: configure the"
                    + " process to listen on that address"));
  }
}
