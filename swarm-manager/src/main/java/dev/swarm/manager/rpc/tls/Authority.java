package dev.swarm.manager.rpc.tls;

import dev.swarm.core.base.io.SessionError;
import dev.swarm.core.control.node.CertificateStanding;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PeerCertificate;
import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.NodeRole;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.net.ssl.SSLSession;

/**
 * Authorizes gRPC calls by method name, caller certificate and the caller's node in the cluster
 * state. This is not the certificate authority. The receiving manager's state may be stale, so it
 * {@linkplain #admit rejects} only calls that are certainly unauthorized. The serving manager (the
 * leader) then {@linkplain #decide decides} from its current state. Thread-safe if the lookup
 * function is.
 */
public final class Authority {
  /** The leader's error for a call forwarded by a demoted or removed manager. */
  public static final String NONE_ANY_MORE =
      "the manager that passed this call on has been demoted or removed";

  private final String clusterId;
  private final Function<PeerCertificate, CertificateStanding> standing;
  private final Map<String, Access> levels;
  private final BooleanSupplier leads;
  private final Optional<UserAuthenticator> users;
  private final BiConsumer<String, String> refusedManagers;

  /**
   * Creates an authorizer.
   *
   * @param standing looks up a certificate in this manager's cluster state; runs per call on gRPC's
   *     threads, so must not block
   * @param levels the access levels, by full service name, and by full method name for exceptions;
   *     all other calls are denied
   */
  public Authority(
      String clusterId,
      Function<PeerCertificate, CertificateStanding> standing,
      Map<String, Access> levels) {
    this(clusterId, standing, levels, () -> false);
  }

  /** {@code leads} returns whether this manager is the leader, and must not block. */
  public Authority(
      String clusterId,
      Function<PeerCertificate, CertificateStanding> standing,
      Map<String, Access> levels,
      BooleanSupplier leads) {
    this(clusterId, standing, levels, leads, Optional.empty(), (method, nodeId) -> {});
  }

  private Authority(
      String clusterId,
      Function<PeerCertificate, CertificateStanding> standing,
      Map<String, Access> levels,
      BooleanSupplier leads,
      Optional<UserAuthenticator> users,
      BiConsumer<String, String> refusedManagers) {
    this.refusedManagers = refusedManagers;
    this.users = users;
    this.leads = leads;
    this.clusterId = clusterId;
    this.standing = standing;
    this.levels = Map.copyOf(levels);
  }

  /** Returns a copy that also accepts users. */
  public Authority withUsers(UserAuthenticator authenticator) {
    return new Authority(
        clusterId, standing, levels, leads, Optional.of(authenticator), refusedManagers);
  }

  /**
   * Returns a copy that reports each denied call with a manager certificate of this swarm. The
   * listener gets the method's full name and the node ID, and must not block.
   */
  public Authority reportingRefusedManagers(BiConsumer<String, String> listener) {
    return new Authority(clusterId, standing, levels, leads, users, listener);
  }

  Optional<UserAuthenticator> users() {
    return users;
  }

  public sealed interface Verdict {
    record Granted(Caller caller) implements Verdict {}

    /** The call is rejected with the error message {@code sentence}. */
    record Denied(String sentence) implements Verdict {}

    /**
     * The forwarding node is no longer a manager. The original caller should retry through another
     * manager.
     */
    record AskAnother(String sentence) implements Verdict {}
  }

  private enum StateFreshness {
    /** The state may be stale, so only permanent facts such as removal count. */
    FOR_CERTAIN,
    /** The state is at least as recent as the start of the call. */
    WHOLLY
  }

  /**
   * Authorizes a call on the manager that first receives it, whose cluster state may be stale. A
   * node missing from that state is trusted on its certificate.
   *
   * @param method the full name, {@code package.Service/Method}
   */
  Verdict admit(String method, CallerCredentials presented) {
    Verdict verdict = authorize(method, presented, StateFreshness.FOR_CERTAIN);
    if (verdict instanceof Verdict.Denied && presented instanceof CallerCredentials.Direct direct) {
      direct
          .peer()
          .filter(this::isManagerCertificate)
          .ifPresent(peer -> refusedManagers.accept(method, peer.holder().nodeId()));
    }
    return verdict;
  }

  /** Makes the final authorization decision, on the manager that serves the call. */
  Verdict decide(String method, CallerCredentials presented) {
    return authorize(method, presented, StateFreshness.WHOLLY);
  }

  /** Returns the node at the other end of a connection, if the leader may run its call. */
  public Optional<NodeId> authorizedNode(SSLSession connection, String method) {
    try {
      return decide(method, CallerInterceptor.direct(connection))
              instanceof Verdict.Granted(Caller.Node node)
          ? Optional.of(node.nodeId())
          : Optional.empty();
    } catch (CredentialException e) {
      return Optional.empty();
    }
  }

  private Verdict authorize(
      String method, CallerCredentials presented, StateFreshness stateFreshness) {
    return switch (presented) {
      case CallerCredentials.Direct(Optional<PeerCertificate> peer) ->
          authorize(method, peer, stateFreshness);
      case CallerCredentials.Forwarded(
              Optional<PeerCertificate> forwarder,
              Optional<PeerCertificate> origin) ->
          refusal(forwarder, stateFreshness)
              .orElseGet(() -> authorize(method, origin, stateFreshness));
      case CallerCredentials.User(Optional<PeerCertificate> forwarder, var claim) ->
          forwarder
              .flatMap(certificate -> refusal(forwarder, stateFreshness))
              .orElseGet(() -> authorizeUser(method, forwarder));
    };
  }

  /**
   * Keeps users away from the methods by which nodes work. The leader then looks the user up
   * ({@link OpenCalls}), and checks the role that the method declares.
   */
  private Verdict authorizeUser(String method, Optional<PeerCertificate> forwarder) {
    if (users.isEmpty()
        || access(method)
            .filter(level -> level == Access.MANAGER || level == Access.ANYONE)
            .isEmpty()) {
      return new Verdict.Denied("users cannot call the gRPC method " + method);
    }
    return new Verdict.Granted(
        new Caller.User(
            forwarder
                .map(manager -> new NodeId(manager.holder().nodeId()))
                .orElse(users.get().self())));
  }

  private Optional<Verdict> refusal(
      Optional<PeerCertificate> forwarder, StateFreshness stateFreshness) {
    if (forwarder.isPresent() && isManager(forwarder.get(), stateFreshness)) {
      return Optional.empty();
    }
    boolean once = forwarder.filter(this::isManagerCertificate).isPresent();
    return Optional.of(
        once
            ? new Verdict.AskAnother(NONE_ANY_MORE)
            : new Verdict.Denied("only managers can forward calls on behalf of other nodes"));
  }

  private Verdict authorize(
      String method, Optional<PeerCertificate> peer, StateFreshness stateFreshness) {
    Optional<Access> access = access(method);
    if (access.isEmpty()) {
      return new Verdict.Denied(WireMarker.UNKNOWN_GRPC_METHOD.text() + " " + method);
    }
    if (access.get() == Access.ANYONE) {
      // A non-member's certificate counts as none, since a machine may move between clusters.
      return peer.filter(one -> isMember(one, stateFreshness))
          .<Verdict>map(one -> new Verdict.Granted(caller(one, stateFreshness)))
          .orElseGet(() -> new Verdict.Granted(Caller.Anonymous.INSTANCE));
    }
    if (peer.isPresent() && asksForReadmission(method, peer.get())) {
      return new Verdict.Granted(new Caller.Node(peer.get(), NodeRole.WORKER));
    }
    return peer.map(one -> authorize(access.get(), one, stateFreshness))
        .orElseGet(() -> new Verdict.Denied("this call requires a node certificate of this swarm"));
  }

  /** The dispatcher records such a node's request for a session, and opens none. */
  private boolean asksForReadmission(String method, PeerCertificate peer) {
    return method.equals(DispatcherGrpc.getSessionMethod().getFullMethodName())
        && peer.holder().clusterId().equals(clusterId)
        && standing.apply(peer) == CertificateStanding.NOT_READMITTED;
  }

  private Verdict authorize(Access access, PeerCertificate peer, StateFreshness stateFreshness) {
    // A leader needs no catching up, so it refuses former managers that renewed each other's
    // certificates. If it was deposed, it soon steps down and then accepts its successor.
    StateFreshness ofLog =
        leads.getAsBoolean() ? StateFreshness.WHOLLY : StateFreshness.FOR_CERTAIN;
    StateFreshness here = access == Access.LOG_MEMBER ? ofLog : stateFreshness;
    if (!isMember(peer, here)) {
      return new Verdict.Denied(whyNoMember(peer));
    }
    return access != Access.NODE && !isManager(peer, here)
        ? new Verdict.Denied(
            "this call is for managers; node " + peer.holder().nodeId() + " is a worker")
        : new Verdict.Granted(caller(peer, here));
  }

  private Caller caller(PeerCertificate peer, StateFreshness stateFreshness) {
    return new Caller.Node(
        peer, isManager(peer, stateFreshness) ? NodeRole.MANAGER : NodeRole.WORKER);
  }

  private boolean isMember(PeerCertificate peer, StateFreshness stateFreshness) {
    return peer.holder().clusterId().equals(clusterId)
        && switch (standing.apply(peer)) {
          case MANAGER, WORKER, DEMOTED, AHEAD -> true;
          case UNKNOWN, NOT_READMITTED -> stateFreshness == StateFreshness.FOR_CERTAIN;
          case REMOVED, LOST_IN_RESTORE -> false;
        };
  }

  /**
   * Requires the manager role in both the certificate and the cluster state, so a demotion applies
   * before certificate renewal. If the state may be stale, the certificate suffices unless the node
   * is known to be demoted or removed.
   */
  private boolean isManager(PeerCertificate peer, StateFreshness stateFreshness) {
    return isManagerCertificate(peer)
        && switch (standing.apply(peer)) {
          case MANAGER -> true;
          case UNKNOWN, AHEAD -> stateFreshness == StateFreshness.FOR_CERTAIN;
          case WORKER, DEMOTED, REMOVED, LOST_IN_RESTORE, NOT_READMITTED -> false;
        };
  }

  private boolean isManagerCertificate(PeerCertificate peer) {
    return peer.holder().clusterId().equals(clusterId) && peer.holder().role() == NodeRole.MANAGER;
  }

  private String whyNoMember(PeerCertificate peer) {
    if (!peer.holder().clusterId().equals(clusterId)) {
      return "the node certificate belongs to another swarm";
    }
    String nodeId = peer.holder().nodeId();
    CertificateStanding found = standing.apply(peer);
    if (found == CertificateStanding.NOT_READMITTED) {
      return SessionError.readmissionOf(nodeId);
    }
    return found == CertificateStanding.REMOVED
        ? SessionError.removalOf(nodeId)
        : "node " + nodeId + " is not, or no longer, part of this swarm";
  }

  private Optional<Access> access(String method) {
    Access exact = levels.get(method);
    if (exact != null) {
      return Optional.of(exact);
    }
    int slash = method.lastIndexOf('/');
    return slash < 0
        ? Optional.empty()
        : Optional.ofNullable(levels.get(method.substring(0, slash)));
  }
}
