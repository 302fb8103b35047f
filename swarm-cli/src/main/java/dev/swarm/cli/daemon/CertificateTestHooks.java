package dev.swarm.cli.daemon;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.Node;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.Manager;
import dev.swarm.node.SwarmNode;
import docker.swarmkit.v1.IssuanceStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Environment variables with which end-to-end tests speed up certificate expiry and renewal. */
final class CertificateTestHooks {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateTestHooks.class);

  /** The variable that sets certificate lifetime and backdating, such as {@code PT4M,PT10S}. */
  private static final String VALIDITY = "SWARM_TEST_CERTIFICATE_VALIDITY";

  /** The variable that sets the certificate renewal interval, such as {@code PT20S}. */
  private static final String ROTATION = "SWARM_TEST_CERTIFICATE_ROTATION";

  private CertificateTestHooks() {}

  static Optional<Validity> certificateValidity() {
    return Optional.ofNullable(System.getenv(VALIDITY))
        .map(text -> text.split(",", 2))
        .map(parts -> new Validity(Duration.parse(parts[0]), Duration.parse(parts[1])));
  }

  /**
   * Asks all nodes to renew their certificates at the interval in {@code
   * SWARM_TEST_CERTIFICATE_ROTATION}, if it is set. Acts only on a manager.
   */
  static void rotateCertificates(SwarmNode node, EventLoop loop) {
    String period = System.getenv(ROTATION);
    if (period != null) {
      rotateEvery(Duration.parse(period), node, loop);
    }
  }

  private static void rotateEvery(Duration period, SwarmNode node, EventLoop loop) {
    loop.schedule(
        period,
        () -> {
          node.manager().map(Manager::requests).ifPresent(CertificateTestHooks::requestRenewals);
          rotateEvery(period, node, loop);
        });
  }

  private static void requestRenewals(Requests requests) {
    requests
        .submit((draft, context) -> Verdict.accept(rotation(draft.nodes().values()), s -> s))
        .whenComplete(
            (done, failure) -> LOG.info("requested certificate renewal on all nodes", failure));
  }

  private static List<Change> rotation(Iterable<Node> nodes) {
    List<Change> changes = new ArrayList<>();
    for (Node node : nodes) {
      if (node.certificate().getStatus().getState() == IssuanceStatus.State.ISSUED) {
        changes.add(new Change.PutNode(node.askedToRenew()));
      }
    }
    return changes;
  }
}
