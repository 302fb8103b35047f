package dev.swarm.manager;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.control.cluster.HeartbeatPeriods;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.Validity;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.metrics.Measures;
import docker.swarmkit.v1.NodeSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** An in-memory manager on the test kit's clock and event loop. Its node is drained. */
public final class SimulatedManager {
  /** The kit renews no certificates. */
  private static final Validity VALIDITY = Validity.of(Duration.ofDays(3650));

  private final Manager manager;
  private final NodeId id;

  public SimulatedManager(Clock clock, EventLoop loop, SecureRandom random) {
    ClusterBootstrap cluster =
        ClusterBootstrap.create(
            ClusterBootstrap.defaultSpec(),
            NodeSpec.Availability.DRAIN,
            VALIDITY,
            new RandomIds(random),
            random,
            clock.now());
    id = cluster.node().id();
    ManagerOptions options =
        ManagerOptions.inMemory(new IdentityHolder(cluster.identity(), clock), cluster);
    try {
      ManagerRaftLog log = ManagerRaftLog.open(options, random, Runnable::run);
      manager =
          new Manager(options, log, Measures.NONE, ManagedPlugins.NONE, clock, Optional.of(loop));
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected I/O error in an in-memory manager", e);
    }
  }

  public Manager manager() {
    return manager;
  }

  public NodeId id() {
    return id;
  }

  /**
   * Returns the time until which the manager only polls, and so lets the clock skip. With a
   * configured heartbeat period it never does, because a failure can then go unnoticed for minutes.
   * Call on the event loop.
   */
  public Instant idleUntil() {
    boolean configured =
        manager.control().snapshot().cluster().stream()
            .anyMatch(one -> !HeartbeatPeriods.configured(one.object().getSpec()).isZero());
    return configured ? Instant.MIN : manager.control().nextDue();
  }

  /** Call on the event loop after the clock has skipped. */
  public void timeSkipped() {
    manager.dispatcher().timeSkipped();
  }
}
