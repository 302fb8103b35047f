package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.References;
import dev.swarm.core.plan.Rejection;
import docker.swarmkit.v1.EndpointSpec;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ResourceRequirements;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.Optional;

/**
 * Rules for services of plain processes: refuses what takes a container, since nothing stands
 * between a process and its node that could forward ports, make networks or keep limits.
 */
final class ProcessRules {
  private static final String KIND = "process";

  private ProcessRules() {}

  static Optional<Rejection> check(SpecField<ServiceSpec> service) {
    if (!isProcess(service.requested())) {
      return Checks.OK;
    }
    SpecField<ServiceSpec> spec = service.comparedOnlyIf(ProcessRules::isProcess);
    SpecField<TaskSpec> task = spec.at(ServiceSpec::getTask);
    return spec.checkEach(
            all -> References.networks(all).toList(),
            _ -> Checks.refuseIf(true, "a process has no networks of its own: it uses its node's"))
        .or(() -> limits(task.at(TaskSpec::getResources)))
        .or(
            () ->
                task.check(
                    all -> Optional.of(all.getLogDriver()).filter(_ -> all.hasLogDriver()),
                    driver ->
                        Checks.refuseIf(
                            driver.isPresent(),
                            "the output of a process is kept by its node, no log driver gets it")))
        .or(
            () ->
                spec.at(ServiceSpec::getEndpoint)
                    .checkEach(EndpointSpec::getPortsList, ProcessRules::port));
  }

  private static boolean isProcess(ServiceSpec spec) {
    return spec.getTask().getGeneric().getKind().equalsIgnoreCase(KIND);
  }

  private static Optional<Rejection> limits(SpecField<ResourceRequirements> required) {
    SpecField<Resources> limits = required.at(ResourceRequirements::getLimits);
    return limits
        .check(Resources::getNanoCpus, cpus -> noLimit(cpus != 0))
        .or(() -> limits.check(Resources::getMemoryBytes, bytes -> noLimit(bytes != 0)))
        .or(() -> required.check(ResourceRequirements::hasSwapBytes, ProcessRules::noLimit))
        .or(() -> required.check(ResourceRequirements::hasMemorySwappiness, ProcessRules::noLimit));
  }

  private static Optional<Rejection> noLimit(boolean limited) {
    return Checks.refuseIf(
        limited, "a process is not limited by its node: reserve what it needs, or run a container");
  }

  /** The program itself listens; what is published says where, so that a node has one such task. */
  private static Optional<Rejection> port(PortConfig port) {
    return Checks.refuseIf(
        port.getPublishMode() != PortConfig.PublishMode.HOST
            || port.getPublishedPort() != port.getTargetPort(),
        "no port is forwarded to a process, it listens on its node itself: publish"
            + " mode=host,target=%1$s,published=%1$s to have a node run one task of that port"
                .formatted(Integer.toUnsignedString(port.getTargetPort())));
  }
}
