package dev.swarm.worker.network;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.core.network.kernel.NodeFacts;
import java.util.List;

/** Removes the network namespaces that were created for a given node ID. */
public final class NodeNamespaces {
  private final KernelPrograms programs;

  public NodeNamespaces(KernelPrograms programs) {
    this.programs = programs;
  }

  /** Deletes all namespaces of {@code node}, which frees their VXLAN ids. Blocks. */
  public void remove(NodeId node) throws KernelException {
    KernelReader reader = new KernelReader(programs);
    for (String name : reader.names(NodeFacts.namespacePrefixOf(node))) {
      // The kernel destroys a namespace asynchronously, and only after its last user is gone.
      for (String link : List.of(KernelNames.TUNNEL, KernelNames.INNER_UPLINK)) {
        var _ = programs.run(List.of("ip", "-n", name, "link", "delete", link), "");
      }
      ProcessResult processResult = programs.run(List.of("ip", "netns", "delete", name), "");
      if (!processResult.succeeded() && reader.names(name).contains(name)) {
        throw new KernelException(
            "cannot delete network namespace " + name + ": " + processResult.message());
      }
    }
  }
}
