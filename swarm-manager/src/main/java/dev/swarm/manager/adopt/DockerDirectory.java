package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.DirectoryFiles.readRequired;
import static dev.swarm.manager.adopt.DirectoryFiles.readSmall;
import static dev.swarm.manager.adopt.DockerDirectoryException.damaged;
import static dev.swarm.manager.adopt.DockerDirectoryException.unreadable;

import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.manager.adopt.DockerDirectoryException.Reason;
import docker.swarmkit.v1.NodeRole;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Docker Engine's {@code swarm} directory on a manager or a worker. All methods block, and none
 * writes or locks a file, so the engine may be running.
 */
public final class DockerDirectory {
  private static final String KEY = "certificates/swarm-node.key";
  private static final String CERTIFICATE = "certificates/swarm-node.crt";
  private static final String ROOT_CERTIFICATE = "certificates/swarm-root-ca.crt";

  /** During a renewal, Docker replaces the key before it moves this file into place. */
  private static final String RENEWED_CERTIFICATE = "certificates/.swarm-node.crt";

  private static final int READ_ATTEMPTS = 10;
  private static final Duration WRITE_WAIT_STEP = Duration.ofMillis(100);

  /**
   * The options of {@code docker swarm init} or {@code join}, from {@code docker-state.json}. An
   * option that was not given is empty or 0.
   */
  public record Settings(
      String localAddr,
      String remoteAddr,
      String listenAddr,
      String advertiseAddr,
      String dataPathAddr,
      int dataPathPort) {}

  /** A manager that the node would connect to, from {@code state.json}. */
  public record KnownManager(String nodeId, String address) {}

  private final Path path;
  private final RaftDirectory raft;
  private final PeerIdentity identity;
  private final Instant certificateExpiry;
  private final boolean locked;
  private final byte[] rootCertificatePem;
  private final Settings settings;
  private final List<KnownManager> knownManagers;

  private DockerDirectory(Path path) throws IOException, DockerDirectoryException {
    this.path = path;
    this.raft = new RaftDirectory(path.resolve("raft"));
    try {
      X509Certificate certificate = readCertificate(path);
      this.identity = PeerIdentity.of(certificate);
      this.certificateExpiry = certificate.getNotAfter().toInstant();
    } catch (CertificateException | CredentialException | IllegalArgumentException e) {
      throw damaged(path.resolve(CERTIFICATE), "the file is not a swarm node's certificate");
    }
    this.locked = KeyFile.read(path.resolve(KEY)).isLocked();
    this.rootCertificatePem = readRequired(path.resolve(ROOT_CERTIFICATE));
    this.settings = JsonFiles.settings(path.resolve("docker-state.json"));
    this.knownManagers = JsonFiles.knownManagers(path.resolve("state.json"));
  }

  /** Reads the node's certificate and settings, which needs no unlock key. */
  public static DockerDirectory open(Path path) throws DockerDirectoryException {
    try {
      return new DockerDirectory(path);
    } catch (IOException e) {
      throw unreadable(path, e);
    }
  }

  public Path path() {
    return path;
  }

  /** Returns the cluster ID, role and node ID in the node's certificate. */
  public PeerIdentity identity() {
    return identity;
  }

  /** Returns when the node's certificate expires. */
  public Instant certificateExpiry() {
    return certificateExpiry;
  }

  /** Whether {@link #readState} needs the unlock key. */
  public boolean isLocked() {
    return locked;
  }

  public Settings settings() {
    return settings;
  }

  public List<KnownManager> knownManagers() {
    return knownManagers;
  }

  public byte[] rootCertificatePem() {
    return rootCertificatePem.clone();
  }

  /**
   * Reads and verifies a worker's key and certificates, but not their expiry. Docker never locks a
   * worker's key.
   */
  public NodeIdentity workerIdentity() throws DockerDirectoryException {
    try {
      RootCertificate root = RootCertificate.parse(rootCertificatePem);
      PrivateKey key = PrivateKeys.decode(readRequired(path.resolve(KEY)));
      try {
        return NodeIdentity.of(root, readRequired(path.resolve(CERTIFICATE)), key);
      } catch (CredentialException e) {
        byte[] renewed = readSmall(path.resolve(RENEWED_CERTIFICATE)).orElseThrow(() -> e);
        return NodeIdentity.of(root, renewed, key);
      }
    } catch (CredentialException e) {
      throw new DockerDirectoryException(
          Reason.DAMAGED,
          path.resolve("certificates"),
          e.getMessage() + "; remove the node from the swarm and use 'swarm join' instead");
    } catch (IOException e) {
      throw unreadable(path, e);
    }
  }

  /**
   * Reads a manager's cluster state. If the manager is running, the result is the state after some
   * entry, and includes every change that the manager had stored before the call.
   *
   * @param unlockKey the key as Docker prints it; ignored if the directory is not locked
   */
  public DockerState readState(Optional<String> unlockKey) throws DockerDirectoryException {
    if (identity.role() != NodeRole.MANAGER) {
      throw new DockerDirectoryException(
          Reason.NOT_A_MANAGER,
          path,
          "this node is a worker, and only managers store the cluster state; use a manager");
    }
    // A running manager can delete a snapshot or a segment, or replace its key, during a read.
    for (int attempt = 1; ; attempt++) {
      List<String> before = fileVersions();
      try {
        return readStateOnce(unlockKey);
      } catch (DockerDirectoryException e) {
        if (attempt == READ_ATTEMPTS) {
          throw e;
        }
        if (fileVersions().equals(before)) {
          awaitUnfinishedWrite(e, attempt);
        }
      }
    }
  }

  /**
   * Throws {@code failure}, unless a running manager can have caused it. The kernel may suspend a
   * write halfway, and the record then looks damaged although no file changes.
   */
  private void awaitUnfinishedWrite(DockerDirectoryException failure, int attempt)
      throws DockerDirectoryException {
    if (failure.reason() != Reason.DAMAGED || !isInUse()) {
      throw failure;
    }
    try {
      Thread.sleep(WRITE_WAIT_STEP.multipliedBy(attempt));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure;
    }
  }

  /**
   * Whether a running Docker manager or worker has locked the Raft log or the task database. An
   * engine that is waiting for its unlock key holds no lock.
   */
  public boolean isInUse() throws DockerDirectoryException {
    try {
      List<Path> files = new ArrayList<>(raft.files());
      files.add(path.resolve("worker/tasks.db"));
      return FileLocks.anyLocked(files);
    } catch (IOException e) {
      throw unreadable(path, e);
    }
  }

  private DockerState readStateOnce(Optional<String> unlockKey) throws DockerDirectoryException {
    try {
      raft.requireSupportedLog();
      DockerState state = raft.read(KeyFile.read(path.resolve(KEY)).raftDecrypter(unlockKey));
      if (!state.cluster().getId().equals(identity.clusterId())
          || !state.nodeId().equals(identity.nodeId())) {
        throw damaged(path, "the Raft log and the certificate belong to different nodes");
      }
      return state;
    } catch (IOException e) {
      throw unreadable(path, e);
    }
  }

  /** Returns a value that changes when Docker writes its key, log or snapshots. */
  private List<String> fileVersions() {
    List<String> versions = new ArrayList<>();
    try {
      List<Path> files = new ArrayList<>(raft.files());
      files.add(path.resolve(KEY));
      for (Path file : files) {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        versions.add(file + " " + attributes.size() + " " + attributes.lastModifiedTime());
      }
    } catch (IOException e) {
      versions.add(e.toString());
    }
    return versions;
  }

  private static X509Certificate readCertificate(Path path)
      throws IOException, CertificateException, DockerDirectoryException {
    if (Files.isRegularFile(path)) {
      throw notASwarmDirectory(path);
    }
    byte[] pem = readSmall(path.resolve(CERTIFICATE)).orElseThrow(() -> notASwarmDirectory(path));
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
  }

  private static DockerDirectoryException notASwarmDirectory(Path path) {
    String problem;
    if (Files.exists(path.resolve("swarm").resolve(CERTIFICATE))) {
      problem = "this is a data root; use " + path.resolve("swarm");
    } else if (Files.isDirectory(path)) {
      problem =
          CERTIFICATE
              + " is missing, so the engine is not in a swarm or this is not the swarm directory"
              + " under its data root";
    } else {
      problem = "there is no such directory; use the swarm directory under the engine's data root";
    }
    return new DockerDirectoryException(Reason.NOT_A_SWARM_DIRECTORY, path, problem);
  }
}
