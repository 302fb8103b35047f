package dev.swarm.manager.report.health;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.report.health.LogPosition;
import dev.swarm.manager.loop.FeatureContext;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Starts and stops a manager's checks of itself and of the cluster. */
public final class HealthFeature {
  private final OwnCheckup own;
  private final Checkup cluster;
  private final HealthMonitor monitor;

  public HealthFeature(
      FeatureContext context,
      Supplier<ImageCopies> imageCopies,
      Supplier<List<LogPosition>> knownLogs,
      Function<Peer, ManagedChannel> dial,
      Channel localChannel) {
    own =
        new OwnCheckup(
            context.log(), localChannel, context.directory(), context.clock(), context.blocking());
    cluster =
        new Checkup(
            context.log(),
            context.control()::snapshot,
            context.self().value(),
            own,
            imageCopies,
            knownLogs,
            dial,
            localChannel,
            context.clock(),
            context.blocking());
    monitor = new HealthMonitor(cluster::check, context.memberEvents(), context.clock());
  }

  public HealthMonitor monitor() {
    return monitor;
  }

  public OwnCheckup own() {
    return own;
  }

  public Checkup cluster() {
    return cluster;
  }

  /** Fails the pending checks with {@code reason}. */
  public void close(IllegalStateException reason) {
    cluster.close(reason);
  }
}
