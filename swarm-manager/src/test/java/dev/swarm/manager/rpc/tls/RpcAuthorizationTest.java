package dev.swarm.manager.rpc.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.CertificateStanding;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.manager.rpc.tls.Authority.Verdict;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.HealthGrpc;
import docker.swarmkit.v1.NodeCAGrpc;
import docker.swarmkit.v1.NodeRole;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RpcAuthorizationTest {
  private static final String CLUSTER = "ours";
  private static final String CONTROL = "docker.swarmkit.v1.Control/ListNodes";
  private static final String SESSION = "docker.swarmkit.v1.Dispatcher/Session";
  private static final String RAFT = "dev.swarm.v1.Raft/AppendEntries";
  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          CAGrpc.getServiceDescriptor(),
          NodeCAGrpc.getServiceDescriptor(),
          DispatcherGrpc.getServiceDescriptor(),
          ControlGrpc.getServiceDescriptor(),
          HealthGrpc.getServiceDescriptor());

  private static final PeerCertificate WORKER = peer(CLUSTER, NodeRole.WORKER, "w");
  private static final PeerCertificate MANAGER = peer(CLUSTER, NodeRole.MANAGER, "m");

  /** A demoted manager with a certificate from before its demotion. */
  private static final PeerCertificate DEMOTED = peer(CLUSTER, NodeRole.MANAGER, "demoted");

  /** A stored worker with a manager certificate that the local state does not know yet. */
  private static final PeerCertificate AHEAD = peer(CLUSTER, NodeRole.MANAGER, "ahead");

  private static final PeerCertificate REMOVED = peer(CLUSTER, NodeRole.MANAGER, "removed");
  private static final PeerCertificate UNHEARD_OF = peer(CLUSTER, NodeRole.MANAGER, "unheard of");
  private static final PeerCertificate NEW_WORKER = peer(CLUSTER, NodeRole.WORKER, "unheard of");
  private static final PeerCertificate STRANGER = peer("theirs", NodeRole.MANAGER, "m");

  private static final PeerCertificate REVIVED = peer(CLUSTER, NodeRole.WORKER, "revived");

  private static final Map<PeerCertificate, CertificateStanding> STANDINGS =
      Map.of(
          WORKER, CertificateStanding.WORKER,
          MANAGER, CertificateStanding.MANAGER,
          DEMOTED, CertificateStanding.DEMOTED,
          AHEAD, CertificateStanding.AHEAD,
          REVIVED, CertificateStanding.NOT_READMITTED,
          REMOVED, CertificateStanding.REMOVED);

  private final Authority authority =
      new Authority(
          CLUSTER,
          peer -> STANDINGS.getOrDefault(peer, CertificateStanding.UNKNOWN),
          AccessFixture.LEVELS);

  private static PeerCertificate peer(String cluster, NodeRole role, String node) {
    return new PeerCertificate(new PeerIdentity(cluster, role, node), "1f");
  }

  private static CallerCredentials by(PeerCertificate... peer) {
    return new CallerCredentials.Direct(List.of(peer).stream().findFirst());
  }

  private boolean served(String method, PeerCertificate... peer) {
    return authority.decide(method, by(peer)) instanceof Verdict.Granted;
  }

  private boolean admitted(String method, PeerCertificate... peer) {
    return authority.admit(method, by(peer)) instanceof Verdict.Granted;
  }

  private Set<String> servicesOpenTo(PeerCertificate... peer) {
    TreeSet<String> open = new TreeSet<>();
    for (ServiceDescriptor service : SERVICES) {
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        if (served(method.getFullMethodName(), peer)) {
          String name = method.getFullMethodName().substring("docker.swarmkit.v1.".length());
          open.add(
              name.startsWith("Control/") || name.startsWith("Dispatcher/")
                  ? name.substring(0, name.indexOf('/'))
                  : name);
        }
      }
    }
    return open;
  }

  @Test
  void eachKindOfCallerReachesOnlyItsPermittedMethods() {
    var anyone =
        new TreeSet<>(
            List.of(
                "CA/GetRootCACertificate",
                "NodeCA/IssueNodeCertificate",
                "NodeCA/NodeCertificateStatus"));
    assertEquals(anyone, servicesOpenTo());
    assertEquals(anyone, servicesOpenTo(STRANGER));
    assertEquals(anyone, servicesOpenTo(REMOVED));
    assertEquals(anyone, servicesOpenTo(NEW_WORKER));

    var node = new TreeSet<>(anyone);
    node.add("Dispatcher");
    assertEquals(node, servicesOpenTo(WORKER));
    assertEquals(node, servicesOpenTo(DEMOTED));

    var manager = new TreeSet<>(node);
    manager.addAll(List.of("CA/GetUnlockKey", "Control", "Health/Check"));
    assertEquals(manager, servicesOpenTo(MANAGER));
  }

  @Test
  void nodeFromBeforeARestoreMayOnlyAskForASession() {
    for (ServiceDescriptor service : SERVICES) {
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        String name = method.getFullMethodName();
        assertEquals(
            served(name) || name.endsWith("Dispatcher/Session"), served(name, REVIVED), name);
      }
    }
    // A certificate of an anonymous caller cannot be renewed.
    assertEquals(
        new Verdict.Granted(Caller.Anonymous.INSTANCE),
        authority.decide("docker.swarmkit.v1.NodeCA/IssueNodeCertificate", by(REVIVED)));
  }

  @Test
  void unknownMethodsAreDenied() {
    for (String method : List.of("docker.swarmkit.v1.Raft/ProcessRaftMessage", "nonsense", "")) {
      assertFalse(served(method, MANAGER));
      assertFalse(admitted(method, MANAGER));
    }
    assertTrue(served("dev.swarm.v1.Raft/Append", MANAGER));
    assertFalse(served("dev.swarm.v1.Raft/Append", WORKER));
  }

  /**
   * A lagging manager must accept Raft messages from a manager that its state lacks or lists as a
   * worker.
   */
  @Test
  void raftCallsFromNewManagersAreAllowedDespiteStaleState() {
    for (PeerCertificate newer : List.of(UNHEARD_OF, AHEAD, MANAGER)) {
      Verdict granted = new Verdict.Granted(new Caller.Node(newer, NodeRole.MANAGER));
      assertEquals(granted, authority.admit(RAFT, by(newer)));
      assertEquals(granted, authority.decide(RAFT, by(newer)));
    }
    // Only Raft and health checks are exempt; other manager calls need a current state.
    for (PeerCertificate newer : List.of(UNHEARD_OF, AHEAD)) {
      assertTrue(served("docker.swarmkit.v1.Health/Check", newer));
      assertFalse(served(CONTROL, newer));
      assertFalse(served("dev.swarm.v1.Managers/Enter", newer));
    }
  }

  @Test
  void raftCallsFromNonManagersAreDenied() {
    assertEquals("this call requires a node certificate of this swarm", message(RAFT));
    for (PeerCertificate worker : List.of(DEMOTED, WORKER, NEW_WORKER)) {
      assertEquals(
          "this call is for managers; node " + worker.holder().nodeId() + " is a worker",
          message(RAFT, worker));
    }
    assertEquals(
        "node removed is not, or no longer, part of this swarm: it was removed",
        message(RAFT, REMOVED));
    assertEquals("the node certificate belongs to another swarm", message(RAFT, STRANGER));
    for (PeerCertificate nobody : List.of(DEMOTED, WORKER, NEW_WORKER, REMOVED, STRANGER)) {
      assertFalse(admitted(RAFT, nobody));
    }
  }

  /** A follower forwards the calls that it cannot decide to the leader. */
  @Test
  void laggingManagerAdmitsNewNodesButNotRemovedNodesOrThoseOfOtherSwarms() {
    for (PeerCertificate newer : List.of(UNHEARD_OF, AHEAD)) {
      assertTrue(admitted(CONTROL, newer));
      assertTrue(admitted(SESSION, newer));
      assertTrue(admitted("dev.swarm.v1.Managers/Enter", newer));
    }
    assertTrue(admitted(SESSION, NEW_WORKER));
    assertFalse(admitted(CONTROL, NEW_WORKER));
    assertFalse(admitted(CONTROL, WORKER));
    assertFalse(admitted(CONTROL, DEMOTED));
    assertTrue(admitted(SESSION, DEMOTED));
    assertFalse(admitted(SESSION, REMOVED));
    assertFalse(admitted(SESSION, STRANGER));
    assertFalse(admitted(SESSION));
  }

  @Test
  void denialMessagesStateTheReason() {
    assertEquals("this call is for managers; node w is a worker", message(CONTROL, WORKER));
    assertEquals("this call is for managers; node demoted is a worker", message(CONTROL, DEMOTED));
    assertEquals(
        "node removed is not, or no longer, part of this swarm: it was removed",
        message(SESSION, REMOVED));
    assertEquals(
        "node unheard of is not, or no longer, part of this swarm", message(SESSION, NEW_WORKER));
    assertEquals("the node certificate belongs to another swarm", message(SESSION, STRANGER));
    assertEquals("this call requires a node certificate of this swarm", message(SESSION));
  }

  private String message(String method, PeerCertificate... peer) {
    return assertInstanceOf(Verdict.Denied.class, authority.decide(method, by(peer))).sentence();
  }

  private static Metadata headers(String forwardedFor) {
    Metadata headers = new Metadata();
    headers.put(ForwardedCaller.HEADER, forwardedFor);
    return headers;
  }

  @Test
  void forwardedCallIsAuthorizedAsOriginalCaller() throws CredentialException {
    for (Caller caller :
        List.of(
            Caller.Anonymous.INSTANCE,
            new Caller.Node(WORKER, NodeRole.WORKER),
            new Caller.Node(DEMOTED, NodeRole.WORKER))) {
      Metadata headers = headers(ForwardedCaller.encode(caller));
      headers.put(ForwardedCaller.SERIAL, ForwardedCaller.serial(caller));
      Optional<PeerCertificate> origin = ForwardedCaller.origin(headers);
      for (String method : List.of(CONTROL, SESSION, "docker.swarmkit.v1.NodeCA/X")) {
        assertEquals(
            authority.decide(method, new CallerCredentials.Direct(origin)),
            authority.decide(
                method, new CallerCredentials.Forwarded(Optional.of(MANAGER), origin)));
        for (PeerCertificate liar : List.of(WORKER, STRANGER, NEW_WORKER)) {
          assertInstanceOf(
              Verdict.Denied.class,
              authority.decide(
                  method,
                  new CallerCredentials.Forwarded(Optional.of(liar), Optional.of(MANAGER))));
        }
      }
    }
    for (String header : List.of("", "x", "swarm-manager/a", "swarm-king/a/b", "//")) {
      assertThrows(CredentialException.class, () -> ForwardedCaller.origin(headers(header)));
    }
  }

  /**
   * The forwarder's demotion is not the worker's fault, so the worker should try another manager.
   */
  @Test
  void callForwardedByFormerManagerIsRetriableNotDenied() {
    for (PeerCertificate gone : List.of(DEMOTED, REMOVED, UNHEARD_OF, AHEAD)) {
      assertInstanceOf(
          Verdict.AskAnother.class,
          authority.decide(
              SESSION, new CallerCredentials.Forwarded(Optional.of(gone), Optional.of(WORKER))));
    }
  }

  @Test
  void forwardedCallWithoutSerialHeaderIsParsed() throws CredentialException {
    assertEquals(
        Optional.of(new PeerCertificate(MANAGER.holder(), "")),
        ForwardedCaller.origin(headers("swarm-manager/ours/m")));
  }
}
