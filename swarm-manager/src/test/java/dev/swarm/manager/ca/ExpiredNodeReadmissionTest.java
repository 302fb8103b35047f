package dev.swarm.manager.ca;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.Readmission;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.rpc.tls.Caller;
import docker.swarmkit.v1.IssueNodeCertificateRequest;
import docker.swarmkit.v1.IssueNodeCertificateResponse;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveNodeRequest;
import io.grpc.Context;
import io.grpc.Status;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ExpiredNodeReadmissionTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration YEAR = Duration.ofDays(365);

  private final AtomicInteger drawn = new AtomicInteger();
  private final SynchronousRequests requests =
      new SynchronousRequests(Instant.parse("2026-01-01T00:00:00Z"));
  private Duration entriesAhead = Duration.ZERO;
  private final Clock clock =
      new Clock() {
        @Override
        public Instant now() {
          return requests.now.minus(entriesAhead);
        }

        @Override
        public long nanoTime() {
          return requests.now.toEpochMilli() * 1_000_000;
        }
      };
  private final NodeCaService service =
      new NodeCaService(
          new CertificateIssuer(requests, this::id, clock, RANDOM, Optional.empty()),
          new TokenGuesses(clock));
  private final ClusterBootstrap bootstrap =
      ClusterBootstrap.create(
          ClusterBootstrap.defaultSpec(),
          NodeSpec.Availability.ACTIVE,
          this::id,
          RANDOM,
          requests.now);

  ExpiredNodeReadmissionTest() {
    requests.commit(
        List.of(new Change.PutCluster(bootstrap.cluster()), new Change.PutNode(bootstrap.node())));
  }

  private String id() {
    return "id" + drawn.incrementAndGet();
  }

  private RecordingObserver<IssueNodeCertificateResponse> ask(String token, String node) {
    byte[] csr = CertificateRequest.create(PrivateKeys.generate(RANDOM), RANDOM).pem();
    RecordingObserver<IssueNodeCertificateResponse> recordingObserver = new RecordingObserver<>();
    IssueNodeCertificateRequest request =
        IssueNodeCertificateRequest.newBuilder()
            .setCsr(ByteString.copyFrom(csr))
            .setToken(token)
            .setNodeId(node)
            .build();
    Context.current()
        .withValue(Caller.KEY, Caller.Anonymous.INSTANCE)
        .run(() -> service.issueNodeCertificate(request, recordingObserver));
    return recordingObserver;
  }

  private NodeId away() {
    String worker = bootstrap.cluster().object().getRootCa().getJoinTokens().getWorker();
    NodeId id = new NodeId(ask(worker, "").value().getNodeId());
    requests.commit(
        List.of(
            new Change.PutNode(
                node(id)
                    .withDescription(NodeDescription.newBuilder().setFeatureLevel(4).build()))));
    requests.now = requests.now.plus(YEAR);
    return id;
  }

  private Node node(NodeId id) {
    return requests.snapshot().nodes().find(id).orElseThrow();
  }

  private String token(NodeId id) {
    return switch (Readmission.token(requests.snapshot(), id, clock.now())) {
      case Verdict.Accepted<JoinToken> accepted ->
          accepted.reply().apply(requests.snapshot()).format();
      case Verdict.Rejected<JoinToken> rejected -> throw new AssertionError(rejected.rejection());
    };
  }

  private void refused(String token, NodeId node) {
    var before = requests.snapshot();
    String why = ask(token, node.value()).refusal(Status.Code.INVALID_ARGUMENT);
    assertTrue(why.contains("node readmit"), why);
    assertEquals(before, requests.snapshot());
  }

  @Test
  void readmittedNodeKeepsIdAndRoleAndTokenWorksOnce() {
    NodeId id = away();
    requests.commit(List.of(new Change.PutNode(node(id).withRole(NodeRole.MANAGER))));
    final ByteString before = node(id).certificate().getCertificate();
    String token = token(id);
    assertEquals(id.value(), ask(token, id.value()).value().getNodeId());
    assertNotEquals(before, node(id).certificate().getCertificate());
    assertEquals(NodeRole.MANAGER, node(id).certificate().getRole());
    refused(token, id);
  }

  @Test
  void secondOfTwoConcurrentReadmissionsIsRejected() {
    NodeId id = away();
    String token = token(id);
    var other = node(id).certificate().toBuilder().setCertificate(ByteString.copyFromUtf8("new"));
    requests.meanwhile = List.of(new Change.PutNode(node(id).withCertificate(other.build())));
    ask(token, id.value()).refusal(Status.Code.INVALID_ARGUMENT);
    assertEquals("new", node(id).certificate().getCertificate().toStringUtf8());
  }

  @Test
  void readmissionTokenIsRejectedForAnotherNodeOrANewJoin() {
    NodeId id = away();
    NodeId other = away();
    String token = token(id);
    refused(token, other);
    refused(token, new NodeId("nobody"));
    ask(token, "").refusal(Status.Code.INVALID_ARGUMENT);
    refused(bootstrap.cluster().object().getRootCa().getJoinTokens().getManager(), id);
  }

  @Test
  void readmissionTokenExpiresAfterTwoValidityPeriods() {
    NodeId id = away();
    String token = token(id);
    requests.now = requests.now.plus(Readmission.PERIOD);
    assertTrue(Readmission.takes(requests.snapshot(), id, token, requests.now));
    requests.now = requests.now.plus(Readmission.PERIOD);
    refused(token, id);
  }

  @Test
  void removedNodeCannotBeReadmitted() {
    NodeId id = away();
    String token = token(id);
    var removal = RemoveNodeRequest.newBuilder().setNodeId(id.value()).setForce(true).build();
    requests.submit(NodeControl.remove(removal)).toCompletableFuture().join();
    refused(token, id);
  }

  @Test
  void noTokenIsIssuedForUnknownNodeOrReadyNodeWithValidCertificate() {
    NodeId id = away();
    Node.Status here = new Node.Status(Node.State.READY, "", "", requests.now);
    requests.commit(List.of(new Change.PutNode(node(id).withStatus(here))));
    assertEquals(id.value(), ask(token(id), id.value()).value().getNodeId());
    assertEquals(Rejection.Kind.FAILED_PRECONDITION, refusal(id).kind());
    assertEquals(Rejection.Kind.NOT_FOUND, refusal(new NodeId("nobody")).kind());
  }

  @Test
  void readmissionWorksAfterAWrongClockDatedTheRaftEntriesAhead() {
    NodeId id = away();
    entriesAhead = Duration.ofDays(100);
    assertEquals(id.value(), ask(token(id), id.value()).value().getNodeId());
  }

  private Rejection refusal(NodeId id) {
    return switch (Readmission.token(requests.snapshot(), id, requests.now)) {
      case Verdict.Accepted<JoinToken> accepted -> throw new AssertionError("a token was made");
      case Verdict.Rejected<JoinToken> rejected -> rejected.rejection();
    };
  }
}
