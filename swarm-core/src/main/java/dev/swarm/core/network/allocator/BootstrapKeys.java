package dev.swarm.core.network.allocator;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Plan;
import docker.swarmkit.v1.EncryptionKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Creates and rotates the encryption keys for gossip and IPsec. Each protocol has three keys:
 * previous, current and next. Nodes encrypt with the current key and accept all three, so they can
 * still communicate while a rotation spreads.
 *
 * <p>A key's Lamport time is its creation time in seconds, or the newest key's time plus one if
 * that is greater. Any leader can therefore derive the next rotation time from the Lamport clock.
 */
public final class BootstrapKeys {
  static final List<String> SUBSYSTEMS = List.of("networking:gossip", "networking:ipsec");
  static final int KEYS_A_SUBSYSTEM = 3;
  static final Duration ROTATED_EVERY = Duration.ofHours(12);
  private static final int KEY_BYTES = 16;

  private BootstrapKeys() {}

  public static Plan reconcile(Snapshot snapshot, Instant now) {
    if (snapshot.cluster().isEmpty()) {
      return Plan.NOTHING;
    }
    docker.swarmkit.v1.Cluster cluster = snapshot.cluster().get().object();
    Plan.Builder plan = Plan.builder();
    Instant rotated = Instant.ofEpochSecond(clock(cluster));
    if (rotated.isAfter(now.plus(ROTATED_EVERY))) {
      // A Lamport time cannot return from a wrong clock. The rotation was no later than this.
      rotated = snapshot.cluster().get().meta().updatedAt();
    }
    Instant due = rotated.plus(ROTATED_EVERY);
    if (isComplete(cluster) && due.isAfter(now)) {
      plan.wakeAt(due);
    } else {
      plan.add(new Command.Draw(BootstrapKeys::rotate, Cause.Plain.KEYS_AGED));
    }
    return plan.build();
  }

  /**
   * Returns the cluster with unchanged keys whose next rotation is a full period after {@code now}.
   * Docker's Lamport times are small counters, so imported keys would be overdue.
   */
  public static Cluster postponeRotation(Cluster cluster, Instant now) {
    long clock = Math.max(clock(cluster.object()), now.getEpochSecond());
    return cluster.withObject(
        cluster.object().toBuilder().setEncryptionKeyLamportClock(clock).build());
  }

  /** Whether the cluster has three gossip keys and three IPsec keys. */
  public static boolean isComplete(docker.swarmkit.v1.Cluster cluster) {
    return SUBSYSTEMS.stream().allMatch(name -> of(cluster, name).size() == KEYS_A_SUBSYSTEM);
  }

  private static List<EncryptionKey> of(docker.swarmkit.v1.Cluster cluster, String subsystem) {
    return cluster.getNetworkBootstrapKeysList().stream()
        .filter(key -> key.getSubsystem().equals(subsystem))
        .sorted(Comparator.comparingLong(EncryptionKey::getLamportTime))
        .toList();
  }

  private static long clock(docker.swarmkit.v1.Cluster cluster) {
    return cluster.getNetworkBootstrapKeysList().stream()
        .mapToLong(EncryptionKey::getLamportTime)
        .reduce(cluster.getEncryptionKeyLamportClock(), Math::max);
  }

  private static List<Change> rotate(Snapshot snapshot, Decision.Context context) {
    return snapshot.cluster().stream()
        .<Change>map(
            cluster -> new Change.PutCluster(rotate(cluster, context.now(), context.ids())))
        .toList();
  }

  /**
   * Returns the cluster with its oldest gossip key and oldest IPsec key replaced. Creates the
   * initial keys if there are none.
   */
  public static Cluster rotate(Cluster cluster, Instant now, IdSource source) {
    docker.swarmkit.v1.Cluster object = cluster.object();
    long lamport = clock(object);
    List<EncryptionKey> keys = new ArrayList<>();
    for (String subsystem : SUBSYSTEMS) {
      List<EncryptionKey> kept = new ArrayList<>(of(object, subsystem));
      while (kept.size() >= KEYS_A_SUBSYSTEM) {
        kept.removeFirst();
      }
      while (kept.size() < KEYS_A_SUBSYSTEM) {
        lamport = Math.max(lamport + 1, now.getEpochSecond());
        kept.add(
            EncryptionKey.newBuilder()
                .setSubsystem(subsystem)
                .setAlgorithm(EncryptionKey.Algorithm.AES_128_GCM)
                .setKey(ByteString.copyFrom(source.secret(KEY_BYTES)))
                .setLamportTime(lamport)
                .build());
      }
      keys.addAll(kept);
    }
    return cluster.withObject(
        object.toBuilder()
            .clearNetworkBootstrapKeys()
            .addAllNetworkBootstrapKeys(keys)
            .setEncryptionKeyLamportClock(lamport)
            .build());
  }
}
