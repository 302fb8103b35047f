package dev.swarm.core.network.view;

import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.AddressScope;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which nodes may exchange overlay traffic under the swarm's {@link DataPathEncryption}.
 * Every other node is <em>isolated</em>: the managers withhold its address from its peers, and it
 * gets overlay tasks only while it has no peer.
 */
public final class DataPathRule {
  /** The remedies for a public address in a swarm that admits only private ones. */
  public static final String DECISION =
      "decide on a manager: run 'swarm update --data-path-encryption on', or choose 'off' to"
          + " accept clear text";

  private final Snapshot state;
  private final DataPathEncryption setting;

  /** Creates the rule for a setting that the swarm may not have yet. */
  public DataPathRule(Snapshot state, DataPathEncryption setting) {
    this.state = state;
    this.setting = setting;
  }

  public static DataPathRule of(Snapshot state) {
    return new DataPathRule(state, settingOf(state.cluster()));
  }

  private static DataPathEncryption settingOf(Optional<Cluster> cluster) {
    return cluster.flatMap(Cluster::dataPathEncryption).orElse(DataPathEncryption.OFF);
  }

  public static boolean isChangedBy(Delta delta) {
    return delta.clusters().stream()
        .anyMatch(changed -> settingOf(changed.before()) != settingOf(changed.after()));
  }

  /** Whether the node takes part in overlay networks, even if an engine outage hides that. */
  public static boolean usesOverlays(Node node) {
    return node.carriesOverlays() || !node.networks().isEmpty();
  }

  public boolean encrypts() {
    return setting == DataPathEncryption.ON;
  }

  /** An engine outage also hides that a node can encrypt, and must not cut off its containers. */
  public boolean isIsolated(Node node) {
    return switch (setting) {
      case ON -> node.carriesOverlays() && !EncryptionSupport.includes(node);
      case PRIVATE_ONLY -> AddressScope.isPublic(node.dataPathAddress()) && usesOverlays(node);
      case OFF -> false;
    };
  }

  /** Whether the node may have overlay networks. Only a current daemon can keep them to itself. */
  public boolean mayAttach(Node node) {
    return ClusterFeature.DATA_PATH_ENCRYPTION.isIn(node.description().getFeatureLevel())
        || !isIsolated(node);
  }

  /** Whether the node may get another task or container on an overlay network. */
  public boolean admits(Node node) {
    return !isIsolated(node) || (mayAttach(node) && !hasPeer(node));
  }

  private boolean hasPeer(Node node) {
    return state.nodes().stream().anyMatch(other -> isPeer(other) && !other.id().equals(node.id()));
  }

  private static boolean isPeer(Node node) {
    return !node.isDown() && usesOverlays(node);
  }

  /** Returns the node that is admitted only because it has no peer. */
  public Optional<Node> soleIsolatedNode() {
    if (setting == DataPathEncryption.OFF) {
      return Optional.empty();
    }
    List<Node> peers = state.nodes().stream().filter(DataPathRule::isPeer).limit(2).toList();
    return peers.stream().filter(node -> peers.size() == 1 && isIsolated(node)).findFirst();
  }

  /** Returns the nodes that are not admitted, without those that are Down. */
  public List<Node> excludedNodes() {
    return state.nodes().stream()
        .filter(node -> !node.isDown() && !admits(node))
        .sorted(Comparator.comparing(Node::name).thenComparing(Node::id))
        .toList();
  }

  /** Returns why a node is isolated, as a clause that begins with "node". */
  public String cause(Node node) {
    String name = state.nodeName(node.id());
    return encrypts()
        ? "node %s cannot encrypt overlay traffic".formatted(name)
        : "node %s has the public data path address %s".formatted(name, node.dataPathAddress());
  }

  /**
   * Returns the error format for a task that is pending because nodes are isolated: %d is the
   * number of such nodes, %s is "s" or empty.
   */
  public String taskRefusal() {
    return encrypts()
        ? "the swarm encrypts overlay traffic, but %d node%s cannot: see 'swarm health'"
        : "overlay traffic is not encrypted, which excludes %d node%s with a public address: see"
            + " 'swarm health'";
  }

  /**
   * Returns why a node must not join.
   *
   * @param address the node's data path address; empty if it has no overlay networks
   */
  public Optional<String> joinRefusal(String address) {
    if (address.isEmpty()) {
      return Optional.empty();
    }
    if (setting == DataPathEncryption.PRIVATE_ONLY && AddressScope.isPublic(address)) {
      return Optional.of(
          "cannot join with the public data path address %s, because this swarm does not encrypt overlay traffic: join with a private --data-path-addr, or %s"
              .formatted(address, DECISION));
    }
    // The join would end that node's exemption, and so stop its services.
    return soleIsolatedNode().map(this::lostExemption);
  }

  private String lostExemption(Node node) {
    return encrypts()
        ? "cannot join, because %s, and would be isolated: for the reason, run 'swarm doctor' on that node, or set the swarm's --data-path-encryption to off"
            .formatted(cause(node))
        : "cannot join, because this swarm does not encrypt overlay traffic, and %s: %s"
            .formatted(cause(node), DECISION);
  }

  /** Returns the nodes for which the change may have reversed {@link #admits}. */
  List<NodeId> readmittedOrExcluded(Delta delta) {
    if (isChangedBy(delta)) {
      return state.nodes().stream().map(Node::id).toList();
    }
    if (setting == DataPathEncryption.OFF || delta.nodes().isEmpty()) {
      return List.of();
    }
    Stream<Node> changed =
        delta.nodes().stream()
            .filter(node ->
                !node.before().map(this::isIsolated).equals(node.after().map(this::isIsolated)))
            .map(Delta.Changed::latest);
    // With more peers than these, no node was alone before the change, or is alone now.
    Stream<Node> alone =
        state.nodes().stream()
            .filter(DataPathRule::isPeer)
            .limit(delta.nodes().size() + 1L)
            .filter(this::isIsolated);
    return Stream.concat(changed, alone).map(Node::id).toList();
  }
}
