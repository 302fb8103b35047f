package dev.swarm.testing;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.UnlockKeyText;
import dev.swarm.core.pki.Validity;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Extension;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.Meta;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.Resource;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.Version;
import docker.swarmkit.v1.Volume;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds a Docker swarm's state, starting from one manager with a real root CA and no networks. */
public final class DockerStateBuilder {
  public static final String CLUSTER_ID = "dockercluster000000000001";
  public static final String MANAGER_ID = "dockermanager000000000001";

  private static final long LAST_INDEX = 20;

  private final SecureRandom random = new SecureRandom();
  private final Instant now = Instant.now();
  private final CertificateAuthority authority = CertificateAuthority.create(now, random);
  private final ByteString unlockKey = randomBytes(UnlockKeyText.KEY_BYTES);
  private final List<DockerState.Member> members = new ArrayList<>();
  private final Map<String, Message> objects = new TreeMap<>();

  /** Starts a swarm whose manager has the given {@code host:port}. */
  public DockerStateBuilder(String address) {
    Cluster.Builder cluster = Cluster.newBuilder().setId(CLUSTER_ID).setMeta(meta());
    var spec = cluster.getSpecBuilder();
    spec.getAnnotationsBuilder().setName("default");
    spec.getOrchestrationBuilder().setTaskHistoryRetentionLimit(5);
    spec.getRaftBuilder()
        .setSnapshotInterval(10_000)
        .setLogEntriesForSlowFollowers(500)
        .setHeartbeatTick(1)
        .setElectionTick(10);
    spec.getDispatcherBuilder().setHeartbeatPeriod(Duration.newBuilder().setSeconds(5));
    spec.getCaConfigBuilder()
        .setNodeCertExpiry(
            Duration.newBuilder().setSeconds(Validity.DEFAULT.lifetime().toSeconds()));
    cluster
        .getRootCaBuilder()
        .setCaCert(ByteString.copyFrom(authority.root().pem()))
        .setCaKey(ByteString.copyFrom(authority.keyPem()))
        .getJoinTokensBuilder()
        .setWorker(JoinToken.generate(authority.root(), random).format())
        .setManager(JoinToken.generate(authority.root(), random).format());
    for (int i = 0; i < 6; i++) {
      cluster
          .addNetworkBootstrapKeysBuilder()
          .setSubsystem(i < 3 ? "networking:gossip" : "networking:ipsec")
          .setKey(randomBytes(16))
          .setLamportTime(1184 + i);
    }
    cluster.setEncryptionKeyLamportClock(1189);
    cluster.addDefaultAddressPool("10.0.0.0/8").setSubnetSize(24).setVXLANUDPPort(4789);
    put(cluster.build());
    manager(MANAGER_ID, "manager1", address);
  }

  public DockerStateBuilder autolock() {
    Cluster.Builder cluster = all(Cluster.class).getFirst().toBuilder();
    cluster.getSpecBuilder().getEncryptionConfigBuilder().setAutoLockManagers(true);
    cluster.addUnlockKeysBuilder().setSubsystem(PeerIdentity.MANAGER_NAME).setKey(unlockKey);
    return put(cluster.build());
  }

  /** Returns the text of the key that {@link #autolock} sets. */
  public String unlockKey() {
    return UnlockKeyText.of(unlockKey.toByteArray());
  }

  /** Adds a Ready worker. */
  public DockerStateBuilder worker(String nodeId, String hostname) {
    return put(node(nodeId, hostname, NodeRole.WORKER));
  }

  /** Adds a Ready manager that is a Raft member. */
  public DockerStateBuilder manager(String nodeId, String hostname, String address) {
    members.add(new DockerState.Member(members.size() + 1, nodeId, address));
    return put(node(nodeId, hostname, NodeRole.MANAGER));
  }

  /** Adds objects of any kind, or replaces those of the same kind and ID. */
  public DockerStateBuilder put(Message... added) {
    for (Message object : added) {
      objects.put(idOf(object) + " " + object.getClass(), object);
    }
    return this;
  }

  public DockerState build() {
    return new DockerState(
        MANAGER_ID,
        members.stream().sorted(Comparator.comparing(DockerState.Member::nodeId)).toList(),
        LAST_INDEX,
        all(Cluster.class).getFirst(),
        all(Node.class),
        all(Service.class),
        all(Task.class),
        all(Network.class),
        all(Secret.class),
        all(Config.class),
        all(Volume.class),
        all(Resource.class),
        all(Extension.class));
  }

  /** Returns the ID of a stored object of any kind. */
  public static String idOf(Message object) {
    return (String) object.getField(object.getDescriptorForType().findFieldByName("id"));
  }

  private Node node(String id, String hostname, NodeRole role) {
    var request = CertificateRequest.create(PrivateKeys.generate(random), random);
    var subject = new PeerIdentity(CLUSTER_ID, role, id);
    Node.Builder node = Node.newBuilder().setId(id).setMeta(meta()).setRole(role);
    node.getSpecBuilder().setDesiredRole(role).setMembership(NodeSpec.Membership.ACCEPTED);
    node.getStatusBuilder().setState(NodeStatus.State.READY).setAddr("127.0.0.1");
    var description = node.getDescriptionBuilder().setHostname(hostname);
    description.getPlatformBuilder().setOs("linux").setArchitecture("x86_64");
    description.getResourcesBuilder().setNanoCpus(4_000_000_000L).setMemoryBytes(8L << 30);
    description.getEngineBuilder().setEngineVersion("28.5.2");
    node.getCertificateBuilder()
        .setRole(role)
        .setCn(id)
        .setCsr(ByteString.copyFrom(request.pem()))
        .setCertificate(
            ByteString.copyFrom(authority.issue(request, subject, Validity.DEFAULT, now, random)))
        .getStatusBuilder()
        .setState(IssuanceStatus.State.ISSUED);
    return node.build();
  }

  private Meta meta() {
    var time = Timestamp.newBuilder().setSeconds(now.getEpochSecond());
    return Meta.newBuilder()
        .setVersion(Version.newBuilder().setIndex(LAST_INDEX / 2))
        .setCreatedAt(time)
        .setUpdatedAt(time)
        .build();
  }

  private <T> List<T> all(Class<T> kind) {
    return objects.values().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private ByteString randomBytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }
}
