package dev.swarm.core.control.network;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Networks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.allocator.AddressBook;
import dev.swarm.core.network.allocator.NodeAttachments;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.network.view.DataPathRule;
import dev.swarm.core.network.view.EncryptionSupport;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.AttachNetworkRequest;
import docker.swarmkit.v1.AttachNetworkResponse;
import docker.swarmkit.v1.DetachNetworkRequest;
import docker.swarmkit.v1.DetachNetworkResponse;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Attaches standalone containers to attachable networks. Each attachment is a task without a
 * service, assigned to the container's node.
 */
public final class AttachmentControl {
  private static final int ID_CHARS_MAX = 256;

  private AttachmentControl() {}

  /**
   * Creates the attachment task, with an address if the network is an overlay.
   *
   * @param node the caller, as identified by its certificate
   */
  public static Decision<AttachNetworkResponse> attach(NodeId node, AttachNetworkRequest request) {
    String target = request.getConfig().getTarget();
    Optional<Rejection> wrong =
        Checks.refuseIf(
                request.getContainerId().isBlank()
                    || request.getContainerId().length() > ID_CHARS_MAX,
                "the attach request has no container ID")
            .or(() ->
                Checks.refuseIf(target.isBlank(), "the attach request does not name a network"))
            .or(() -> Checks.size(request.getConfig(), 64 << 10, "attachment"));
    return Refuse.unless(
        wrong,
        () ->
            (draft, context) -> {
              Optional<Network> found = Networks.find(target, draft);
              if (found.isEmpty()) {
                return Verdict.reject(Refuse.notFound("network", target));
              }
              Network network = found.get();
              if (!network.object().getSpec().getAttachable()) {
                return Verdict.reject(
                    Refuse.denied("network %s not manually attachable".formatted(network.name())));
              }
              Optional<Node> asking = draft.nodes().find(node);
              if (asking.isEmpty()) {
                return Verdict.reject(Refuse.notFound("node", node.value()));
              }
              if (!network.spansNodes()) {
                return attachLocally(
                    asking.get(), request, network, new TaskId(context.ids().next()));
              }
              if (!TaskNetworks.reach(draft, network, asking.get())) {
                return Verdict.reject(Refuse.precondition(outOfReach(network, asking.get())));
              }
              if (network.isEncrypted() && !EncryptionSupport.includes(asking.get())) {
                return Verdict.reject(Refuse.precondition(cannotEncrypt(network)));
              }
              DataPathRule dataPath = DataPathRule.of(draft);
              if (!dataPath.admits(asking.get())) {
                return Verdict.reject(
                    Refuse.precondition(
                        "cannot attach to network %s: %s; see 'swarm health'"
                            .formatted(network.name(), dataPath.cause(asking.get()))));
              }
              return attach(
                  asking.get(), request, network, draft, new TaskId(context.ids().next()));
            });
  }

  /** Attaches a container to a node-local network, on which the engine allocates the address. */
  private static Verdict<AttachNetworkResponse> attachLocally(
      Node node, AttachNetworkRequest request, Network network, TaskId id) {
    boolean hasDaemon = node.description().getFeatureLevel() > 0 || node.carriesOverlaysAsTold();
    // An older daemon could take a service's container for the attached one, and disconnect it.
    if (hasDaemon && !node.runsSupportedDaemon()) {
      return Verdict.reject(
          Refuse.precondition(
              "cannot attach to node-local network %s: upgrade the Swarm daemon on this node"
                  .formatted(network.name())));
    }
    return accept(node.id(), request, new Attachment(network.id(), List.of()), id, List.of());
  }

  private static String addressUnavailable(
      String address, Network network, AddressBook addressBook) {
    return addressBook.covers(network, address)
        ? "address %s is already in use on network %s".formatted(address, network.name())
        : "address %s is not in any subnet of network %s".formatted(address, network.name());
  }

  private static String cannotEncrypt(Network network) {
    return "cannot attach to network %s: the network is encrypted, but this node cannot encrypt traffic; run 'swarm doctor' for the reason"
        .formatted(network.name());
  }

  private static String outOfReach(Network network, Node node) {
    if (!node.carriesOverlays()) {
      return "cannot attach to network %s: overlay networking is not available on this node"
          .formatted(network.name());
    }
    return ("cannot attach to network %s: Docker Engine nodes can share a network with 'swarm"
            + " daemon' nodes only if those have network gossip enabled; on each 'swarm daemon'"
            + " node, remove --no-gossip and free port 7946 (see 'swarm info')")
        .formatted(network.name());
  }

  private static Verdict<AttachNetworkResponse> attach(
      Node node, AttachNetworkRequest request, Network network, Snapshot draft, TaskId id) {
    NetworkAttachmentConfig config = request.getConfig();
    AddressBook addressBook = new AddressBook(draft);
    Optional<String> address =
        config.getAddressesCount() == 0
            ? addressBook.draw(network)
            : addressBook.draw(network, config.getAddresses(0));
    Optional<Node> reached = NodeAttachments.join(node, network, addressBook);
    if (address.isEmpty() || reached.isEmpty()) {
      return Verdict.reject(
          Refuse.precondition(
              config.getAddressesCount() == 0 || address.isPresent()
                  ? "network %s has no address left".formatted(network.name())
                  : addressUnavailable(config.getAddresses(0), network, addressBook)));
    }
    return accept(
        node.id(),
        request,
        new Attachment(network.id(), List.of(address.get())),
        id,
        reached.filter(now -> now != node).<Change>map(Change.PutNode::new).stream().toList());
  }

  private static Verdict<AttachNetworkResponse> accept(
      NodeId node,
      AttachNetworkRequest request,
      Attachment attachment,
      TaskId id,
      List<Change> before) {
    TaskSpec.Builder spec = TaskSpec.newBuilder();
    spec.getAttachmentBuilder().setContainerId(request.getContainerId());
    spec.addNetworks(request.getConfig().toBuilder().setTarget(attachment.network()));
    List<Change> changes = new ArrayList<>(before);
    changes.add(new Change.AttachTask(id, node, spec.build(), List.of(attachment)));
    return Verdict.accept(
        changes,
        snapshot -> AttachNetworkResponse.newBuilder().setAttachmentId(id.value()).build());
  }

  /**
   * Removes an attachment task.
   *
   * @param node the caller, which may remove only its own attachments
   */
  public static Decision<DetachNetworkResponse> detach(NodeId node, DetachNetworkRequest request) {
    TaskId id = new TaskId(request.getAttachmentId());
    return (draft, context) -> {
      Optional<Task> found = draft.tasks().find(id);
      if (found.isEmpty()) {
        return Verdict.reject(Refuse.notFound("attachment", id.value()));
      }
      Task task = found.get();
      if (!task.node().equals(node) || !task.template().spec().hasAttachment()) {
        return Verdict.reject(
            Refuse.denied("network attachment " + id + " does not belong to this node"));
      }
      return Verdict.accept(
          List.of(new Change.RemoveTask(id)),
          snapshot -> DetachNetworkResponse.getDefaultInstance());
    };
  }
}
