package dev.swarm.worker.engine.support;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.engine.Engine;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An engine with operations that only the agent uses, and that are not part of the API. */
public interface ExtendedEngine extends Engine {
  /** Returns the plugins for cluster volumes. By default the engine has none. */
  default Optional<CsiHost> csi() {
    return Optional.empty();
  }

  /** Sets the receiver of the calls that may wait for a task's mounts. */
  default void reportMountWaits(MountWaits waits) {}

  /**
   * Connects from a running task to TCP ports, and returns those that accept connections on one of
   * the addresses. The result is empty if the engine cannot probe, as by default.
   */
  default CompletionStage<Optional<Set<Integer>>> acceptedPorts(
      Task from, List<Ipv4> addresses, Set<Integer> ports) {
    return CompletableFuture.completedStage(Optional.empty());
  }

  static CompletionStage<Optional<Set<Integer>>> acceptedPortsOf(
      Engine engine, Task from, List<Ipv4> addresses, Set<Integer> ports) {
    return engine instanceof ExtendedEngine extended
        ? extended.acceptedPorts(from, addresses, ports)
        : CompletableFuture.completedStage(Optional.empty());
  }

  /** Returns how much of the task's log the engine has. The task must have its current status. */
  default CompletionStage<LogCondition> logCondition(Task task) {
    return CompletableFuture.completedStage(LogCondition.COMPLETE);
  }

  static CompletionStage<LogCondition> logConditionOf(Engine engine, Task task) {
    return engine instanceof ExtendedEngine extended
        ? extended.logCondition(task)
        : CompletableFuture.completedStage(LogCondition.COMPLETE);
  }

  static Optional<CsiHost> csiOf(Engine engine) {
    return engine instanceof ExtendedEngine extended ? extended.csi() : Optional.empty();
  }

  static void reportMountWaitsOf(Engine engine, MountWaits waits) {
    if (engine instanceof ExtendedEngine extended) {
      extended.reportMountWaits(waits);
    }
  }
}
