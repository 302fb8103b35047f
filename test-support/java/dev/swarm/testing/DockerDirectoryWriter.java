package dev.swarm.testing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.Validity;
import docker.storage.v1.ManagerSnapshot;
import docker.storage.v1.MembershipChange;
import docker.storage.v1.RaftMember;
import docker.storage.v1.StoreAction;
import docker.storage.v1.StoreTransaction;
import docker.swarmkit.v1.MaybeEncryptedRecord;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.RootCA;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes the {@code swarm} directory that a Docker Engine would have for a cluster state. The
 * directory is autolocked if the cluster has an unlock key.
 */
public final class DockerDirectoryWriter {
  private final SecureRandom random = new SecureRandom();
  private final KeyPair keys = PrivateKeys.generate(random);
  private final byte[] dek = new byte[32];
  private final DockerState state;
  private String nodeId;
  private NodeRole role = NodeRole.MANAGER;
  private boolean snapshot;

  private DockerDirectoryWriter(DockerState state) {
    this.state = state;
    this.nodeId = state.nodeId();
    random.nextBytes(dek);
  }

  /** Starts the directory of the manager {@code state.nodeId()}. */
  public static DockerDirectoryWriter of(DockerState state) {
    return new DockerDirectoryWriter(state);
  }

  /** Writes a worker's directory instead. */
  public DockerDirectoryWriter asWorker(String workerId) {
    nodeId = workerId;
    role = NodeRole.WORKER;
    return this;
  }

  /** Also saves a snapshot after the last entry. */
  public DockerDirectoryWriter withSnapshot() {
    snapshot = true;
    return this;
  }

  public void write(Path directory) throws IOException {
    if (role == NodeRole.MANAGER) {
      writeAndKeepOpen(directory).close();
    } else {
      writeNodeFiles(directory);
    }
  }

  /** Writes a manager's directory and returns its log, for further entries. */
  public DockerLogWriter writeAndKeepOpen(Path directory) throws IOException {
    writeNodeFiles(directory);
    var log = new DockerLogWriter(directory.resolve("raft"), toWire(self()), dek);
    for (DockerState.Member member : state.members()) {
      log.append(
          MembershipChange.newBuilder()
              .setRaftId(member.raftId())
              .setMember(toWire(member))
              .build());
    }
    log.append(
        DockerLogWriter.transaction(
            StoreAction.Kind.CREATE, objectsOf(state).toArray(Message[]::new)));
    if (log.lastIndex() < state.lastIndex() && snapshot) {
      log.newTermAfter(state.lastIndex());
    }
    while (log.lastIndex() < state.lastIndex()) {
      log.append(StoreTransaction.getDefaultInstance());
    }
    if (snapshot) {
      log.snapshot(snapshotOf(state));
    }
    log.commit();
    return log;
  }

  /** Returns the data encryption key that the log starts with. */
  public byte[] dek() {
    return dek.clone();
  }

  /** Atomically replaces the key file, with the current and then any pending encryption key. */
  public void writeKeyFile(Path directory, List<byte[]> deks) throws IOException {
    Optional<byte[]> unlockKey =
        state.cluster().getUnlockKeysList().stream()
            .filter(key -> role == NodeRole.MANAGER)
            .map(key -> key.getKey().toByteArray())
            .findFirst();
    var headers = new StringBuilder("kek-version: 1\n");
    for (int i = 0; i < deks.size(); i++) {
      byte[] key = deks.get(i);
      MaybeEncryptedRecord record =
          unlockKey
              .map(kek -> DockerLogWriter.encrypt(kek, key, random))
              .orElse(MaybeEncryptedRecord.newBuilder().setData(ByteString.copyFrom(key)).build());
      headers.append(i == 0 ? "raft-dek: " : "raft-dek-pending: ");
      headers.append(Base64.getEncoder().encodeToString(record.toByteArray())).append('\n');
    }
    String pem =
        new String(PrivateKeys.encode(keys.getPrivate()), US_ASCII)
            .replaceFirst("\n", "\n" + headers + "\n");
    // Only the label says that the body is encrypted. An adoption never reads a locked body.
    Path next = directory.resolve("certificates/.next");
    Files.writeString(next, unlockKey.isEmpty() ? pem : pem.replace(" PRIV", " ENCRYPTED PRIV"));
    Files.move(next, next.resolveSibling("swarm-node.key"), ATOMIC_MOVE);
  }

  public static ManagerSnapshot snapshotOf(DockerState state) {
    var snapshot = ManagerSnapshot.newBuilder();
    state.members().forEach(member -> snapshot.getMembershipBuilder().addMembers(toWire(member)));
    var store = snapshot.getStoreBuilder();
    objectsOf(state)
        .forEach(object -> store.addRepeatedField(DockerLogWriter.fieldFor(store, object), object));
    return snapshot.build();
  }

  private void writeNodeFiles(Path directory) throws IOException {
    Path certificates = Files.createDirectories(directory.resolve("certificates"));
    RootCA root = state.cluster().getRootCa();
    Files.write(certificates.resolve("swarm-root-ca.crt"), root.getCaCert().toByteArray());
    try {
      Files.write(
          certificates.resolve("swarm-node.crt"),
          CertificateAuthority.load(root.getCaCert().toByteArray(), root.getCaKey().toByteArray())
              .issue(
                  CertificateRequest.create(keys, random),
                  new PeerIdentity(state.cluster().getId(), role, nodeId),
                  Validity.DEFAULT,
                  Instant.now(),
                  random));
    } catch (CredentialException e) {
      throw new IllegalArgumentException("the cluster has no usable root CA", e);
    }
    writeKeyFile(directory, role == NodeRole.MANAGER ? List.of(dek) : List.of());
    Files.writeString(
        directory.resolve("state.json"),
        state.members().stream()
            .map(m -> "{\"node_id\":\"%s\",\"addr\":\"%s\"}".formatted(m.nodeId(), m.address()))
            .collect(joining(",", "[", "]")));
    String address = self().address();
    Files.writeString(
        directory.resolve("docker-state.json"),
        role == NodeRole.MANAGER
            ? settings("", "0.0.0.0" + address.substring(address.lastIndexOf(':')), address)
            : settings(address, "0.0.0.0:2377", ""));
    Files.writeString(Files.createDirectories(directory.resolve("worker")).resolve("tasks.db"), "");
  }

  private static String settings(String remote, String listen, String advertise) {
    return """
    {"LocalAddr":"","RemoteAddr":"%s","ListenAddr":"%s","AdvertiseAddr":"%s","DataPathAddr":"",\
    "DefaultAddressPool":null,"SubnetSize":0,"DataPathPort":0,"JoinInProgress":false}\
    """
        .formatted(remote, listen, advertise);
  }

  private DockerState.Member self() {
    return state.members().stream()
        .filter(member -> member.nodeId().equals(state.nodeId()))
        .findFirst()
        .orElseThrow();
  }

  private static RaftMember toWire(DockerState.Member member) {
    return RaftMember.newBuilder()
        .setRaftId(member.raftId())
        .setNodeId(member.nodeId())
        .setAddr(member.address())
        .build();
  }

  /** Returns the objects of all kinds. */
  public static List<Message> objectsOf(DockerState state) {
    return Stream.<List<? extends Message>>of(
            List.of(state.cluster()),
            state.nodes(),
            state.networks(),
            state.secrets(),
            state.configs(),
            state.services(),
            state.tasks(),
            state.volumes(),
            state.extensions(),
            state.resources())
        .<Message>flatMap(List::stream)
        .toList();
  }
}
