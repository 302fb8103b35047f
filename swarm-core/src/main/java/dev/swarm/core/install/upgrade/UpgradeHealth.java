package dev.swarm.core.install.upgrade;

import dev.swarm.core.install.upgrade.UpgradeFacts.Replicas;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a node has returned from its upgrade. It does not compare whole health reports,
 * because a new version finds problems that the old version had too.
 */
public final class UpgradeHealth {
  private static final Set<String> FATAL_PROBLEMS =
      Set.of("EngineDown", "NodeNetworkFailed", "CertificateInvalid");

  private UpgradeHealth() {}

  /** Returns what is worse than before the upgrade of node {@code id}, if anything is. */
  public static Optional<String> regression(
      UpgradeFacts before, UpgradeFacts now, String id, String version) {
    Optional<UpgradeNode> node = now.node(id).filter(UpgradeNode::isReady);
    if (node.isEmpty()) {
      return Optional.of("the node is not Ready");
    }
    if (!node.get().version().equals(version)) {
      return Optional.of("the node reports version " + node.get().version());
    }
    if (node.get().isManager() && !now.serving().contains(id)) {
      return Optional.of("the manager does not serve requests");
    }
    return now.nodeProblems().getOrDefault(id, Set.of()).stream()
        .filter(FATAL_PROBLEMS::contains)
        .filter(kind -> !before.nodeProblems().getOrDefault(id, Set.of()).contains(kind))
        .sorted()
        .findFirst()
        .map(kind -> "the node has the problem " + kind)
        .or(() -> lostReplicas(before, now));
  }

  private static Optional<String> lostReplicas(UpgradeFacts before, UpgradeFacts now) {
    Map<String, Long> expected =
        before.services().stream()
            .filter(service -> !service.crashLooping() && !service.stopsOnDisconnect())
            .collect(Collectors.toMap(Replicas::service, Replicas::running, Math::min));
    return now.services().stream()
        .filter(service -> service.running() < service.desired())
        .filter(service -> service.running() < expected.getOrDefault(service.service(), 0L))
        .findFirst()
        .map(service -> "service " + service.service() + " has fewer running tasks than before");
  }
}
