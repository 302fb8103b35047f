package dev.swarm.manager.operation.volume;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.v1.FileSystemRequest;
import dev.swarm.v1.FileSystemResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Ends a node's wait for the file system of a host path. Only the node has that record. Blocks. */
final class FileSystemRelease {
  private static final Duration TIME_LIMIT = Duration.ofSeconds(10);

  private final AgentRequests agents;
  private final Snapshot snapshot;
  private final String path;

  FileSystemRelease(AgentRequests agents, Snapshot snapshot, String path) {
    this.agents = agents;
    this.snapshot = snapshot;
    this.path = HostPathMount.normalize(path);
  }

  /**
   * Returns what has changed, or empty if no node lacks the file system.
   *
   * @param selected {@link NodeId#NONE} for the only node that lacks it
   */
  Optional<String> release(NodeId selected) throws RejectedException {
    List<NodeId> lacking = nodesWithoutFileSystem(selected);
    if (lacking.isEmpty()) {
      return Optional.empty();
    }
    NodeId node = lacking.getFirst();
    if (lacking.size() > 1) {
      throw refusal(
          "its file system is missing on %d nodes; choose one, as in '--keep %s'"
              .formatted(lacking.size(), NodeNames.argument(snapshot, node)));
    }
    try {
      var _ = ask(node, true).join();
    } catch (CompletionException e) {
      throw refusal(
          "node %s did not confirm: %s"
              .formatted(NodeNames.distinct(snapshot, node), TransferBroker.explain(e)));
    }
    return Optional.of(
        "tasks use host path %s on node %s as it is now, without its earlier file system"
            .formatted(path, NodeNames.distinct(snapshot, node)));
  }

  private List<NodeId> nodesWithoutFileSystem(NodeId selected) {
    Map<NodeId, CompletableFuture<Boolean>> answers = new TreeMap<>();
    for (Node node : snapshot.nodes().values()) {
      if (node.isReady()
          && node.runsDaemon()
          && (selected.isNone() || selected.equals(node.id()))) {
        answers.put(
            node.id(),
            ask(node.id(), false)
                .handle((answer, failure) -> failure == null && answer.getMissing()));
      }
    }
    return answers.entrySet().stream()
        .filter(answer -> answer.getValue().join())
        .map(Map.Entry::getKey)
        .toList();
  }

  private CompletableFuture<FileSystemResponse> ask(NodeId node, boolean release) {
    FileSystemRequest request =
        FileSystemRequest.newBuilder().setPath(path).setRelease(release).build();
    return agents.ask(node, VolumeProtocol.FILE_SYSTEM, request, TIME_LIMIT).toCompletableFuture();
  }

  private RejectedException refusal(String why) {
    return new RejectedException(
        Refuse.precondition("cannot resolve host path %s: %s".formatted(path, why)));
  }
}
