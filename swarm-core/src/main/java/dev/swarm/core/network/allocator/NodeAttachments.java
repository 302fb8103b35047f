package dev.swarm.core.network.allocator;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.ProxyDrain;
import dev.swarm.core.network.view.DataPathRule;
import dev.swarm.core.network.view.EncryptionSupport;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Allocates a node's own address on the ingress network and on each overlay network that its tasks
 * use. Nodes without overlay support get none.
 */
public final class NodeAttachments {
  /**
   * The delay before a node retries allocation on a full network. Thousands of nodes may be
   * waiting.
   */
  static final Duration RETRY_AFTER = Duration.ofMinutes(1);

  private NodeAttachments() {}

  /**
   * Returns the node with an address on {@code network}, which it needs before it runs a task
   * there. Returns the same node if it has one or needs none, and empty if the network is full.
   */
  public static Optional<Node> join(Node node, Network network, AddressBook addressBook) {
    if (!network.spansNodes() || isOn(node, network.id())) {
      return Optional.of(node);
    }
    return addressBook
        .draw(network)
        .map(address -> {
          List<Attachment> attachments = new ArrayList<>(node.networks());
          attachments.add(new Attachment(network.id(), List.of(address)));
          return node.withNetworks(attachments);
        });
  }

  static boolean isOn(Node node, String network) {
    for (Attachment attachment : node.networks()) {
      if (attachment.network().equals(network)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Plans the allocation and release of a node's own overlay addresses to match its tasks'
   * networks. Retries after a minute if a network is full. Idempotent.
   */
  public static Plan reconcile(Snapshot snapshot, NodeId id, Instant now) {
    Node node = snapshot.nodes().get(id);
    if (node == null
        || (node.networks().isEmpty() && !node.carriesOverlays())
        || node.lacksItsEngine()) { // the engine outage may hide its overlay support
      return Plan.NOTHING;
    }
    Set<String> wanted = node.carriesOverlays() ? wanted(snapshot, node) : Set.of();
    Set<String> kept = node.carriesOverlays() ? kept(snapshot, node) : Set.of();
    List<Attachment> next = new ArrayList<>();
    Set<String> open = new TreeSet<>(wanted);
    for (Attachment held : node.networks()) {
      if (open.remove(held.network()) || kept.contains(held.network())) {
        next.add(held);
      }
    }
    AddressBook addressBook = new AddressBook(snapshot);
    for (String network : open) {
      snapshot
          .networks()
          .find(network)
          .flatMap(addressBook::draw)
          .ifPresent(address -> next.add(new Attachment(network, List.of(address))));
    }
    Plan.Builder plan = Plan.builder();
    if (!next.equals(node.networks())) {
      plan.add(
          new Command.Make(
              new Change.PutNode(node.withNetworks(next)), Cause.Plain.NETWORKS_CHANGED));
    }
    if (next.stream().map(Attachment::network).filter(wanted::contains).count() < wanted.size()) {
      plan.wakeAt(now.plus(RETRY_AFTER));
    }
    return plan.build();
  }

  /**
   * Whether the task is a proxy that has ended and is not replaced yet, or a replacement that has
   * no addresses yet. Its node stays on its networks, or it would delete and rebuild hundreds of
   * them.
   */
  static boolean keepsNetworks(Task task) {
    return task.isRunnable()
        && !task.holdsAddresses()
        && ProxyDrain.appliesTo(task.template().service(), task.template().spec());
  }

  private static Set<String> kept(Snapshot snapshot, Node node) {
    return snapshot.tasksOn(node.id()).tasks().keys().stream()
        .flatMap(id -> snapshot.tasks().find(id).stream())
        .filter(NodeAttachments::keepsNetworks)
        .flatMap(task -> task.template().spec().getNetworksList().stream())
        .map(NetworkAttachmentConfig::getTarget)
        .filter(snapshot.networks()::contains)
        .collect(Collectors.toSet());
  }

  private static Set<String> wanted(Snapshot snapshot, Node node) {
    Set<String> wanted = new TreeSet<>();
    TaskNetworks.ingress(snapshot)
        .filter(ingress -> !ingress.isEncrypted() || EncryptionSupport.includes(node))
        .filter(ingress -> DataPathRule.of(snapshot).mayAttach(node))
        .map(Network::id)
        .ifPresent(wanted::add);
    snapshot
        .tasksOn(node.id())
        .tasks()
        .keys()
        .forEach(taskId -> {
          Optional<Task> task = snapshot.tasks().find(taskId).filter(Task::holdsAddresses);
          task.ifPresent(found ->
              found.networks().stream()
                  .filter(attachment -> !attachment.addresses().isEmpty())
                  .map(Attachment::network)
                  .filter(snapshot.networks()::contains)
                  .forEach(wanted::add));
        });
    return wanted;
  }
}
