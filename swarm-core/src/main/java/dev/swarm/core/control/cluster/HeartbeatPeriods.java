package dev.swarm.core.control.cluster;

import dev.swarm.core.model.spec.Defaults;
import dev.swarm.core.model.spec.Durations;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ClusterSpec;
import java.time.Duration;
import java.time.Instant;

/**
 * Tracks the current and former heartbeat period. Nodes learn a new period only from their next
 * heartbeat reply, so a new leader must allow for the former one.
 */
public final class HeartbeatPeriods {
  private HeartbeatPeriods() {}

  /**
   * Returns the heartbeat period that the operator set, or zero for the default, which adapts to
   * the cluster's size.
   */
  public static Duration configured(ClusterSpec spec) {
    Duration period = Durations.toJava(spec.getDispatcher().getHeartbeatPeriod());
    return period.equals(Defaults.HEARTBEAT_PERIOD) ? Duration.ZERO : period;
  }

  /**
   * Returns {@code updated} with the previous heartbeat period recorded, if the update changes the
   * period. Records nothing if the previous period was the default, or if nodes may use an even
   * earlier period for at least as long.
   */
  static Cluster withFormer(Cluster old, Cluster updated, Instant now) {
    Duration former = configured(old.getSpec());
    if (former.equals(configured(updated.getSpec()))
        || former.compareTo(remaining(old, now)) <= 0) {
      return updated;
    }
    return updated.toBuilder()
        .setFormerHeartbeatPeriod(Durations.toWire(former))
        .setHeartbeatPeriodChangedAt(Durations.toWire(now))
        .build();
  }

  /**
   * Returns how much longer a node may still use the former heartbeat period. At most one such
   * period, even if the clock was set back.
   */
  public static Duration remaining(Cluster cluster, Instant now) {
    Duration former = Durations.toJava(cluster.getFormerHeartbeatPeriod());
    Duration age = Duration.between(Durations.toJava(cluster.getHeartbeatPeriodChangedAt()), now);
    if (age.isNegative()) {
      return former;
    }
    return age.compareTo(former) < 0 ? former.minus(age) : Duration.ZERO;
  }
}
