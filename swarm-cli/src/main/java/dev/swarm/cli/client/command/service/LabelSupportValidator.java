package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.core.feature.internal.ClusterFeature;
import dev.swarm.core.spec.AutoRebalance;
import dev.swarm.core.spec.CanaryPolicy;
import dev.swarm.core.spec.ContainerOption;
import dev.swarm.core.spec.LeaveVolumes;
import dev.swarm.core.spec.MoveVolumes;
import dev.swarm.core.spec.PlacementRules;
import dev.swarm.core.spec.ReadOnlySocket;
import dev.swarm.core.spec.RouteOption;
import dev.swarm.core.spec.Schedule;
import dev.swarm.core.spec.SystemService;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Rejects a newly set service label that the swarm's managers would ignore. The leader cannot do
 * that if it runs Docker Engine or an older version, as it does during an upgrade.
 */
public final class LabelSupportValidator {
  private static final List<String> LABELS =
      Stream.concat(
              Stream.of(
                  SystemService.LABEL,
                  AutoRebalance.LABEL,
                  PlacementRules.CONFLICTS_LABEL,
                  PlacementRules.WITH_LABEL),
              Stream.of(ContainerOption.values()).map(ContainerOption::label))
          .toList();

  private LabelSupportValidator() {}

  /**
   * Checks the labels of a service spec.
   *
   * @param before the service's spec before the change; the default instance for a new service
   */
  public static void require(CommandContext commandContext, ServiceSpec spec, ServiceSpec before)
      throws IOException {
    if (ReadOnlySocket.isSet(spec) && !ReadOnlySocket.isSet(before)) {
      commandContext.require(
          ClusterFeature.READ_ONLY_SOCKET, "set the label " + ReadOnlySocket.LABEL);
    }
    Optional<String> added =
        LABELS.stream()
            .filter(label ->
                spec.getAnnotations().containsLabels(label)
                    && !before.getAnnotations().containsLabels(label))
            .findFirst();
    if (CanaryPolicy.of(spec).count() > 0 && CanaryPolicy.of(before).count() == 0) {
      commandContext.require(ClusterFeature.CANARIES, "set --update-canary");
    }
    if (Schedule.of(spec).isPresent() && Schedule.of(before).isEmpty()) {
      commandContext.require(ClusterFeature.SCHEDULES, "set --schedule");
    }
    if (MoveVolumes.isRequested(spec)) {
      commandContext.require(ClusterFeature.VOLUME_MARKS);
    }
    if (LeaveVolumes.isRequested(spec.getAnnotations())) {
      commandContext.require(ClusterFeature.DATA_SAFETY, LeaveVolumes.OPERATION);
    }
    if (RouteOption.anyIn(spec) && !RouteOption.labels(spec).equals(RouteOption.labels(before))) {
      commandContext.require(ClusterFeature.ROUTE_OPTIONS);
    }
    if (added.isPresent()) {
      commandContext.require(ClusterFeature.PLACEMENT, "set the service label " + added.get());
    }
  }
}
