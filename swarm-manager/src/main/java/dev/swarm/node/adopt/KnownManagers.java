package dev.swarm.node.adopt;

import dev.swarm.host.DurableFiles;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.lifecycle.Membership;
import dev.swarm.worker.lifecycle.NodeLifecycle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The managers that this node last knew, for a revert that cannot read the cluster state because
 * the node is locked, has failed or has left the swarm.
 */
final class KnownManagers {
  private final NodeLifecycle lifecycle;
  private final Path file;

  KnownManagers(NodeLifecycle lifecycle) {
    this.lifecycle = lifecycle;
    file = lifecycle.directory().root().resolveSibling("adoption.managers");
  }

  /** This node's addresses and managers; empty if it is in no swarm. */
  Optional<NodeDirectory.State> state() throws IOException {
    Optional<NodeDirectory.State> running = lifecycle.membership().map(Membership::state);
    return running.isPresent() ? running : lifecycle.directory().state();
  }

  /** The addresses of the managers other than {@code self}. */
  List<String> others(String self) throws IOException {
    return state().stream()
        .flatMap(state -> state.managers().stream())
        .filter(manager -> !manager.nodeId().equals(self))
        .map(LocalNodeStatus.Peer::addr)
        .toList();
  }

  /** Saves {@link #others} outside the directory that a leave deletes. */
  void remember(String self) throws IOException {
    if (lifecycle.phase() != NodePhase.INACTIVE
        && lifecycle.directory().identity().mayBelongTo(self)) {
      DurableFiles.replace(file, String.join("\n", others(self)).getBytes(StandardCharsets.UTF_8));
    }
  }

  /** The other managers at the time when this node left the swarm. */
  List<String> remembered() throws IOException {
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  Path file() {
    return file;
  }

  void forget() throws IOException {
    Files.deleteIfExists(file);
  }
}
