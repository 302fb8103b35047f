package dev.swarm.manager;

import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.user.UserSpecs;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.store.Change;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.LoopbackCluster.Machine;
import dev.swarm.v1.ForwardedUser;
import docker.swarmkit.v1.BlacklistedCertificate;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.RootCA;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests authorization of every gRPC method on the manager's port for every kind of caller, over
 * real connections. Every method must be in one of the tables.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GrpcAuthorizationTest {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** A truncated message: an authorized call fails to parse it, and so has no effect. */
  private static final byte[] HALF_A_MESSAGE = {0x0a, 0x7f};

  private static final Set<String> FOR_ANYONE =
      rows(
          """
          CA/GetRootCACertificate
          NodeCA/IssueNodeCertificate NodeCA/NodeCertificateStatus
          """);

  private static final Set<String> FOR_NODES =
      rows(
          """
          Dispatcher/Session Dispatcher/Heartbeat Dispatcher/UpdateTaskStatus Dispatcher/Tasks
          Dispatcher/Assignments Dispatcher/UpdateVolumeStatus
          AgentRequests/Answer Exec/Attach Volumes/AttachVolume PushedImages/GetBlob
          LogBroker/ListenSubscriptions LogBroker/PublishLogs
          ResourceAllocator/AttachNetwork ResourceAllocator/DetachNetwork
          NodeUpdates/Follow NodeUpdates/Applied NodeUpdates/TellTasks NodeUpdates/TakeBreak
          """);

  /** A manager needs these to catch up, so its possibly stale state must not restrict them. */
  private static final Set<String> FOR_THE_LOG =
      rows(
          """
          Health/Check ManagerCheckup/CheckManager ManagerCheckup/TellFeatureLevel
          ManagerCheckup/GetContinuity
          Raft/RequestVote Raft/StartLeaderElection Raft/Heartbeat Raft/AppendEntries
          Raft/Heartbeats Raft/InstallSnapshot Raft/ReadSnapshot
          ImageReplicas/GetStoredBlob ImageReplicas/HoldImage ImageReplicas/ListStoredImages
          """);

  private static final Set<String> FOR_VIEWERS =
      rows(
          """
          Control/GetNode Control/ListNodes Control/GetTask Control/ListTasks Control/GetService
          Control/ListServices Control/ListServiceStatuses Control/GetNetwork Control/ListNetworks
          Control/GetCluster Control/ListClusters Control/GetSecret Control/ListSecrets
          Control/GetConfig Control/ListConfigs Watch/Watch Stats/GetStats Images/ListImages
          Control/GetVolume Control/ListVolumes
          Volumes/ListVolumes Volumes/GetVolumeMove Maintenance/GetMaintenance WhatIf/Predict
          Revisions/ListRevisions Deploys/GetDeploy Deploys/GetServiceProgress Deploys/ListStacks
          Drains/GetDrainStatus TaskMoves/ListMoves Jobs/ListRuns Users/GetCaller
          States/GetStates Alerts/ListProblems Events/ListEvents PushedImages/ListPushedImages
          Backups/GetBackups Backups/GetBackupOperation Proxy/GetProxy
          """);

  private static final Set<String> FOR_DEPLOYERS =
      rows(
          """
          Control/CreateService Control/UpdateService Control/RemoveService Control/CreateNetwork
          Control/RemoveNetwork Control/CreateSecret Control/UpdateSecret Control/RemoveSecret
          Control/CreateConfig Control/UpdateConfig Control/RemoveConfig Logs/SubscribeLogs Exec/Run
          Images/ResolveImage Revisions/ApplyData Revisions/RotateData Revisions/RollBackStack
          Revisions/RecordRevision Revisions/FinishRevision Revisions/RemoveRevisions
          Deploys/UpdateProject
          Deploys/Deploy Deploys/PlanDeploy Deploys/CancelDeploy TaskMoves/RestartService Jobs/RunJob
          Proxy/UpdateMaintenancePage
          Updates/PromoteService Updates/PromoteStack Updates/PauseUpdate Updates/ResumeUpdate
          PushedImages/BeginPush PushedImages/WriteLayer PushedImages/FinishPush
          PushedImages/RemovePushedImage Volumes/ExportVolume Volumes/SyncVolume
          Exec/SetStopTimeout Previews/GetPreview Control/RemoveVolume Volumes/RemoveVolume
          Confirmations/GetReceipt Confirmations/WithdrawConfirmation Confirmations/ChangeStack
          """);

  private static final Set<String> FOR_ADMINS =
      rows(
          """
          CA/GetUnlockKey Control/UpdateNode Control/RemoveNode Control/RemoveTask
          Applications/DeclareService
          Control/CreateVolume Control/UpdateVolume
          Control/UpdateCluster Volumes/ResolveVolume Volumes/MoveVolume
          Volumes/CancelVolumeMove Volumes/ImportVolume Volumes/HandOverVolume Images/PruneImages
          PushedImages/ExportBlob
          Maintenance/StartMaintenance Maintenance/AdvanceMaintenance Maintenance/ResumeMaintenance
          Maintenance/AbortMaintenance Recovery/ReadIndex Recovery/DescribeRestore
          Recovery/FinishRestore Recovery/ReadmitNode Invitations/CreateInvitation
          Invitations/ListInvitations Invitations/RemoveInvitation Drains/DrainNode
          Alerts/AddReceiver Alerts/ListReceivers Alerts/RemoveReceiver Alerts/TestReceiver
          Alerts/SilenceReceivers Recovery/RecordBackup Backups/EnableBackups
          Backups/DisableBackups Backups/RunBackup Backups/RestoreVolume Backups/ContinueRestore
          Proxy/EnableProxy Proxy/UpdateProxy Proxy/DisableProxy Proxy/UpdateDomain
          TaskMoves/Rebalance Users/GetUserAccess Users/SetUserAccess Users/CreateUser
          Users/ListUsers Users/UpdateUser Users/RenewUser Users/RemoveUser
          """);

  /** The managers' own methods, and SwarmKit's that are not implemented. */
  private static final Set<String> FOR_NO_USER =
      rows(
          """
          ClusterCheckup/ConfirmRead ClusterCheckup/CommitNothing ClusterCheckup/ListBeats
          ClusterCheckup/ListSilences Managers/Prepare Managers/Enter
          Control/GetExtension Control/CreateExtension Control/RemoveExtension Control/GetResource
          Control/UpdateResource Control/ListResources Control/CreateResource Control/RemoveResource
          """);

  private static Set<String> rows(String text) {
    return new TreeSet<>(List.of(text.strip().split("\\s+")));
  }

  private LoopbackCluster swarm;
  private Machine leader;
  private Machine follower;
  private CertificateAuthority authority;
  private String clusterId = "";
  private List<MethodDescriptor<?, ?>> methods = List.of();

  private final Map<String, Caller> callers = new LinkedHashMap<>();

  /**
   * @param open the methods that the caller may use; empty if TLS rejects it
   */
  private record Caller(Set<String> open, ChannelFactory dial) {}

  private interface ChannelFactory {
    Channel to(Machine machine) throws IOException;
  }

  @SafeVarargs
  @SuppressWarnings("varargs") // it is only read
  private static Set<String> all(Set<String>... parts) {
    return Stream.of(parts).flatMap(Set::stream).collect(toCollection(TreeSet::new));
  }

  @BeforeAll
  void everyKindOfCaller(@TempDir Path directory) throws Exception {
    swarm = new LoopbackCluster(directory);
    Machine first = swarm.bootstrap("m1");
    Machine second = swarm.join("m2");
    Machine demoted = swarm.join("demoted");
    Machine removed = swarm.join("removed");
    Machine worker = swarm.join("worker");
    Machine other = swarm.join("other");
    swarm.promote(second);
    Cluster cluster = swarm.state().cluster().orElseThrow();
    clusterId = cluster.id();
    RootCA root = cluster.object().getRootCa();
    authority =
        CertificateAuthority.load(root.getCaCert().toByteArray(), root.getCaKey().toByteArray());

    swarm.changeRole(demoted, NodeRole.MANAGER);
    swarm.renew(demoted);
    swarm.changeRole(demoted, NodeRole.WORKER);
    swarm.commit(
        new Change.PutCluster(
            cluster.withObject(
                cluster.object().toBuilder()
                    .putBlacklistedCertificates(
                        removed.id().value(), BlacklistedCertificate.getDefaultInstance())
                    .build())),
        new Change.RemoveNode(removed.id()));
    leader = swarm.leading();
    follower = leader == first ? second : first;
    methods = leader.running().portMethods();
    LoopbackCluster.done(
        follower.running().when(state -> state.nodes().find(removed.id()).isEmpty()));

    Set<String> nothing = Set.of();
    Set<String> ofNodes = all(FOR_ANYONE, FOR_NODES);
    Set<String> ofManagers = servedMethods();
    callers.put("nobody", new Caller(FOR_ANYONE, this::withoutCertificate));
    callers.put("a worker", by(ofNodes, worker.identity.current()));
    callers.put("another worker", by(ofNodes, other.identity.current()));
    callers.put("a manager", by(ofManagers, second.identity.current()));
    callers.put("a demoted manager", by(ofNodes, demoted.identity.current()));
    callers.put("a removed node", by(FOR_ANYONE, removed.identity.current()));
    callers.put("an expired manager", by(nothing, expired(second.id())));
    callers.put(
        "a manager without a record",
        by(
            all(FOR_ANYONE, FOR_THE_LOG),
            issuedByClusterCa(clusterId, NodeRole.MANAGER, "unheard-of")));
    callers.put(
        "a worker without a record",
        by(FOR_ANYONE, issuedByClusterCa(clusterId, NodeRole.WORKER, "unheard-of")));
    callers.put(
        "a worker's id with a manager's certificate unheard of",
        by(
            all(ofNodes, FOR_THE_LOG),
            issuedByClusterCa(clusterId, NodeRole.MANAGER, worker.id().value())));
    callers.put(
        "a manager of another cluster under the same root",
        by(FOR_ANYONE, issuedByClusterCa("another", NodeRole.MANAGER, second.id().value())));
    callers.put("a manager of another cluster", by(nothing, foreign("another", second.id())));
    callers.put(
        "a root of one's own with the right names", by(nothing, foreign(clusterId, second.id())));
    callers.put(
        "a worker that speaks for a manager",
        impersonating(worker.identity.current(), second.id()));
    callers.put(
        "a demoted manager that speaks for a manager",
        impersonating(demoted.identity.current(), second.id()));
  }

  @AfterAll
  void close() {
    swarm.close();
  }

  private Caller by(Set<String> open, NodeIdentity identity) {
    IdentityHolder holder = new IdentityHolder(identity, new SystemClock());
    return new Caller(open, machine -> swarm.channel(holder, machine));
  }

  private Caller impersonating(NodeIdentity identity, NodeId victim) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("swarm-forwarded-for", Metadata.ASCII_STRING_MARSHALLER),
        "swarm-manager/" + clusterId + "/" + victim);
    Caller self = by(Set.of(), identity);
    return new Caller(
        Set.of(),
        machine ->
            io.grpc.ClientInterceptors.intercept(
                self.dial.to(machine), MetadataUtils.newAttachHeadersInterceptor(headers)));
  }

  private ManagedChannel withoutCertificate(Machine machine) throws IOException {
    return Grpc.newChannelBuilderForAddress(
            "127.0.0.1",
            machine.port,
            TlsChannelCredentials.newBuilder()
                .trustManager(new ByteArrayInputStream(authority.root().pem()))
                .build())
        .overrideAuthority(PeerIdentity.MANAGER_NAME)
        .build();
  }

  private static NodeIdentity identity(
      CertificateAuthority signer,
      RootCertificate believed,
      PeerIdentity subject,
      Validity validity,
      Instant at)
      throws CredentialException {
    KeyPair keys = PrivateKeys.generate(RANDOM);
    byte[] chain =
        signer.issue(CertificateRequest.create(keys, RANDOM), subject, validity, at, RANDOM);
    return NodeIdentity.of(signer.root(), chain, keys.getPrivate()).withRoot(believed);
  }

  private NodeIdentity issuedByClusterCa(String cluster, NodeRole role, String node)
      throws CredentialException {
    return identity(
        authority,
        authority.root(),
        new PeerIdentity(cluster, role, node),
        Validity.DEFAULT,
        Instant.now());
  }

  private NodeIdentity expired(NodeId manager) throws CredentialException {
    return identity(
        authority,
        authority.root(),
        new PeerIdentity(clusterId, NodeRole.MANAGER, manager.value()),
        Validity.of(Duration.ofHours(1)),
        Instant.now().minus(Duration.ofHours(2)));
  }

  /**
   * Returns an identity from another root CA of the same name. It also trusts this cluster's CA.
   */
  private NodeIdentity foreign(String cluster, NodeId manager) throws CredentialException {
    CertificateAuthority theirs = CertificateAuthority.create(Instant.now(), RANDOM);
    return identity(
        theirs,
        theirs.root().and(authority.root()),
        new PeerIdentity(cluster, NodeRole.MANAGER, manager.value()),
        Validity.DEFAULT,
        Instant.now());
  }

  private static String name(MethodDescriptor<?, ?> method) {
    String full = method.getFullMethodName();
    return full.substring(full.lastIndexOf('.') + 1);
  }

  /** Omits SocketReads, which no caller here may use, because none has a task (SocketReadsTest). */
  private Set<String> servedMethods() {
    return methods.stream()
        .map(GrpcAuthorizationTest::name)
        .filter(name -> !name.startsWith("SocketReads/"))
        .collect(toCollection(TreeSet::new));
  }

  @Test
  void eachCallerCanUseOnlyItsPermittedMethods() throws IOException {
    Map<String, Set<String>> expected = new TreeMap<>();
    Map<String, Set<String>> allowed = new TreeMap<>();
    for (Map.Entry<String, Caller> caller : callers.entrySet()) {
      Channel channel = caller.getValue().dial.to(leader);
      Set<String> open = new TreeSet<>(caller.getValue().open);
      if (!open.equals(servedMethods())) {
        open.removeAll(FOR_THE_LOG); // the leader's state is current, so it knows all managers
      }
      expected.put(caller.getKey(), open);
      allowed.put(
          caller.getKey(),
          methods.stream()
              .filter(method -> isAuthorized(call(channel, method, HALF_A_MESSAGE)))
              .map(GrpcAuthorizationTest::name)
              .collect(toCollection(TreeSet::new)));
      close(channel);
    }
    assertEquals(expected, allowed);
  }

  /** Returns the channel on which the follower forwards the calls of a user. */
  private Channel forwarding(Channel toLeader, Role role) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("swarm-forwarded-for", Metadata.ASCII_STRING_MARSHALLER), "user");
    headers.put(
        Metadata.Key.of("swarm-user-bin", Metadata.BINARY_BYTE_MARSHALLER),
        ForwardedUser.newBuilder()
            .setSpec(UserSpecs.of(new Principal("u", role, List.of("shop"), List.of())))
            .build()
            .toByteArray());
    return io.grpc.ClientInterceptors.intercept(
        toLeader, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Test
  void everyMethodDeclaresItsUsersAndEachRoleCanUseOnlyItsMethods() {
    assertEquals(
        servedMethods(),
        all(
            FOR_ANYONE,
            FOR_NODES,
            FOR_THE_LOG,
            FOR_NO_USER,
            FOR_VIEWERS,
            FOR_DEPLOYERS,
            FOR_ADMINS),
        "declare a new method's role in ApiServices, and list it in this test");
    Channel toLeader = swarm.channel(follower.identity, leader);
    Map<Role, Set<String>> allowed = new TreeMap<>();
    for (Role role : Role.values()) {
      Channel channel = forwarding(toLeader, role);
      allowed.put(
          role,
          methods.stream()
              .filter(method -> isAuthorized(call(channel, method, HALF_A_MESSAGE)))
              .map(GrpcAuthorizationTest::name)
              .collect(toCollection(TreeSet::new)));
    }
    close(toLeader);
    assertEquals(FOR_VIEWERS, allowed.get(Role.VIEWER));
    assertEquals(all(FOR_VIEWERS, FOR_DEPLOYERS), allowed.get(Role.DEPLOYER));
    assertEquals(all(FOR_VIEWERS, FOR_DEPLOYERS, FOR_ADMINS), allowed.get(Role.ADMIN));
  }

  /** A follower forwards the call, and the leader authorizes the original caller. */
  @Test
  void callingThroughAFollowerGrantsTheSamePermissions() throws IOException {
    Map<String, Set<String>> wrongly = new TreeMap<>();
    for (Map.Entry<String, Caller> caller : callers.entrySet()) {
      Channel channel = caller.getValue().dial.to(follower);
      Set<String> open = caller.getValue().open;
      wrongly.put(
          caller.getKey(),
          methods.stream()
              .filter(
                  method -> method.getType() == MethodType.UNARY || !open.contains(name(method)))
              .filter(method ->
                  isAuthorized(call(channel, method, requestFor(method)))
                      != open.contains(name(method)))
              .map(GrpcAuthorizationTest::name)
              .collect(Collectors.toCollection(TreeSet::new)));
      close(channel);
    }
    wrongly.values().removeIf(Set::isEmpty);
    assertEquals(Map.of(), wrongly);
  }

  /** Returns a parseable message for forwarded methods, so that the call reaches the leader. */
  private static byte[] requestFor(MethodDescriptor<?, ?> method) {
    return FOR_THE_LOG.contains(name(method)) ? HALF_A_MESSAGE : new byte[0];
  }

  private static void close(Channel channel) {
    if (channel instanceof ManagedChannel managed) {
      managed.shutdownNow();
    }
  }

  /** Returns whether the call was authorized. A TLS rejection appears as UNAVAILABLE. */
  private static boolean isAuthorized(Status status) {
    return switch (status.getCode()) {
      case PERMISSION_DENIED, UNAVAILABLE -> false;
      case DEADLINE_EXCEEDED -> throw new AssertionError("no answer: " + status);
      default -> true;
    };
  }

  private static Status call(Channel channel, MethodDescriptor<?, ?> method, byte[] message) {
    MethodDescriptor<byte[], byte[]> raw =
        method.toBuilder(new ByteArrayMarshaller(), new ByteArrayMarshaller())
            .setType(MethodType.UNARY)
            .build();
    try {
      byte[] _ =
          ClientCalls.blockingUnaryCall(
              channel, raw, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS), message);
      return Status.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }

  private static final class ByteArrayMarshaller implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
