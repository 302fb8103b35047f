package dev.swarm.manager;

import dev.swarm.core.PublicApi;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.raft.storage.UnlockKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Configuration of a manager. The two usual forms are {@link #onDisk} and {@link #inMemory}.
 *
 * @param identity this manager's certificate, replaced in place when it is renewed
 * @param directory holds the Raft log; if empty, the state is kept only in memory
 * @param listen the gRPC address; if empty, only workers in this JVM can join
 * @param advertise the address that other nodes connect to
 * @param managers other managers (host:port) through which to join or rejoin; called on every use
 * @param founding the cluster to initialize if the log is empty
 * @param restored the state to start from if the log is empty, instead of a new cluster
 * @param forceNewCluster become the only manager and keep the data, after quorum was lost
 * @param comesBack rejoin after the log has stopped: the local log is deleted if the other managers
 *     confirm that this one is no longer a voter
 * @param unlock decrypts the log if autolock is on
 * @param sealing receives each new unlock key for this manager's secrets on disk, or empty if
 *     autolock is turned off; may block, and is retried if it fails
 * @param certificateValidity overrides the cluster's certificate lifetime
 */
@PublicApi
public record ManagerOptions(
    IdentityHolder identity,
    Optional<Path> directory,
    Optional<InetSocketAddress> listen,
    HostPort advertise,
    Supplier<List<String>> managers,
    Optional<ClusterBootstrap> founding,
    Optional<Snapshot> restored,
    boolean forceNewCluster,
    boolean comesBack,
    Optional<UnlockKey> unlock,
    Sealing sealing,
    Optional<Validity> certificateValidity) {

  /** Returns options for a manager that stores the cluster state on disk. */
  public static ManagerOptions onDisk(
      IdentityHolder identity, Path directory, InetSocketAddress listen, HostPort advertise) {
    return new ManagerOptions(
        identity,
        Optional.of(directory),
        Optional.of(listen),
        advertise,
        List::of,
        Optional.empty(),
        Optional.empty(),
        false,
        false,
        Optional.empty(),
        key -> {},
        Optional.empty());
  }

  /** Returns options for a manager without disk or network, for workers in the same JVM. */
  public static ManagerOptions inMemory(IdentityHolder identity, ClusterBootstrap founding) {
    return new ManagerOptions(
        identity,
        Optional.empty(),
        Optional.empty(),
        new HostPort("localhost", HostPort.SWARM_PORT),
        List::of,
        Optional.of(founding),
        Optional.empty(),
        false,
        false,
        Optional.empty(),
        key -> {},
        Optional.empty());
  }

  public ManagerOptions withFounding(ClusterBootstrap cluster) {
    return with(mutableOptions -> mutableOptions.founding = Optional.of(cluster));
  }

  /**
   * Returns a copy that starts an empty Raft log from {@code state}, a cluster state restored from
   * a backup.
   */
  public ManagerOptions withRestored(Snapshot state) {
    return with(mutableOptions -> mutableOptions.restored = Optional.of(state));
  }

  public ManagerOptions withForceNewCluster() {
    return with(mutableOptions -> mutableOptions.forceNewCluster = true);
  }

  /**
   * Returns a copy for rejoining the Raft group after this manager has {@link Manager#ended
   * stopped}.
   */
  public ManagerOptions comingBack() {
    return with(mutableOptions -> mutableOptions.comesBack = true);
  }

  public ManagerOptions withCertificateValidity(Validity validity) {
    return with(mutableOptions -> mutableOptions.certificateValidity = Optional.of(validity));
  }

  public ManagerOptions withManagers(Supplier<List<String>> addresses) {
    return with(mutableOptions -> mutableOptions.managers = addresses);
  }

  /**
   * Returns a copy with autolock settings, for an application that also encrypts its own files with
   * the unlock key.
   *
   * @param opening the unlock key that decrypts the current files
   * @param newSealing re-encrypts the application's files when the unlock key changes
   */
  public ManagerOptions withLock(Optional<? extends UnlockKey> opening, Sealing newSealing) {
    return with(mutableOptions -> {
      mutableOptions.unlock = opening.map(UnlockKey.class::cast);
      mutableOptions.sealing = newSealing;
    });
  }

  private ManagerOptions with(Consumer<MutableOptions> change) {
    MutableOptions mutableOptions = new MutableOptions(this);
    change.accept(mutableOptions);
    return new ManagerOptions(
        identity,
        directory,
        listen,
        advertise,
        mutableOptions.managers,
        mutableOptions.founding,
        mutableOptions.restored,
        mutableOptions.forceNewCluster,
        mutableOptions.comesBack,
        mutableOptions.unlock,
        mutableOptions.sealing,
        mutableOptions.certificateValidity);
  }

  /** Mutable copy of the options that the {@code with} methods can change. */
  private static final class MutableOptions {
    private Supplier<List<String>> managers;
    private Optional<ClusterBootstrap> founding;
    private Optional<Snapshot> restored;
    private boolean forceNewCluster;
    private boolean comesBack;
    private Optional<UnlockKey> unlock;
    private Sealing sealing;
    private Optional<Validity> certificateValidity;

    private MutableOptions(ManagerOptions from) {
      managers = from.managers;
      founding = from.founding;
      restored = from.restored;
      forceNewCluster = from.forceNewCluster;
      comesBack = from.comesBack;
      unlock = from.unlock;
      sealing = from.sealing;
      certificateValidity = from.certificateValidity;
    }
  }

  /**
   * A callback that re-encrypts a manager's secrets outside the Raft log, such as its private key,
   * when the autolock unlock key changes.
   */
  @FunctionalInterface
  public interface Sealing {
    /**
     * Re-encrypts the application's secret files with the new unlock key, which is empty if
     * autolock is off.
     */
    void seal(Optional<UnlockKey> key) throws IOException;
  }
}
