package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.store.Snapshot;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Passes nodes that can also run the service's sidecars. */
final class SidecarNodeFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return !needs.neighbors().sidecars().isEmpty();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return obstacles(node, needs).findAny().isEmpty();
  }

  private static Stream<String> obstacles(Node node, Needs needs) {
    Snapshot snapshot = needs.neighbors().snapshot();
    return needs.neighbors().sidecars().stream()
        .filter(sidecar -> sidecar.mode().slots() > 0)
        .flatMap(sidecar ->
            SidecarNeeds.obstacle(snapshot, sidecar, node)
                .map(why -> sidecar.name() + " " + why)
                .stream());
  }

  @Override
  public String sentence() {
    return "a sidecar cannot run on %d node%s";
  }

  @Override
  public String explain(int nodes, Supplier<Stream<Node>> which, Needs needs) {
    return Filter.OfNode.super.explain(nodes, which, needs)
        + Filter.details(which.get().flatMap(node -> obstacles(node, needs)));
  }
}
