package dev.swarm.core.allocator;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.store.Addresses;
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

/** The networks that the tasks of one template are attached to, and the attachments they get. */
public final class TaskNetworks {
  /** Of tasks that are on no network. */
  public static final TaskNetworks NONE =
      new TaskNetworks(
          List.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Set.of(),
          Set.of());

  private final List<Network> named;
  private final Optional<Network> ingress;
  private final Optional<AddressBook> book;
  private final Optional<NetworkReach> reach;
  private final Optional<EncryptionSupport> encryption;
  private final List<String> driversNeeded;
  private final Set<NodeId> heldBack;
  private final Set<NodeId> heldByName;

  /** Nodes with the places that they got in this pass. */
  private final Map<NodeId, Node> nodes = new HashMap<>();

  /**
   * What comes with a task's node.
   *
   * @param ofTask its places on networks
   * @param node its node, if that gets places of its own to be reached by
   */
  public record Places(List<Attachment> ofTask, Optional<Node> node) {}

  private TaskNetworks(
      List<Network> named,
      Optional<Network> ingress,
      Optional<AddressBook> book,
      Optional<NetworkReach> reach,
      Optional<EncryptionSupport> encryption,
      Set<NodeId> heldBack,
      Set<NodeId> heldByName) {
    this.named = named;
    this.ingress = ingress;
    this.book = book;
    this.reach = reach;
    this.encryption = encryption;
    this.heldBack = heldBack;
    this.heldByName = heldByName;
    driversNeeded =
        named.stream()
            .filter(network -> !network.isPredefined() && !network.spansNodes())
            .map(network -> network.object().getDriverState().getName())
            .toList();
  }

  /**
   * @param book shared by all who draw in one pass
   */
  public static TaskNetworks of(Snapshot snapshot, TaskTemplate template, AddressBook book) {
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
    return new TaskNetworks(
        named,
        ingress,
        Optional.of(book),
        spanning.isEmpty() ? Optional.empty() : Optional.of(NetworkReach.of(snapshot, spanning)),
        encrypted ? Optional.of(EncryptionSupport.of(snapshot)) : Optional.empty(),
        holding(snapshot, spanning, TaskNetworks::clash),
        holding(snapshot, spanning, (gone, network) -> gone.name().equals(network.name())));
  }

  /**
   * Nodes that have not let go of a network which is no more, and which is in the way of one of
   * these.
   */
  private static Set<NodeId> holding(
      Snapshot snapshot, List<Network> networks, BiPredicate<Network, Network> inTheWay) {
    Set<NodeId> nodes = new HashSet<>();
    for (Addresses on : snapshot.addresses().values()) {
      if (on.removed()
          .filter(gone -> networks.stream().anyMatch(network -> inTheWay.test(gone, network)))
          .isPresent()) {
        nodes.addAll(on.present().keys());
      }
    }
    return nodes;
  }

  /** Whether one asked by name for the subnet or the VXLAN of the other. */
  private static boolean clash(Network gone, Network network) {
    return NetworkPlan.subnets(gone)
            .anyMatch(one -> NetworkPlan.subnets(network).anyMatch(one::overlaps))
        || gone.vxlanIds().stream().anyMatch(network.vxlanIds()::contains);
  }

  /** Whether there is none that asks anything of a node. */
  public boolean isEmpty() {
    return named.isEmpty();
  }

  /** Whether tasks reach each other over one of them, from node to node. */
  public boolean spanNodes() {
    return reach.isPresent();
  }

  /**
   * Whether {@code node} would refuse one of the networks for what it still has. An engine has one
   * network of a name, and puts tasks on the old one; our own workers call theirs something else.
   */
  public boolean isHeldBack(Node node) {
    return (!heldBack.isEmpty() && heldBack.contains(node.id()))
        || (!heldByName.isEmpty()
            && heldByName.contains(node.id())
            && !node.carriesOverlaysAsTold());
  }

  /** The networks that targets name, in their order, each once; unknown ones are passed over. */
  static List<Network> named(Snapshot snapshot, List<NetworkAttachmentConfig> wanted) {
    List<Network> found = new ArrayList<>();
    for (NetworkAttachmentConfig config : wanted) {
      find(snapshot, config.getTarget())
          .filter(network -> !network.isIngress() && !found.contains(network))
          .ifPresent(found::add);
    }
    return found;
  }

  /** A network by its id, or by its name. */
  public static Optional<Network> find(Snapshot snapshot, String target) {
    return snapshot
        .networks()
        .find(target)
        .or(() -> snapshot.networks().stream().filter(n -> n.isNamedBy(target)).findAny());
  }

  /** The network for ports published on every node; there is at most one. */
  public static Optional<Network> ingress(Snapshot snapshot) {
    return snapshot.networks().stream().filter(Network::isIngress).findAny();
  }

  /**
   * Whether {@code node} has what it takes to make those networks that every node has for itself.
   */
  public boolean canBeMadeOn(Node node) {
    // Asked of every node in every pass, mostly for tasks on no network: a stream each would show.
    for (int i = 0; i < driversNeeded.size(); i++) {
      if (!node.hasNetworkPlugin(driversNeeded.get(i))) {
        return false;
      }
    }
    return true;
  }

  /** Whether somebody on {@code node} would reach whoever is on the network now. */
  public static boolean reach(Snapshot snapshot, Network network, Node node) {
    return NetworkReach.of(snapshot, List.of(network)).includes(node);
  }

  /** Where its tasks can go, if one of the networks spans nodes. */
  public Optional<NetworkReach> reach() {
    return reach;
  }

  /** The nodes that can run its tasks; empty if none of the networks is encrypted. */
  public Optional<EncryptionSupport> encryption() {
    return encryption;
  }

  /** Whether {@code node} can provide the encryption that the networks need, if any. */
  public boolean canBeEncryptedOn(Node node) {
    return encryption.isEmpty() || encryption.get().includes(node);
  }

  /** Whether a task on {@code node} reaches the others on its networks. */
  public boolean reaches(Node node) {
    return reach.isEmpty() || reach.get().includes(node);
  }

  /** Whether one of them has no address left, whatever the node. */
  public boolean isFull() {
    return named.stream()
        .anyMatch(network -> network.spansNodes() && !book.orElseThrow().has(network, 1));
  }

  /** Whether the first task to be placed decides where the next can go. */
  public boolean isOpen() {
    return reach.equals(Optional.of(NetworkReach.OPEN));
  }

  /**
   * The places of one more task on {@code node}; absent, and nothing drawn, when a network has too
   * few addresses left for the task and the node. The ingress network is only for nodes that share
   * ports through it: the others bind them.
   */
  public Optional<Places> attach(Node node) {
    if (book.isEmpty()) {
      return Optional.of(new Places(List.of(), Optional.empty()));
    }
    Node before = nodes.getOrDefault(node.id(), node);
    AddressBook addresses = book.get();
    List<Network> networks = new ArrayList<>(named);
    ingress.filter(_ -> node.carriesOverlays()).ifPresent(networks::addFirst);
    for (Network network : networks) {
      if (network.spansNodes()
          && !addresses.has(network, NodeAttachments.isOn(before, network) ? 1 : 2)) {
        return Optional.empty();
      }
    }
    Node after = before;
    List<Attachment> places = new ArrayList<>();
    for (Network network : networks) {
      after = NodeAttachments.join(after, network, addresses).orElseThrow();
      places.add(
          new Attachment(
              network.id(),
              network.spansNodes() ? List.of(addresses.draw(network).orElseThrow()) : List.of()));
    }
    nodes.put(node.id(), after);
    return Optional.of(
        new Places(List.copyOf(places), after == before ? Optional.empty() : Optional.of(after)));
  }
}
