package dev.swarm.core.network.allocator;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.ProxyDrain;
import dev.swarm.core.network.view.DataPathRule;
import dev.swarm.core.network.view.EncryptionSupport;
import dev.swarm.core.store.Addresses;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Checks which nodes support the networks of a task spec, and allocates each task's addresses on
 * those networks.
 */
public final class TaskNetworks {
  public static final TaskNetworks NONE =
      new TaskNetworks(
          List.of(),
          Map.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          false,
          Optional.empty(),
          Set.of(),
          Set.of());

  private final List<Network> named;

  /** The task's fixed addresses, by network ID. */
  private final Map<String, String> fixed;

  private final Optional<Network> ingress;
  private final Optional<AddressBook> addressBook;
  private final Optional<NetworkReach> reach;
  private final boolean encrypted;
  private final Optional<DataPathRule> dataPath;
  private final List<String> driversNeeded;
  private final Set<NodeId> heldBack;
  private final Set<NodeId> heldByName;

  private final Map<NodeId, Node> nodes = new HashMap<>();

  /**
   * The network attachments that are allocated when a task is assigned to a node.
   *
   * @param ofTask the task's attachments
   * @param node the updated node, if it also got new attachments
   */
  public record Places(List<Attachment> ofTask, Optional<Node> node) {}

  private TaskNetworks(
      List<Network> named,
      Map<String, String> fixed,
      Optional<Network> ingress,
      Optional<AddressBook> addressBook,
      Optional<NetworkReach> reach,
      boolean encrypted,
      Optional<DataPathRule> dataPath,
      Set<NodeId> heldBack,
      Set<NodeId> heldByName) {
    this.named = named;
    this.fixed = fixed;
    this.ingress = ingress;
    this.addressBook = addressBook;
    this.reach = reach;
    this.encrypted = encrypted;
    this.dataPath = dataPath;
    this.heldBack = heldBack;
    this.heldByName = heldByName;
    driversNeeded =
        named.stream()
            .filter(network -> !network.isPredefined() && !network.spansNodes())
            .map(network -> network.object().getDriverState().getName())
            .toList();
  }

  /**
   * Looks up the networks that tasks of {@code template} need. All calls in one scheduler run must
   * share {@code addressBook}, or an address could be allocated twice.
   */
  public static TaskNetworks of(Snapshot snapshot, TaskTemplate template, AddressBook addressBook) {
    List<NetworkAttachmentConfig> wanted = template.spec().getNetworksList();
    boolean mesh = template.policy().hostPorts().size() > template.policy().fixedPorts().size();
    if (wanted.isEmpty() && !mesh) {
      return NONE;
    }
    List<Network> named = named(snapshot, wanted);
    List<Network> spanning = named.stream().filter(Network::spansNodes).toList();
    Optional<Network> ingress = mesh ? ingress(snapshot) : Optional.empty();
    boolean encrypted =
        ingress.filter(Network::isEncrypted).isPresent()
            || spanning.stream().anyMatch(Network::isEncrypted);
    Map<String, String> fixed = new HashMap<>();
    for (FixedAddress one : FixedAddress.allOf(template.spec())) {
      find(snapshot, one.network()).ifPresent(network -> fixed.put(network.id(), one.address()));
    }
    return new TaskNetworks(
        named,
        fixed,
        ingress,
        Optional.of(addressBook),
        spanning.isEmpty() ? Optional.empty() : Optional.of(NetworkReach.of(snapshot, spanning)),
        encrypted,
        spanning.isEmpty() && ingress.isEmpty()
            ? Optional.empty()
            : Optional.of(DataPathRule.of(snapshot)),
        nodesStillUsing(snapshot, spanning, TaskNetworks::clash),
        nodesStillUsing(snapshot, spanning, (gone, network) -> gone.name().equals(network.name())));
  }

  /**
   * Returns the nodes still using a removed network that conflicts with one of {@code networks}.
   * {@code conflicts} tests for a conflict.
   */
  private static Set<NodeId> nodesStillUsing(
      Snapshot snapshot, List<Network> networks, BiPredicate<Network, Network> conflicts) {
    Set<NodeId> nodes = new HashSet<>();
    for (Addresses on : snapshot.addresses().values()) {
      if (on.removed()
          .filter(gone -> networks.stream().anyMatch(network -> conflicts.test(gone, network)))
          .isPresent()) {
        String removed = on.removed().orElseThrow().id();
        on.present().keys().stream()
            .filter(node -> isStillUsed(snapshot, node, removed))
            .forEach(nodes::add);
      }
    }
    return nodes;
  }

  /** Whether a task on the node still needs a removed network. */
  static boolean isStillUsed(Snapshot snapshot, NodeId node, String network) {
    return snapshot
        .tasksOnInOrder(node)
        .filter(task -> task.holdsAddresses() && !survivesRemoval(snapshot, task))
        .flatMap(task -> task.networks().stream())
        .anyMatch(attachment -> attachment.network().equals(network));
  }

  /**
   * Whether the task continues without a network that is removed. A proxy's task does, except on
   * Docker Engine nodes and older daemons.
   */
  public static boolean survivesRemoval(Snapshot snapshot, Task task) {
    return ProxyDrain.appliesTo(task.template().service(), task.template().spec())
        && snapshot.nodes().find(task.node()).filter(Node::runsSupportedDaemon).isPresent();
  }

  /**
   * Whether a removed network and a current one share a subnet or VXLAN ID, which happens only if
   * the user chose them.
   */
  private static boolean clash(Network gone, Network network) {
    return NetworkPlan.subnets(gone)
            .anyMatch(one -> NetworkPlan.subnets(network).anyMatch(one::overlaps))
        || gone.vxlanIds().stream().anyMatch(network.vxlanIds()::contains);
  }

  /** Whether the task spec names no existing network other than ingress. */
  public boolean isEmpty() {
    return named.isEmpty();
  }

  public boolean hasFixedAddress() {
    return !fixed.isEmpty();
  }

  /** Whether the task spec names an overlay network other than ingress. */
  public boolean spanNodes() {
    return reach.isPresent();
  }

  /**
   * Whether {@code node} still uses a removed network with the subnet, VXLAN ID or name of one of
   * the task's networks. The name matters only on Docker Engine, which would attach the task to the
   * old network.
   */
  public boolean isHeldBack(Node node) {
    return (!heldBack.isEmpty() && heldBack.contains(node.id()))
        || (!heldByName.isEmpty()
            && heldByName.contains(node.id())
            && !node.carriesOverlaysAsTold());
  }

  /**
   * Resolves a spec's network references in order, skipping duplicates, unknown networks and
   * ingress.
   */
  static List<Network> named(Snapshot snapshot, List<NetworkAttachmentConfig> wanted) {
    List<Network> found = new ArrayList<>();
    for (NetworkAttachmentConfig config : wanted) {
      find(snapshot, config.getTarget())
          .filter(network -> !network.isIngress() && !found.contains(network))
          .ifPresent(found::add);
    }
    return found;
  }

  public static Optional<Network> find(Snapshot snapshot, String target) {
    return snapshot
        .networks()
        .find(target)
        .or(() ->
            snapshot.networks().in(Indexes.NETWORKS_BY_NAME, Indexes.foldCase(target)).findAny());
  }

  public static Optional<Network> ingress(Snapshot snapshot) {
    return snapshot.networks().in(Indexes.INGRESS_NETWORKS, true).findAny();
  }

  /**
   * Whether {@code node} has the driver of each node-local network, such as macvlan, that the task
   * uses.
   */
  public boolean canBeMadeOn(Node node) {
    // May be called for every node in a pass, mostly with an empty list: a stream would be
    // measurably slower.
    for (int i = 0; i < driversNeeded.size(); i++) {
      if (!node.hasNetworkPlugin(driversNeeded.get(i))) {
        return false;
      }
    }
    return true;
  }

  /** Whether a container on {@code node} could reach the network's current endpoints. */
  public static boolean reach(Snapshot snapshot, Network network, Node node) {
    return NetworkReach.of(snapshot, List.of(network)).includes(node);
  }

  /**
   * Returns the kinds of node that can join the task's overlay networks; empty if it uses none
   * besides ingress.
   */
  public Optional<NetworkReach> reach() {
    return reach;
  }

  public boolean canBeEncryptedOn(Node node) {
    return !encrypted || EncryptionSupport.includes(node);
  }

  /** Returns the swarm's rule for overlay traffic; empty if the task has none, not even ingress. */
  public Optional<DataPathRule> dataPath() {
    return dataPath;
  }

  public boolean isIsolatedOn(Node node) {
    return dataPath.isPresent() && !dataPath.get().admits(node);
  }

  public boolean reaches(Node node) {
    return reach.isEmpty() || reach.get().includes(node);
  }

  public boolean isFull() {
    return named.stream().anyMatch(network -> network.spansNodes() && !hasAddresses(network, 0));
  }

  /** Whether the network has an address for one task, and {@code more} free addresses. */
  private boolean hasAddresses(Network network, int more) {
    AddressBook addresses = addressBook.orElseThrow();
    String own = fixed.get(network.id());
    return own == null
        ? addresses.has(network, 1 + more)
        : addresses.hasFixed(network, own) && addresses.has(network, more);
  }

  private String drawForTask(Network network) {
    AddressBook addresses = addressBook.orElseThrow();
    String own = fixed.get(network.id());
    return own == null ? addresses.draw(network).orElseThrow() : addresses.drawFixed(network, own);
  }

  /**
   * Whether the task has overlay networks and they still accept every kind of node: Docker Engine
   * nodes, and Swarm daemons with or without gossip.
   */
  public boolean isOpen() {
    return reach.equals(Optional.of(NetworkReach.OPEN));
  }

  /**
   * Allocates IP addresses on the task's networks for one task and, if missing, for {@code node}.
   * Returns empty, and allocates nothing, if a network has too few free addresses. Nodes without
   * overlay support skip the ingress network and bind published ports directly.
   */
  public Optional<Places> attach(Node node) {
    if (addressBook.isEmpty()) {
      return Optional.of(new Places(List.of(), Optional.empty()));
    }
    Node before = nodes.getOrDefault(node.id(), node);
    AddressBook addresses = addressBook.get();
    List<Network> networks = new ArrayList<>(named);
    ingress.filter(network -> node.carriesOverlays()).ifPresent(networks::addFirst);
    for (Network network : networks) {
      if (network.spansNodes()
          && !hasAddresses(network, NodeAttachments.isOn(before, network.id()) ? 0 : 1)) {
        return Optional.empty();
      }
    }
    Node after = before;
    List<Attachment> attachments = new ArrayList<>();
    for (Network network : networks) {
      after = NodeAttachments.join(after, network, addresses).orElseThrow();
      attachments.add(
          new Attachment(
              network.id(), network.spansNodes() ? List.of(drawForTask(network)) : List.of()));
    }
    nodes.put(node.id(), after);
    return Optional.of(
        new Places(
            List.copyOf(attachments), after == before ? Optional.empty() : Optional.of(after)));
  }
}
