package dev.swarm.core.progress;

import dev.swarm.v1.Progress;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.NodeTLSInfo;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides whether a rotation of the root CA is done, or which nodes it waits for.
 *
 * @param wanted the cluster's trust root, and the issuer of new certificates
 * @param rotating whether the cluster still has both root CAs
 */
public record RootRotationProgress(NodeTLSInfo wanted, boolean rotating, List<Node> nodes) {
  public List<Node> withOldCertificate() {
    return nodesMatching(tls ->
        !tls.getCertIssuerPublicKey().equals(wanted.getCertIssuerPublicKey())
            || !tls.getCertIssuerSubject().equals(wanted.getCertIssuerSubject()));
  }

  /** The trust root changes only after all nodes have a new certificate. */
  public List<Node> withOldRoot() {
    return rotating || !withOldCertificate().isEmpty()
        ? nodes
        : nodesMatching(tls -> !tls.getTrustRoot().equals(wanted.getTrustRoot()));
  }

  public Progress progress() {
    if (!withOldCertificate().isEmpty()) {
      return waiting(withOldCertificate(), "has no new certificate");
    }
    if (rotating) {
      List<Node> down =
          nodes.stream()
              .filter(node -> node.getStatus().getState() == NodeStatus.State.DOWN)
              .toList();
      return down.isEmpty()
          ? Progresses.waiting("the leader has not replaced the root CA yet")
          : waiting(down, "has the old root CA");
    }
    return withOldRoot().isEmpty()
        ? Progresses.done()
        : waiting(withOldRoot(), "has the old root CA");
  }

  private List<Node> nodesMatching(Predicate<NodeTLSInfo> test) {
    return nodes.stream().filter(node -> test.test(node.getDescription().getTlsInfo())).toList();
  }

  private static Progress waiting(List<Node> late, String lack) {
    return Progresses.waitingForAll(
        late.stream()
            .map(node ->
                "node %s %s"
                    .formatted(
                        node.getDescription().getHostname(),
                        node.getStatus().getState() == NodeStatus.State.DOWN
                            ? "is down: start or remove it"
                            : lack))
            .toList());
  }
}
