package dev.swarm.core.control.cluster;

import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.network.view.DataPathRule;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.ClusterSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Checks a change of the swarm's {@link DataPathEncryption}, and applies it to the networks. */
final class DataPathSetting {
  private DataPathSetting() {}

  /** A client that replaces the swarm's labels must not turn encryption off by accident. */
  static ClusterSpec keptIn(ClusterSpec asked, Cluster old) {
    return asked.getAnnotations().containsLabels(DataPathEncryption.LABEL)
        ? asked
        : old.dataPathEncryption().map(setting -> setting.applyTo(asked)).orElse(asked);
  }

  static Optional<Rejection> check(Snapshot state, Cluster old, ClusterSpec asked) {
    return DataPathEncryption.of(asked)
        .filter(
            setting -> !DataPathEncryption.of(old.object().getSpec()).equals(Optional.of(setting)))
        .flatMap(setting -> refusal(state, setting))
        .map(Refuse::precondition);
  }

  private static Optional<String> refusal(Snapshot state, DataPathEncryption setting) {
    if (!state.has(ClusterFeature.DATA_PATH_ENCRYPTION)) {
      return Optional.of(ClusterFeature.DATA_PATH_ENCRYPTION.refusal());
    }
    DataPathRule next = new DataPathRule(state, setting);
    Optional<String> obstacle =
        next.encrypts() == DataPathRule.of(state).encrypts()
            ? Optional.empty()
            : nodeThatCannotSwitch(state);
    return obstacle
        .or(() -> next.excludedNodes().stream().findFirst().map(node -> excluded(next, node)))
        .map(why -> "cannot set --data-path-encryption to %s: %s".formatted(setting.text(), why));
  }

  /** Docker Engine keeps a network as it has created it, and older daemons keep its rules. */
  private static Optional<String> nodeThatCannotSwitch(Snapshot state) {
    return state.nodes().stream()
        .filter(DataPathRule::usesOverlays)
        .filter(
            node -> !ClusterFeature.DATA_PATH_ENCRYPTION.isIn(node.description().getFeatureLevel()))
        .min(Comparator.comparing(Node::id))
        .map(node ->
            "node %s cannot change the encryption of its networks, because it runs %s"
                .formatted(
                    state.nodeName(node.id()),
                    node.carriesOverlaysByGossip()
                        ? "Docker Engine's swarm mode; convert the node, or remove it and join"
                            + " it again afterward"
                        : "an older version; upgrade or remove the node"));
  }

  private static String excluded(DataPathRule next, Node node) {
    return next.cause(node)
        + (next.encrypts()
            ? "; for the reason, run 'swarm doctor' on the node"
            : "; give the node a private address first");
  }

  /** Returns the changes that make the existing networks follow the setting of {@code cluster}. */
  static List<Change> networkChanges(Snapshot state, Cluster cluster) {
    return state.networks().stream()
        .filter(network -> network.spansNodes() && !network.isEncrypted())
        .filter(network -> network.isEncryptedBySwarm() != cluster.encryptsDataPath())
        .sorted(Comparator.comparing(Network::id))
        .<Change>map(network ->
            new Change.PutNetwork(network.withSwarmEncryption(cluster.encryptsDataPath())))
        .toList();
  }
}
