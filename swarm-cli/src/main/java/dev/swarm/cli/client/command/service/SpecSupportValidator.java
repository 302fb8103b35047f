package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.spec.AutoRebalance;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.model.spec.MoveVolumes;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.SystemService;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Rejects the extensions of a service spec that the swarm's managers would ignore. The leader
 * cannot do that if it runs Docker Engine, or the previous release during an upgrade.
 */
public final class SpecSupportValidator {
  private static final List<String> LABELS =
      Stream.concat(
              Stream.of(
                  SystemService.LABEL,
                  AutoRebalance.LABEL,
                  PlacementRules.CONFLICTS_LABEL,
                  PlacementRules.WITH_LABEL),
              Stream.of(ContainerOption.values()).map(ContainerOption::label))
          .toList();

  private SpecSupportValidator() {}

  /**
   * Checks a service spec.
   *
   * @param before the service's spec before the change; the default instance for a new service
   */
  public static void require(CommandContext commandContext, ServiceSpec spec, ServiceSpec before)
      throws IOException {
    // Docker's managers would open the port on every address.
    if (spec.getAnnotations().containsLabels(HostAddresses.LABEL)
        || HostAddresses.anyIn(spec.getEndpoint().getPortsList())) {
      commandContext.requireNativeManagers("publish a port on one host address");
    }
    // They would turn the secret into a file.
    if (!SecretVariables.in(spec.getTask()).isEmpty()) {
      commandContext.requireNativeManagers("pass a secret as an environment variable");
    }
    if (ReadOnlySocket.isSet(spec) && !ReadOnlySocket.isSet(before)) {
      commandContext.requireNativeManagers("set the label " + ReadOnlySocket.LABEL);
    }
    Optional<String> added =
        LABELS.stream()
            .filter(label ->
                spec.getAnnotations().containsLabels(label)
                    && !before.getAnnotations().containsLabels(label))
            .findFirst();
    if (CanaryPolicy.of(spec).count() > 0 && CanaryPolicy.of(before).count() == 0) {
      commandContext.requireNativeManagers("set --update-canary");
    }
    if (Schedule.of(spec).isPresent() && Schedule.of(before).isEmpty()) {
      commandContext.requireNativeManagers("set --schedule");
    }
    if (MoveVolumes.isRequested(spec)) {
      commandContext.requireNativeManagers("use --move-volumes");
    }
    if (LeaveVolumes.isRequested(spec.getAnnotations())) {
      commandContext.require(ClusterFeature.DATA_SAFETY, LeaveVolumes.OPERATION);
    }
    if (spec.getAnnotations().containsLabels(Sidecar.OWNER_LABEL)) {
      commandContext.require(ClusterFeature.SIDECARS);
    }
    if (LifecycleHooks.anyIn(spec.getTask().getContainer())) {
      commandContext.require(ClusterFeature.LIFECYCLE_HOOKS);
    }
    if (RouteOption.anyIn(spec) && !RouteOption.labels(spec).equals(RouteOption.labels(before))) {
      commandContext.requireNativeManagers("set route options");
    }
    if (added.isPresent()) {
      commandContext.requireNativeManagers("set the service label " + added.get());
    }
  }
}
