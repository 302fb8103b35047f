package dev.swarm.core.network.allocator;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.network.allocator.AttachmentController.AttachmentsKey;
import dev.swarm.core.network.view.DataPathRule;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The controller that allocates and releases the IP address that a node itself has on each overlay
 * network.
 */
public final class AttachmentController implements Controller<AttachmentsKey> {
  /** A work queue item: the node whose overlay network addresses must be allocated or released. */
  public record AttachmentsKey(NodeId node) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "network attachments of node " + node;
    }
  }

  @Override
  public Class<AttachmentsKey> keys() {
    return AttachmentsKey.class;
  }

  @Override
  public Stream<AttachmentsKey> all(Snapshot snapshot) {
    return snapshot.nodes().keys().stream().sorted().map(AttachmentsKey::new);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super AttachmentsKey> wake) {
    for (Changed<Task> changed : delta.tasks()) {
      Task task = changed.latest();
      if (!task.networks().isEmpty()
          && changed.before().filter(Task::holdsAddresses).isPresent()
              != changed.after().filter(Task::holdsAddresses).isPresent()
          && attachmentsDiffer(now, task)) {
        wake.accept(new AttachmentsKey(task.node()));
      }
      if (changed.before().filter(NodeAttachments::keepsNetworks).isPresent()
          && changed.after().filter(NodeAttachments::keepsNetworks).isEmpty()) {
        wake.accept(new AttachmentsKey(task.node()));
      }
    }
    if (delta.networks().stream().anyMatch(AttachmentController::concernsAllNodes)
        || DataPathRule.isChangedBy(delta)) {
      now.nodes().stream()
          .sorted(Comparator.comparing(Node::id))
          .forEach(node -> onNode(node, wake));
    }
    for (Changed<Node> changed : delta.nodes()) {
      onNode(changed.latest(), wake);
    }
  }

  /**
   * Whether, on one of the task's networks, the task's node has tasks but no IP address of its own,
   * or an IP address but no tasks.
   */
  private static boolean attachmentsDiffer(Snapshot now, Task task) {
    Node node = now.nodes().get(task.node());
    if (node == null) {
      return false;
    }
    for (Attachment attachment : task.networks()) {
      boolean used = now.addressesOf(attachment.network()).present().contains(node.id());
      if (used != NodeAttachments.isOn(node, attachment.network())) {
        return true;
      }
    }
    return false;
  }

  private static boolean concernsAllNodes(Changed<Network> changed) {
    return changed.after().isEmpty() || changed.latest().isIngress();
  }

  private static void onNode(Node node, Consumer<? super AttachmentsKey> wake) {
    if (!node.networks().isEmpty() || node.carriesOverlays()) {
      wake.accept(new AttachmentsKey(node.id()));
    }
  }

  @Override
  public Plan reconcile(Snapshot snapshot, AttachmentsKey key, Instant now) {
    return NodeAttachments.reconcile(snapshot, key.node(), now);
  }
}
