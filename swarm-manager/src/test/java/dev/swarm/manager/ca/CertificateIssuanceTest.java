package dev.swarm.manager.ca;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.cluster.UnlockKeys;
import dev.swarm.core.control.node.InvitationControl;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.store.Change;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.manager.rpc.tls.CallerAddress;
import dev.swarm.v1.CreateInvitationRequest;
import dev.swarm.v1.CreateInvitationResponse;
import docker.swarmkit.v1.GetRootCACertificateRequest;
import docker.swarmkit.v1.GetRootCACertificateResponse;
import docker.swarmkit.v1.GetUnlockKeyRequest;
import docker.swarmkit.v1.GetUnlockKeyResponse;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.IssueNodeCertificateRequest;
import docker.swarmkit.v1.IssueNodeCertificateResponse;
import docker.swarmkit.v1.JoinTokens;
import docker.swarmkit.v1.NodeCAGrpc;
import docker.swarmkit.v1.NodeCertificateStatusRequest;
import docker.swarmkit.v1.NodeCertificateStatusResponse;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveNodeRequest;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.StringReader;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateIssuanceTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final AtomicInteger DRAWN = new AtomicInteger();
  private static final ClusterBootstrap OURS = found();
  private static final ClusterBootstrap THEIRS = found();

  private final SynchronousRequests requests = new SynchronousRequests(NOW);
  private final CertificateIssuer issuer =
      new CertificateIssuer(
          requests, CertificateIssuanceTest::id, new FixedClock(), RANDOM, Optional.empty());
  private final CaService ca = new CaService(issuer);
  private final NodeCaService nodeCa =
      new NodeCaService(issuer, new TokenGuesses(new FixedClock()));
  private final KeyPair keys = PrivateKeys.generate(RANDOM);
  private final byte[] csr = CertificateRequest.create(keys, RANDOM).pem();

  CertificateIssuanceTest() {
    requests.commit(
        List.of(new Change.PutCluster(OURS.cluster()), new Change.PutNode(OURS.node())));
  }

  private record FixedClock() implements Clock {
    @Override
    public Instant now() {
      return NOW;
    }

    @Override
    public long nanoTime() {
      return 0;
    }
  }

  private static String id() {
    return "id" + DRAWN.incrementAndGet();
  }

  private static ClusterBootstrap found() {
    return ClusterBootstrap.create(
        ClusterBootstrap.defaultSpec(),
        NodeSpec.Availability.ACTIVE,
        CertificateIssuanceTest::id,
        RANDOM,
        NOW);
  }

  private static JoinTokens tokens(ClusterBootstrap bootstrap) {
    return bootstrap.cluster().object().getRootCa().getJoinTokens();
  }

  private static IssueNodeCertificateRequest.Builder asking(byte[] csr, String token) {
    return IssueNodeCertificateRequest.newBuilder()
        .setFeatureLevel(FeatureLevel.known())
        .setCsr(ByteString.copyFrom(csr))
        .setToken(token);
  }

  private RecordingObserver<IssueNodeCertificateResponse> ask(
      Caller caller, IssueNodeCertificateRequest request) {
    RecordingObserver<IssueNodeCertificateResponse> recordingObserver = new RecordingObserver<>();
    Context.current()
        .withValue(Caller.KEY, caller)
        .run(() -> nodeCa.issueNodeCertificate(request, recordingObserver));
    return recordingObserver;
  }

  private RecordingObserver<IssueNodeCertificateResponse> join(
      IssueNodeCertificateRequest.Builder request) {
    return ask(Caller.Anonymous.INSTANCE, request.build());
  }

  private NodeId joined() {
    return new NodeId(join(asking(csr, tokens(OURS).getWorker())).value().getNodeId());
  }

  private RecordingObserver<IssueNodeCertificateResponse> renew(NodeId node, byte[] request) {
    PeerIdentity peer = new PeerIdentity(OURS.cluster().id(), NodeRole.WORKER, node.value());
    return ask(
        new Caller.Node(new PeerCertificate(peer, "1"), NodeRole.WORKER),
        asking(request, "").build());
  }

  private RecordingObserver<NodeCertificateStatusResponse> status(NodeId node) {
    RecordingObserver<NodeCertificateStatusResponse> recordingObserver = new RecordingObserver<>();
    nodeCa.nodeCertificateStatus(
        NodeCertificateStatusRequest.newBuilder().setNodeId(node.value()).build(),
        recordingObserver);
    return recordingObserver;
  }

  private PeerIdentity identity(NodeId node, KeyPair holder) throws CredentialException {
    byte[] chain = status(node).value().getCertificate().getCertificate().toByteArray();
    RootCertificate root =
        RootCertificate.parse(OURS.cluster().object().getRootCa().getCaCert().toByteArray());
    NodeIdentity identity = NodeIdentity.of(root, chain, holder.getPrivate());
    identity.requireValidAt(NOW);
    return identity.self();
  }

  private Node node(NodeId id) {
    return requests.snapshot().nodes().find(id).orElseThrow();
  }

  @Test
  void workerTokenYieldsWorkerEvenIfManagerRoleIsRequested() throws CredentialException {
    var request =
        asking(csr, tokens(OURS).getWorker())
            .setRole(NodeRole.MANAGER)
            .setAvailability(NodeSpec.Availability.DRAIN);
    IssueNodeCertificateResponse response = join(request).value();
    assertEquals(NodeSpec.Membership.ACCEPTED, response.getNodeMembership());
    NodeId id = new NodeId(response.getNodeId());
    assertEquals(
        new PeerIdentity(OURS.cluster().id(), NodeRole.WORKER, id.value()), identity(id, keys));
    assertEquals(NodeRole.WORKER, node(id).role());
    assertEquals(NodeRole.WORKER, node(id).spec().getDesiredRole());
    assertEquals(NodeSpec.Availability.DRAIN, node(id).spec().getAvailability());
  }

  /** An agent polls forever unless the response contains its exact CSR. */
  @Test
  void statusResponseContainsExactCsrBytes() {
    byte[] spaced = (new String(csr, US_ASCII) + "\n\n").getBytes(US_ASCII);
    NodeId id = new NodeId(join(asking(spaced, tokens(OURS).getWorker())).value().getNodeId());
    NodeCertificateStatusResponse status = status(id).value();
    assertTrue(status.hasStatus(), "an engine looks into it unchecked");
    assertEquals(IssuanceStatus.State.ISSUED, status.getStatus().getState());
    assertEquals(ByteString.copyFrom(spaced), status.getCertificate().getCsr());
    status(new NodeId("nobody")).refusal(Status.Code.NOT_FOUND);
  }

  @Test
  void subjectInCsrIsIgnored() throws OperatorCreationException, IOException, CredentialException {
    var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
    var boast = new X500Name("O=" + OURS.cluster().id() + ",OU=swarm-manager,CN=boss");
    byte[] der =
        new JcaPKCS10CertificationRequestBuilder(boast, keys.getPublic())
            .build(signer)
            .getEncoded();
    String pem =
        "-----BEGIN CERTIFICATE REQUEST-----\n"
            + Base64.getMimeEncoder().encodeToString(der)
            + "\n-----END CERTIFICATE REQUEST-----\n";
    var request = asking(pem.getBytes(US_ASCII), tokens(OURS).getWorker());
    NodeId id = new NodeId(join(request).value().getNodeId());
    assertEquals(
        new PeerIdentity(OURS.cluster().id(), NodeRole.WORKER, id.value()), identity(id, keys));
  }

  static List<String> wrongTokens() {
    String right = tokens(OURS).getWorker();
    char last = right.charAt(right.length() - 1);
    String body = right.substring(0, right.length() - 1);
    String ofTheirs = tokens(THEIRS).getWorker();
    int secret = right.lastIndexOf('-');
    return List.of(
        "",
        "SWMTKN-1",
        body,
        body + (last == '0' ? '1' : '0'),
        right + " ",
        right.toUpperCase(Locale.ROOT),
        ofTheirs,
        tokens(THEIRS).getManager(),
        right.substring(0, secret) + ofTheirs.substring(secret),
        ofTheirs.substring(0, secret) + right.substring(secret));
  }

  @ParameterizedTest
  @MethodSource("wrongTokens")
  void joinWithWrongTokenIsRejected(String token) {
    var before = requests.snapshot();
    assertEquals(
        "A valid join token is necessary to join this cluster",
        join(asking(csr, token)).refusal(Status.Code.INVALID_ARGUMENT));
    assertSame(before, requests.snapshot());
  }

  @Test
  void oldTokenIsRejectedAfterRotation() {
    var changed = OURS.cluster().object().toBuilder();
    changed.getRootCaBuilder().setJoinTokens(tokens(THEIRS));
    requests.commit(List.of(new Change.PutCluster(OURS.cluster().withObject(changed.build()))));
    join(asking(csr, tokens(OURS).getWorker())).refusal(Status.Code.INVALID_ARGUMENT);
    join(asking(csr, tokens(THEIRS).getWorker())).value();
  }

  private CreateInvitationResponse invite(NodeSpec.Builder node, int uses, int seconds)
      throws Exception {
    var request = CreateInvitationRequest.newBuilder().setUsesMax(uses).setNode(node);
    request.getExpiresAfterBuilder().setSeconds(seconds);
    var secrets = new ClusterKeys(new FixedClock(), RANDOM);
    return requests
        .submit(InvitationControl.create(request.build(), secrets))
        .toCompletableFuture()
        .get();
  }

  @Test
  void singleUseTokenSetsAvailabilityAndLabelsAndWorksOnce() throws Exception {
    var spec = NodeSpec.newBuilder().setAvailability(NodeSpec.Availability.PAUSE);
    spec.getAnnotationsBuilder().putLabels("zone", "a");
    String token = invite(spec, 1, 3600).getToken();
    var request = asking(csr, token).setAvailability(NodeSpec.Availability.ACTIVE);
    NodeId id = new NodeId(join(request).value().getNodeId());
    assertEquals(
        new PeerIdentity(OURS.cluster().id(), NodeRole.WORKER, id.value()), identity(id, keys));
    assertEquals(NodeSpec.Availability.PAUSE, node(id).spec().getAvailability());
    assertEquals(Map.of("zone", "a"), node(id).spec().getAnnotations().getLabelsMap());

    String usedUp = join(asking(csr, token)).refusal(Status.Code.INVALID_ARGUMENT);
    assertTrue(
        usedUp.startsWith("this join token is used up: one node has joined with it"), usedUp);
  }

  @Test
  void singleUseManagerTokenRejectsDockerEngineNodeAndStaysValid() throws Exception {
    var spec = NodeSpec.newBuilder().setDesiredRole(NodeRole.MANAGER);
    String token = invite(spec, 1, 0).getToken();
    join(asking(csr, token)).refusal(Status.Code.FAILED_PRECONDITION);
    var response =
        issuer.issue(NodeId.NONE, true, asking(csr, token).build()).toCompletableFuture().get();
    assertEquals(NodeRole.MANAGER, node(new NodeId(response.getNodeId())).role());
  }

  @Test
  void dockerEngineNodeWithManagerTokenIsRejected() {
    var before = requests.snapshot();
    String why =
        join(asking(csr, tokens(OURS).getManager())).refusal(Status.Code.FAILED_PRECONDITION);
    assertTrue(why.contains("worker token"), why);
    assertSame(before, requests.snapshot());
  }

  @Test
  void nonDockerNodeWithManagerTokenBecomesManager() throws Exception {
    var request = asking(csr, tokens(OURS).getManager()).setRole(NodeRole.WORKER).build();
    var response = issuer.issue(NodeId.NONE, true, request).toCompletableFuture().get();
    NodeId id = new NodeId(response.getNodeId());
    assertEquals(
        new PeerIdentity(OURS.cluster().id(), NodeRole.MANAGER, id.value()), identity(id, keys));
    assertEquals(NodeRole.MANAGER, node(id).role());
    assertEquals(NodeRole.MANAGER, node(id).spec().getDesiredRole());
  }

  @Test
  void nodeThatCannotReadTheClustersDataFormatCanJoinOnlyAsWorker() {
    var raised = OURS.cluster().object().toBuilder().setFeatureLevel(9).build();
    requests.commit(List.of(new Change.PutCluster(OURS.cluster().withObject(raised))));
    var request = asking(csr, tokens(OURS).getManager()).setFeatureLevel(8);
    var refused =
        assertThrows(
            CompletionException.class,
            () -> issuer.issue(NodeId.NONE, true, request.build()).toCompletableFuture().join());
    assertTrue(refused.toString().contains("feature level 9"), refused.toString());
    issuer
        .issue(NodeId.NONE, true, request.setFeatureLevel(9).build())
        .toCompletableFuture()
        .join();
    join(asking(csr, tokens(OURS).getWorker()).setFeatureLevel(8)).value();
  }

  @Test
  void privateSwarmRefusesAPublicDataPathBeforeItCreatesANode() {
    var swarm = OURS.cluster().object().toBuilder();
    swarm.setSpec(DataPathEncryption.PRIVATE_ONLY.applyTo(swarm.getSpec()));
    requests.commit(List.of(new Change.PutCluster(OURS.cluster().withObject(swarm.build()))));
    var before = requests.snapshot();
    var request = asking(csr, tokens(OURS).getWorker());
    CallerAddress.at(Context.current(), "203.0.113.2")
        .run(() -> {
          String why =
              join(request.clone().setDataPathAddr("2001:db8::2"))
                  .refusal(Status.Code.INVALID_ARGUMENT);
          assertTrue(why.contains("private --data-path-addr"), why);
          assertTrue(why.contains("swarm update --data-path-encryption on"), why);
          String dockerEngine =
              join(request.clone().clearFeatureLevel()).refusal(Status.Code.INVALID_ARGUMENT);
          assertTrue(dockerEngine.contains("203.0.113.2"), dockerEngine);
          assertSame(before, requests.snapshot());

          join(request.clone().setDataPathAddr("10.0.0.2")).value();
          join(request).value(); // a node without overlay networks
        });
  }

  @Test
  void nonDockerNodeWithWorkerTokenBecomesWorker() throws Exception {
    var request = asking(csr, tokens(OURS).getWorker()).build();
    var response = issuer.issue(NodeId.NONE, true, request).toCompletableFuture().get();
    NodeId id = new NodeId(response.getNodeId());
    assertEquals(NodeRole.WORKER, node(id).role());
    assertEquals(NodeRole.WORKER, identity(id, keys).role());
  }

  /** Joins over a gRPC channel, with the given values in the Raft protocol version header. */
  private Status.Code joinsAsManager(String... program) throws Exception {
    String name = InProcessServerBuilder.generateName();
    Server server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(ServerInterceptors.intercept(nodeCa, NodeCaService.program()))
            .build()
            .start();
    ManagedChannel channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    Metadata headers = new Metadata();
    for (String value : program) {
      headers.put(Metadata.Key.of("swarm-manager-log", Metadata.ASCII_STRING_MARSHALLER), value);
    }
    try {
      var response =
          NodeCAGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .issueNodeCertificate(asking(csr, tokens(OURS).getManager()).build());
      assertEquals(NodeRole.MANAGER, node(new NodeId(response.getNodeId())).role());
      return Status.Code.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  @Test
  void managerJoinRequiresMatchingRaftVersionHeader() throws Exception {
    assertEquals(Status.Code.OK, joinsAsManager("1"));
    assertEquals(Status.Code.FAILED_PRECONDITION, joinsAsManager());
    assertEquals(Status.Code.FAILED_PRECONDITION, joinsAsManager(""));
    assertEquals(Status.Code.FAILED_PRECONDITION, joinsAsManager("2"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x", "-----BEGIN CERTIFICATE REQUEST-----\nAAAA\n"})
  void malformedCsrIsRejected(String request) {
    var before = requests.snapshot();
    byte[] bytes = request.getBytes(US_ASCII);
    join(asking(bytes, tokens(OURS).getWorker())).refusal(Status.Code.INVALID_ARGUMENT);
    assertSame(before, requests.snapshot());
  }

  @Test
  void csrWithAnyByteAlteredIsRejected() throws IOException {
    byte[] der;
    try (PEMParser pem = new PEMParser(new StringReader(new String(csr, US_ASCII)))) {
      der = pem.readPemObject().getContent();
    }
    var before = requests.snapshot();
    for (int i = 0; i < der.length; i++) {
      byte[] tampered = der.clone();
      tampered[i] ^= 1;
      byte[] pem = encoded(tampered).getBytes(US_ASCII);
      join(asking(pem, tokens(OURS).getWorker())).refusal(Status.Code.INVALID_ARGUMENT);
    }
    assertSame(before, requests.snapshot());
  }

  private static String encoded(byte[] der) {
    return "-----BEGIN CERTIFICATE REQUEST-----\n"
        + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
        + "\n-----END CERTIFICATE REQUEST-----\n";
  }

  @Test
  void renewalKeepsNodeIdAndUsesNewKey() throws CredentialException {
    NodeId id = joined();
    KeyPair fresh = PrivateKeys.generate(RANDOM);
    byte[] request = CertificateRequest.create(fresh, RANDOM).pem();
    assertEquals(id.value(), renew(id, request).value().getNodeId());
    assertEquals(id.value(), identity(id, fresh).nodeId());
    assertThrows(CredentialException.class, () -> identity(id, keys));
  }

  @Test
  void renewalTakesRoleFromStoredNodeNotOldCertificate() throws CredentialException {
    NodeId id = joined();
    requests.commit(List.of(new Change.PutNode(node(id).withRole(NodeRole.MANAGER))));
    renew(id, csr).value();
    assertEquals(NodeRole.MANAGER, identity(id, keys).role());
    assertEquals(NodeRole.MANAGER, node(id).role());
  }

  /** Renewal ignores the desired role, so a manager being demoted keeps its privileges for now. */
  @Test
  void renewalIgnoresDesiredRole() throws CredentialException {
    NodeId id = joined();
    setDesiredRole(id, NodeRole.MANAGER);
    renew(id, csr).value();
    assertEquals(NodeRole.WORKER, identity(id, keys).role());
    assertEquals(NodeRole.WORKER, node(id).role());
    assertEquals(NodeRole.MANAGER, node(id).spec().getDesiredRole());

    requests.commit(List.of(new Change.PutNode(node(id).withRole(NodeRole.MANAGER))));
    setDesiredRole(id, NodeRole.WORKER);
    renew(id, csr).value();
    assertEquals(NodeRole.MANAGER, identity(id, keys).role());
    assertEquals(NodeRole.MANAGER, node(id).role());
    assertEquals(NodeRole.WORKER, node(id).spec().getDesiredRole());
  }

  private void setDesiredRole(NodeId id, NodeRole role) {
    NodeSpec spec = node(id).spec().toBuilder().setDesiredRole(role).build();
    requests.commit(List.of(new Change.PutNode(node(id).withSpec(spec))));
  }

  @Test
  void removedNodeCannotRenew() {
    NodeId id = joined();
    removeNow(id);
    assertTrue(
        requests
            .snapshot()
            .cluster()
            .orElseThrow()
            .object()
            .containsBlacklistedCertificates(id.value()));
    assertEquals("node not registered", renew(id, csr).refusal(Status.Code.NOT_FOUND));
    // The removed node now counts as unauthenticated, so it needs a token.
    join(asking(csr, "")).refusal(Status.Code.INVALID_ARGUMENT);
    status(id).refusal(Status.Code.NOT_FOUND);
  }

  @Test
  void nodeRemovedDuringRenewalStaysRemoved() {
    NodeId id = joined();
    requests.meanwhile = List.of(new Change.RemoveNode(id));
    renew(id, csr).refusal(Status.Code.NOT_FOUND);
    assertFalse(requests.snapshot().nodes().contains(id));
  }

  private void removeNow(NodeId id) {
    var request = RemoveNodeRequest.newBuilder().setNodeId(id.value()).setForce(true).build();
    requests.submit(NodeControl.remove(request)).toCompletableFuture().join();
  }

  @Test
  void eachJoinGetsUniqueNodeId() {
    assertNotEquals(joined(), joined());
  }

  @Test
  void servedRootCertificateMatchesDigestInTokens() throws CredentialException {
    RecordingObserver<GetRootCACertificateResponse> recordingObserver = new RecordingObserver<>();
    ca.getRootCACertificate(GetRootCACertificateRequest.getDefaultInstance(), recordingObserver);
    ByteString served = recordingObserver.value().getCertificate();
    assertEquals(OURS.cluster().object().getRootCa().getCaCert(), served);
    String digest = RootCertificate.parse(served.toByteArray()).digest();
    assertEquals(digest, JoinToken.parse(tokens(OURS).getWorker()).rootDigest());
    assertEquals(digest, JoinToken.parse(tokens(OURS).getManager()).rootDigest());
  }

  @Test
  void wrongTokensAreRateLimitedButValidTokenStillJoins() {
    for (int i = 0; i < TokenGuesses.GUESSES_MAX; i++) {
      join(asking(csr, tokens(THEIRS).getWorker())).refusal(Status.Code.INVALID_ARGUMENT);
    }
    String late =
        join(asking(csr, tokens(THEIRS).getWorker())).refusal(Status.Code.RESOURCE_EXHAUSTED);
    assertTrue(late.contains("try again in 60 s"), late);
    // The CSR is not even parsed.
    join(asking(new byte[0], "")).refusal(Status.Code.RESOURCE_EXHAUSTED);
    join(asking(csr, tokens(OURS).getWorker())).value();
  }

  @Test
  void caIsUnavailableBeforeClusterExists() {
    var empty = new SynchronousRequests(NOW);
    var early =
        new CertificateIssuer(
            empty, CertificateIssuanceTest::id, new FixedClock(), RANDOM, Optional.empty());
    RecordingObserver<GetRootCACertificateResponse> root = new RecordingObserver<>();
    new CaService(early)
        .getRootCACertificate(GetRootCACertificateRequest.getDefaultInstance(), root);
    root.refusal(Status.Code.UNAVAILABLE);
    RecordingObserver<IssueNodeCertificateResponse> issued = new RecordingObserver<>();
    new NodeCaService(early, new TokenGuesses(new FixedClock()))
        .issueNodeCertificate(asking(csr, tokens(OURS).getWorker()).build(), issued);
    issued.refusal(Status.Code.UNAVAILABLE);
  }

  private GetUnlockKeyResponse unlockKey() {
    RecordingObserver<GetUnlockKeyResponse> recordingObserver = new RecordingObserver<>();
    ca.getUnlockKey(GetUnlockKeyRequest.getDefaultInstance(), recordingObserver);
    return recordingObserver.value();
  }

  @Test
  void unlockKeyIsReturnedOnlyIfAutolockIsOn() {
    assertEquals(ByteString.EMPTY, unlockKey().getUnlockKey());

    ByteString key = ClusterBootstrap.newUnlockKey(RANDOM);
    assertEquals(32, key.size());
    var spec = OURS.cluster().object().toBuilder();
    spec.getSpecBuilder().getEncryptionConfigBuilder().setAutoLockManagers(true);
    requests.commit(
        List.of(
            new Change.PutCluster(
                OURS.cluster().withObject(UnlockKeys.settle(spec.build(), false, () -> key)))));
    assertEquals(key, unlockKey().getUnlockKey());
    assertEquals(
        requests.snapshot().cluster().orElseThrow().meta().version(),
        unlockKey().getVersion().getIndex());
  }
}
