package dev.swarm.core.report.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.control.node.NodeAdmission;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RootCA;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Problems with the dates of certificates and of the Raft log. */
class DateHealthTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final NodeId ID = new NodeId("n1");
  private static final Duration YEAR = Duration.ofDays(365);

  private final ControlApiFixture swarm = new ControlApiFixture();
  private final Instant start = swarm.now;
  private final CertificateAuthority authority = CertificateAuthority.create(start, RANDOM);

  DateHealthTest() {
    swarm.cluster();
    var cluster = swarm.snapshot.cluster().orElseThrow();
    var root = RootCA.newBuilder().setCaCert(ByteString.copyFrom(authority.root().pem()));
    swarm.apply(
        new Change.PutCluster(
            cluster.withObject(cluster.object().toBuilder().setRootCa(root).build())));
  }

  private Certificate issued(NodeRole role, Instant at) throws CredentialException {
    byte[] chain =
        authority.issue(
            CertificateRequest.create(PrivateKeys.generate(RANDOM), RANDOM),
            new PeerIdentity("cluster", role, ID.value()),
            Validity.DEFAULT,
            at,
            RANDOM);
    return Certificate.newBuilder()
        .setRole(role)
        .setCertificate(ByteString.copyFrom(chain))
        .build();
  }

  private void join(NodeRole role, Instant at) throws CredentialException {
    swarm.accept(NodeAdmission.join(ID, role, NodeSpec.Availability.ACTIVE, issued(role, at)));
  }

  private NodeHealth node() {
    return NodeHealth.of(swarm.snapshot, Map.of()).getFirst();
  }

  private String problems(Instant at) {
    var facts =
        HealthFacts.of(
            at,
            swarm.snapshot,
            List.of(),
            NodeHealth.of(swarm.snapshot, Map.of()),
            List.of(),
            true);
    // The first problem is the lack of managers.
    return HealthRules.judge(facts).problems().stream().skip(1).collect(Collectors.joining("\n"));
  }

  private void assertProblem(Instant at, String pattern) {
    assertTrue(problems(at).matches(".*" + pattern + ".*"), problems(at));
  }

  @Test
  void certificateFromTheFutureNeedsReadmission() throws CredentialException {
    join(NodeRole.WORKER, start.plus(YEAR));

    assertProblem(start, "is not valid before .*'swarm node readmit --expired'");
    assertEquals("", problems(start.plus(YEAR)));
  }

  @Test
  void replacedCertificateFromTheFutureDoesNotCount() throws CredentialException {
    join(NodeRole.WORKER, start.plus(YEAR));
    swarm.accept(NodeAdmission.renew(ID, NodeRole.WORKER, issued(NodeRole.WORKER, start)));

    assertEquals(Optional.of(start.plus(Validity.DEFAULT.lifetime())), node().certificateUntil());
    assertEquals("", problems(start));
  }

  @Test
  void expiredManagerIsReadmittedOnlyByName() throws CredentialException {
    join(NodeRole.MANAGER, start);

    assertProblem(start.plus(YEAR), "has expired.*'swarm node readmit n1'");
  }

  @Test
  void rootCaIsReportedMonthsBeforeItExpires() {
    Instant end = start.plus(YEAR.multipliedBy(20));

    assertEquals("", problems(end.minus(Duration.ofDays(91))));
    assertProblem(
        end.minus(Duration.ofDays(80)), "root CA expires in 79 days.*'swarm ca --rotate'");
    assertProblem(end, "root CA has expired");
  }

  @Test
  void raftLogFarAheadOfTheClockIsReported() {
    assertEquals("", problems(start.minus(Duration.ofMinutes(59))));
    assertProblem(start.minus(YEAR), "365 days ahead of this manager's clock");
  }
}
