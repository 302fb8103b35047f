package dev.swarm.manager.ca;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.control.cluster.ExternalAuthorities;
import dev.swarm.core.control.cluster.FeatureLevels;
import dev.swarm.core.control.cluster.RootRotations;
import dev.swarm.core.control.cluster.UnlockKeys;
import dev.swarm.core.control.node.InvitationControl;
import dev.swarm.core.control.node.NodeAdmission;
import dev.swarm.core.control.node.Readmission;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.network.view.DataPathRule;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.rpc.tls.CallerAddress;
import docker.swarmkit.v1.CAConfig;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.GetUnlockKeyResponse;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.IssueNodeCertificateRequest;
import docker.swarmkit.v1.IssueNodeCertificateResponse;
import docker.swarmkit.v1.JoinTokens;
import docker.swarmkit.v1.NodeCertificateStatusResponse;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RootCA;
import docker.swarmkit.v1.Version;
import java.net.URI;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Issues node certificates: to a joining node that presents a token, and to a member that renews.
 * Only the public key is taken from the CSR. Thread-safe.
 */
public final class CertificateIssuer {
  private final Requests requests;
  private final IdSource ids;
  private final Clock clock;
  private final SecureRandom random;
  private final Optional<Validity> validity;
  private final OutsideAuthority outside;
  private final Executor blocking;
  private volatile @Nullable CachedAuthority cachedAuthority;

  private record CachedAuthority(RootCA root, CertificateAuthority authority) {}

  /**
   * Creates an issuer without external CAs. {@code validity} overrides the cluster's certificate
   * lifetime, even below an hour.
   */
  public CertificateIssuer(
      Requests requests,
      IdSource ids,
      Clock clock,
      SecureRandom random,
      Optional<Validity> validity) {
    this(
        requests,
        ids,
        clock,
        random,
        validity,
        (addresses, request, subject) -> {
          throw new CredentialException("this manager does not support external CAs");
        },
        Runnable::run);
  }

  /**
   * Creates an issuer that, if the cluster uses external CAs, has {@code outside} sign certificates
   * on the {@code blocking} executor.
   */
  public CertificateIssuer(
      Requests requests,
      IdSource ids,
      Clock clock,
      SecureRandom random,
      Optional<Validity> validity,
      OutsideAuthority outside,
      Executor blocking) {
    this.requests = requests;
    this.ids = ids;
    this.clock = clock;
    this.random = random;
    this.validity = validity;
    this.outside = outside;
    this.blocking = blocking;
  }

  /** Returns the root CA certificate, in the exact bytes that the digest in a join token covers. */
  public ByteString rootCertificate() throws RejectedException {
    return cluster().object().getRootCa().getCaCert();
  }

  /** Returns the unlock key that protects the managers' data on disk; empty if autolock is off. */
  public GetUnlockKeyResponse unlockKey() throws RejectedException {
    Cluster cluster = cluster();
    return GetUnlockKeyResponse.newBuilder()
        .setUnlockKey(UnlockKeys.of(cluster.object()).orElse(ByteString.EMPTY))
        .setVersion(Version.newBuilder().setIndex(cluster.meta().version()))
        .build();
  }

  private Cluster cluster() throws RejectedException {
    return requests
        .snapshot()
        .cluster()
        .orElseThrow(() ->
            new RejectedException(
                new Rejection(
                    Rejection.Kind.UNAVAILABLE, "the cluster is not ready yet; try again")));
  }

  /**
   * Issues a certificate.
   *
   * @param caller the requesting node, or {@link NodeId#NONE} for a joining node
   * @param keepsLog whether the caller declares support for this project's Raft protocol
   */
  public CompletionStage<IssueNodeCertificateResponse> issue(
      NodeId caller, boolean keepsLog, IssueNodeCertificateRequest request) {
    try {
      Cluster cluster = cluster();
      CertificateRequest csr = CertificateRequest.parse(request.getCsr().toByteArray());
      if (!request.getNodeId().isEmpty()) {
        return readmit(cluster, csr, request);
      }
      return caller.isNone() || !request.getToken().isEmpty()
          ? join(cluster, csr, keepsLog, request)
          : renew(cluster, csr, caller);
    } catch (RejectedException e) {
      return CompletableFuture.failedFuture(e);
    } catch (CredentialException e) {
      return failed(Rejection.invalid(e.getMessage()));
    }
  }

  private static <R> CompletionStage<R> failed(Rejection rejection) {
    return CompletableFuture.failedFuture(new RejectedException(rejection));
  }

  private CompletionStage<IssueNodeCertificateResponse> join(
      Cluster cluster,
      CertificateRequest csr,
      boolean keepsLog,
      IssueNodeCertificateRequest request)
      throws CredentialException {
    String token = request.getToken();
    Snapshot now = requests.snapshot();
    Optional<Invitation> invitation = InvitationControl.find(now, token);
    Optional<Rejection> refused =
        invitation.flatMap(known -> InvitationControl.refusal(now, known, clock.now()));
    if (refused.isPresent()) {
      return failed(refused.get());
    }
    Optional<NodeRole> role =
        invitation.isPresent()
            ? invitation.map(known -> known.node().getDesiredRole())
            : roleOf(token, cluster.object().getRootCa().getJoinTokens());
    if (role.isEmpty()) {
      return failed(NodeAdmission.noToken());
    }
    if (role.get() == NodeRole.MANAGER && !keepsLog) {
      return failed(
          new Rejection(
              Rejection.Kind.FAILED_PRECONDITION,
              "a Docker Engine node cannot be a manager of this swarm, whose managers run the"
                  + " 'swarm' daemon: join with the worker token"));
    }
    Optional<Rejection> tooOld =
        role.get() == NodeRole.MANAGER
            ? FeatureLevels.refusalOfManager(requests.snapshot(), request.getFeatureLevel())
            : Optional.empty();
    if (tooOld.isPresent()) {
      return failed(tooOld.get());
    }
    if (request.getAvailability() == NodeSpec.Availability.UNRECOGNIZED) {
      return failed(Rejection.invalid("node availability must be active, pause or drain"));
    }
    // Docker Engine has no feature level, and sends no address.
    Optional<String> exposed =
        DataPathRule.of(now)
            .joinRefusal(
                request.getFeatureLevel() == 0
                    ? CallerAddress.current()
                    : request.getDataPathAddr());
    if (exposed.isPresent()) {
      return failed(Rejection.invalid(exposed.get()));
    }
    NodeId id = new NodeId(ids.next());
    return sign(cluster, csr, id, role.get())
        .thenCompose(certificate ->
            requests.submit(
                invitation
                    .map(known -> InvitationControl.join(known.id(), id, certificate))
                    .orElseGet(() ->
                        NodeAdmission.join(
                            id, role.get(), request.getAvailability(), certificate))))
        .thenApply(CertificateIssuer::response);
  }

  /**
   * Issues a certificate in the node's current role to a member that presents a readmission token,
   * usually because its certificate has expired.
   */
  private CompletionStage<IssueNodeCertificateResponse> readmit(
      Cluster cluster, CertificateRequest csr, IssueNodeCertificateRequest request)
      throws CredentialException {
    NodeId id = new NodeId(request.getNodeId());
    String token = request.getToken();
    Node known = requests.snapshot().nodes().get(id);
    if (known == null || !Readmission.takes(requests.snapshot(), id, token, clock.now())) {
      return failed(Readmission.refusal());
    }
    NodeRole role = known.role();
    return sign(cluster, csr, id, role)
        .thenCompose(certificate ->
            requests.submit(Readmission.admit(id, token, role, certificate, clock.now())))
        .thenApply(CertificateIssuer::response);
  }

  /**
   * Whether the request carries a join token of this cluster (even a used-up one), or a valid token
   * for an existing node to rejoin. Also true if no cluster exists yet.
   */
  boolean isKnownToken(IssueNodeCertificateRequest request) {
    Snapshot now = requests.snapshot();
    Optional<Cluster> cluster = now.cluster();
    String token = request.getToken();
    if (cluster.isPresent() && !request.getNodeId().isEmpty()) {
      return Readmission.takes(now, new NodeId(request.getNodeId()), token, clock.now());
    }
    try {
      return cluster.isEmpty()
          || InvitationControl.find(now, token).isPresent()
          || roleOf(token, cluster.get().object().getRootCa().getJoinTokens()).isPresent();
    } catch (CredentialException e) {
      return true; // the stored tokens are unparsable; issuing reports that error
    }
  }

  private static Optional<NodeRole> roleOf(String presented, JoinTokens tokens)
      throws CredentialException {
    if (JoinToken.parse(tokens.getWorker()).matches(presented)) {
      return Optional.of(NodeRole.WORKER);
    }
    return JoinToken.parse(tokens.getManager()).matches(presented)
        ? Optional.of(NodeRole.MANAGER)
        : Optional.empty();
  }

  private CompletionStage<IssueNodeCertificateResponse> renew(
      Cluster cluster, CertificateRequest csr, NodeId caller) throws CredentialException {
    Node known = requests.snapshot().nodes().get(caller);
    if (known == null) {
      return failed(NodeAdmission.notRegistered());
    }
    // Use the current role, not the desired one: a demoted manager keeps its role until it leaves
    // Raft.
    NodeRole role = known.role();
    return sign(cluster, csr, caller, role)
        .thenCompose(certificate -> requests.submit(NodeAdmission.renew(caller, role, certificate)))
        .thenApply(CertificateIssuer::response);
  }

  private static IssueNodeCertificateResponse response(NodeId id) {
    return IssueNodeCertificateResponse.newBuilder()
        .setNodeId(id.value())
        .setNodeMembership(NodeSpec.Membership.ACCEPTED)
        .build();
  }

  private CompletionStage<Certificate> sign(
      Cluster cluster, CertificateRequest csr, NodeId id, NodeRole role)
      throws CredentialException {
    PeerIdentity subject = new PeerIdentity(cluster.id(), role, id.value());
    CAConfig config = cluster.object().getSpec().getCaConfig();
    RootCA root = cluster.object().getRootCa();
    List<URI> external = ExternalAuthorities.of(config, root);
    if (external.isEmpty()) {
      byte[] chain =
          authority(cluster)
              .issue(
                  csr,
                  subject,
                  validity.orElseGet(() -> validityOf(config)),
                  cluster.object().getGeneration(),
                  clock.now(),
                  random);
      return CompletableFuture.completedFuture(issued(csr, subject, chain));
    }
    return CompletableFuture.supplyAsync(
        () -> issued(csr, subject, signOutside(external, root, csr, subject)), blocking);
  }

  private byte[] signOutside(
      List<URI> addresses, RootCA root, CertificateRequest csr, PeerIdentity subject) {
    try {
      RootCertificate signing = RootCertificate.parse(RootRotations.signing(root).toByteArray());
      byte[] chain =
          csr.requireAnswer(outside.sign(addresses, csr, subject), subject, signing, clock.now());
      // Empty unless there is a rotation.
      ByteString cross = root.getRootRotation().getCrossSignedCaCert();
      return ByteString.copyFrom(chain).concat(cross).toByteArray();
    } catch (CredentialException e) {
      throw new CompletionException(
          new RejectedException(new Rejection(Rejection.Kind.UNAVAILABLE, e.getMessage())));
    }
  }

  private static Certificate issued(CertificateRequest csr, PeerIdentity subject, byte[] chain) {
    return Certificate.newBuilder()
        .setRole(subject.role())
        .setCsr(ByteString.copyFrom(csr.pem()))
        .setStatus(IssuanceStatus.newBuilder().setState(IssuanceStatus.State.ISSUED))
        .setCertificate(ByteString.copyFrom(chain))
        .setCn(subject.nodeId())
        .build();
  }

  static Validity validityOf(CAConfig config) {
    return config.hasNodeCertExpiry()
        ? Validity.of(Durations.toJava(config.getNodeCertExpiry()))
        : Validity.DEFAULT;
  }

  /**
   * Returns the cached signing CA. During a root rotation, this is the new root CA with its
   * cross-signed certificate.
   */
  private CertificateAuthority authority(Cluster cluster) throws CredentialException {
    RootCA root = cluster.object().getRootCa();
    CachedAuthority known = cachedAuthority;
    if (known == null || !known.root().equals(root)) {
      known = new CachedAuthority(root, RootRotations.authority(root));
      cachedAuthority = known;
    }
    return known.authority();
  }

  /**
   * Returns a node's certificate and issuance status. A new node never sees a pending status,
   * because its certificate is signed before the node is stored.
   */
  public NodeCertificateStatusResponse status(NodeId id) throws RejectedException {
    Node node = requests.snapshot().nodes().get(id);
    if (node == null) {
      throw new RejectedException(Rejection.notFound("node " + id + " not found"));
    }
    return NodeCertificateStatusResponse.newBuilder()
        .setStatus(node.certificate().getStatus())
        .setCertificate(node.certificate())
        .build();
  }
}
