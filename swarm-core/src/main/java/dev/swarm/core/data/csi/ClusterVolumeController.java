package dev.swarm.core.data.csi;

import dev.swarm.core.data.csi.ClusterVolumeController.VolumeKey;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.v1.ClusterVolumeState.Use;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The controller for the attachments and uses of cluster volumes; see {@link Attachments}. */
public final class ClusterVolumeController implements Controller<VolumeKey> {
  /** The work queue key for one cluster volume. */
  public record VolumeKey(String name) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "cluster volume " + name;
    }
  }

  @Override
  public Class<VolumeKey> keys() {
    return VolumeKey.class;
  }

  @Override
  public Stream<VolumeKey> all(Snapshot snapshot) {
    return ClusterVolumes.all(snapshot).map(volume -> new VolumeKey(volume.name()));
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super VolumeKey> wake) {
    if (now.table(StoredKinds.CLUSTER_VOLUMES).isEmpty()) {
      return;
    }
    if (delta.nodes().stream().anyMatch(Delta::concernsTasks)
        || VolumeRule.changesDefaultDelay(delta)
        || (!now.down().isEmpty() && !delta.services().isEmpty())) {
      all(now).forEach(wake);
      return;
    }
    Stream.concat(
            delta.of(StoredKinds.CLUSTER_VOLUMES).stream().map(Changed::latest),
            delta.tasks().stream().flatMap(task -> ClusterVolumes.candidates(now, task.latest())))
        .forEach(volume -> wake.accept(new VolumeKey(volume.name())));
  }

  @Override
  public Plan reconcile(Snapshot snapshot, VolumeKey key, Instant now) {
    return ClusterVolumes.named(snapshot, key.name())
        .map(volume -> Attachments.reconcile(snapshot, volume, now))
        .orElse(Plan.NOTHING);
  }

  /** Whether the change may let a pending task have its cluster volumes. */
  public static boolean mayPlace(Delta delta) {
    return !delta.of(StoredKinds.CLUSTER_VOLUMES).isEmpty()
        || delta.tasks().stream()
            .anyMatch(task ->
                ClusterVolume.isMountedBy(task.latest().template().spec())
                    && !(task.latest().isRunnable() && !task.latest().state().isTerminal()));
  }

  /** Returns the Down nodes from which only the operator can take a volume that a task needs. */
  public static List<Node> awaitingOperator(Snapshot state, ClusterVolume volume) {
    List<Use> uses = volume.state().getUsesList();
    return volume.state().getAttachmentsList().stream()
        .filter(attachment -> !attachment.getForced())
        .flatMap(attachment -> state.nodes().find(new NodeId(attachment.getNodeId())).stream())
        .filter(Node::isDown)
        .filter(node -> isNeededFrom(volume, node))
        .filter(node -> new LostNodeWait(state, volume, node).needsOperator(grantedOn(uses, node)))
        .toList();
  }

  /** Returns the connected nodes that cannot release a needed volume, as their engine is down. */
  public static List<Node> awaitingEngine(Snapshot state, ClusterVolume volume) {
    return volume.state().getAttachmentsList().stream()
        .filter(attachment -> !attachment.getReleased() && !attachment.getDetached())
        .flatMap(attachment -> state.nodes().find(new NodeId(attachment.getNodeId())).stream())
        .filter(node -> !node.isDown() && node.lacksItsEngine() && isNeededFrom(volume, node))
        .toList();
  }

  private static boolean isNeededFrom(ClusterVolume volume, Node node) {
    List<Use> uses = volume.state().getUsesList();
    return volume.state().getPendingDelete()
        || uses.stream()
            .filter(
                use -> !use.getWaiting().isEmpty() && !use.getNodeId().equals(node.id().value()))
            .anyMatch(waiter ->
                volume.isSingleNode()
                    || grantedOn(uses, node).stream()
                        .anyMatch(
                            holder -> volume.excludes(holder.getWrites(), waiter.getWrites())));
  }

  private static List<Use> grantedOn(List<Use> uses, Node node) {
    return uses.stream()
        .filter(use -> use.getGranted() && use.getNodeId().equals(node.id().value()))
        .toList();
  }
}
