package dev.swarm.worker.runtime.host;

import dev.swarm.core.model.NodeId;
import dev.swarm.worker.driver.docker.ApiException;
import dev.swarm.worker.driver.docker.NodeLeftovers;
import dev.swarm.worker.driver.secret.SecretFiles;
import dev.swarm.worker.identity.NodeDirectory;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Removes what a stopped node has left on this host, so that Docker's swarm mode can run here under
 * the same node ID. Needs no certificate and no task records. Calls block and can be repeated.
 */
public final class NodeCleanup {
  private final String nodeId;
  private final DockerOptions docker;
  private final Optional<? extends FormerIdentities.Overlays> overlays;

  NodeCleanup(
      String nodeId, DockerOptions docker, Optional<? extends FormerIdentities.Overlays> overlays) {
    this.nodeId = nodeId;
    this.docker = docker;
    this.overlays = overlays;
  }

  /**
   * Removes the node's task containers, secret files and networks from Docker Engine. The engine
   * must not be in a swarm, because its own tasks would carry the same node ID.
   *
   * @param executor needs a thread per container
   */
  public void removeContainers(NodeDirectory directory, Executor executor) throws IOException {
    if (docker.socket().isEmpty()) {
      return;
    }
    URI socket = URI.create("unix://" + docker.socket().get());
    try (NodeLeftovers engine = new NodeLeftovers(socket, executor)) {
      engine.remove(nodeId, SecretFiles.of(directory.secrets())::remove);
      engine.releaseHolds();
    } catch (ApiException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Removes the node's namespaces and its entry in {@link HostNodeIdRegistry}. With that entry, a
   * later node on this host would remove the containers of Docker's tasks as leftovers.
   */
  public void releaseHost() throws IOException {
    if (overlays.isPresent()) {
      overlays.get().removeNamespaces(new NodeId(nodeId));
    }
    if (docker.pluginDirectory().isEmpty()) {
      return;
    }
    HostNodeIdRegistry registry = new HostNodeIdRegistry(docker.pluginDirectory().get());
    Optional<HostNodeIdRegistry.Entry> registered =
        registry.nodeIds().contains(nodeId) ? registry.lock(nodeId) : Optional.empty();
    if (registered.isPresent()) {
      try (HostNodeIdRegistry.Entry entry = registered.get()) {
        entry.delete();
      }
    }
  }
}
