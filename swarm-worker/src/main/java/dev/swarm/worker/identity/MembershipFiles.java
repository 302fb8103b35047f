package dev.swarm.worker.identity;

import dev.swarm.core.control.node.LogLineage;
import dev.swarm.core.pki.NodeIdentity;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/**
 * Writes a node's certificate and addresses while it is in a swarm. Nothing is written after {@link
 * #close}, so late background work cannot change the files of a later join. Thread-safe.
 */
public final class MembershipFiles implements AutoCloseable {
  private final NodeDirectory directory;
  private NodeIdentity stored;
  private Optional<KeyPassphrase> unlock;
  private boolean closed;

  /** Asks the managers for the cluster's unlock key, which is empty when autolock is off. */
  @FunctionalInterface
  public interface UnlockKeySource {
    Optional<KeyPassphrase> fetch(NodeIdentity manager) throws IOException;
  }

  /** {@code stored} is the certificate and key now on disk; {@code unlock} encrypts that key. */
  public MembershipFiles(
      NodeDirectory directory, NodeIdentity stored, Optional<KeyPassphrase> unlock) {
    this.directory = directory;
    this.stored = stored;
    this.unlock = unlock;
  }

  public synchronized Optional<KeyPassphrase> unlockKey() {
    return unlock;
  }

  /** Rewrites the private key, encrypted with {@code key} or in clear text. */
  public synchronized void encryptWith(Optional<KeyPassphrase> key) throws IOException {
    write(stored, key);
  }

  /** Stores a certificate and its private key, keeping the current encryption setting. */
  public synchronized void store(NodeIdentity identity) throws IOException {
    write(identity, unlock);
  }

  /**
   * Stores a renewed certificate and key. For a manager, first asks {@code source} for the unlock
   * key if needed, so that autolock covers the first write.
   */
  public void storeRenewed(NodeIdentity renewed, UnlockKeySource source) throws IOException {
    if (!needsClusterKey(renewed)) {
      store(renewed);
      return;
    }
    Optional<KeyPassphrase> fetched = source.fetch(renewed);
    synchronized (this) {
      // The running manager may have applied a lock change during the call.
      write(renewed, needsClusterKey(renewed) ? fetched : unlock);
    }
  }

  /**
   * Whether storing a manager certificate requires fetching the unlock key. False if an unlock key
   * already protects this node's Raft log: only the running manager may change that key.
   */
  private synchronized boolean needsClusterKey(NodeIdentity renewed) {
    return renewed.role() == NodeRole.MANAGER
        && (unlock.isEmpty() || !Files.exists(directory.manager()));
  }

  private void write(NodeIdentity identity, Optional<KeyPassphrase> key) throws IOException {
    if (closed) {
      throw new IOException(
          "cannot save this node's TLS key: the node has left the swarm, or its swarm services are"
              + " stopping or restarting");
    }
    directory.storeIdentity(identity, key);
    stored = identity;
    unlock = key;
  }

  public synchronized void store(NodeDirectory.State state) throws IOException {
    if (!closed) {
      directory.store(state);
    }
  }

  /**
   * Records whether a demotion must keep the Raft log. Call it before storing a new certificate.
   *
   * @param issuer how the log of that certificate's issuer relates to this node's, if known
   */
  public synchronized void recordIssuer(Optional<LogLineage.Relation> issuer) throws IOException {
    if (!closed && issuer.isPresent()) {
      new ReplacedLog(directory).mark(issuer.get() != LogLineage.Relation.SAME);
    }
  }

  /** See {@link NodeDirectory#deleteManager}. */
  public synchronized void deleteManager() throws IOException {
    if (!closed) {
      directory.deleteManager();
    }
  }

  /** Waits for a write in progress, and disables further writes. */
  @Override
  public synchronized void close() {
    closed = true;
  }
}
