package dev.swarm.core.network.route;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.ProxyObject;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.Task;
import java.util.Comparator;
import java.util.List;

/**
 * Selects the networks that a daemon attaches to the proxy's running container itself, in one
 * batch. The engine would attach and detach them one at a time.
 */
public final class DirectNetworks {
  /** The label of the proxy's service that allows this. */
  public static final String LABEL = "swarm.proxy.direct-networks";

  private DirectNetworks() {}

  /**
   * Returns the task with only the attachments that the engine makes. A proxy keeps the network of
   * its default route, which also leads to its DNS server.
   */
  public static Task forEngine(Task task) {
    List<NetworkAttachment> direct = of(task);
    if (direct.isEmpty()) {
      return task;
    }
    return task.toBuilder().clearNetworks().addNetworks(byGateway(task).getFirst()).build();
  }

  /** Returns the attachments that the daemon makes. Only a proxy has any. */
  public static List<NetworkAttachment> of(Task task) {
    Annotations service = task.getServiceAnnotations();
    boolean allowed =
        service.getName().equals(ProxyObject.SERVICE)
            && service.containsLabels(LABEL)
            && task.getNetworksList().stream().allMatch(DirectNetworks::isOverlay);
    return allowed ? byGateway(task).stream().skip(1).toList() : List.of();
  }

  private static boolean isOverlay(NetworkAttachment attachment) {
    return attachment.getNetwork().getDriverState().getName().equals(Node.OVERLAY);
  }

  private static List<NetworkAttachment> byGateway(Task task) {
    return task.getNetworksList().stream()
        .sorted(
            Comparator.comparing(
                    (NetworkAttachment one) -> !one.getNetwork().getSpec().getIngress())
                .thenComparing(one -> one.getNetwork().getSpec().getInternal()))
        .toList();
  }
}
