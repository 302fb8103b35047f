package dev.swarm.cli.sim;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.EventLoop;
import dev.swarm.manager.dispatcher.SilencesAsked;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Simulates the call by which a manager polls the leader for the age of each node's last heartbeat.
 */
final class SimHeartbeatAgePoller implements EventLoop {
  private static final Duration LATENCY = Duration.ofMillis(5);

  private final Simulation simulation;
  private final SimManager.Process process;

  private SimHeartbeatAgePoller(Simulation simulation, SimManager.Process process) {
    this.simulation = simulation;
    this.process = process;
  }

  static SilencesAsked create(SimManager.Process process, Simulation simulation) {
    SimHeartbeatAgePoller heard = new SimHeartbeatAgePoller(simulation, process);
    return new SilencesAsked(heard, heard::ask, process.dispatcher()::leaderSaid);
  }

  private CompletionStage<Map<NodeId, Duration>> ask() {
    CompletableFuture<Map<NodeId, Duration>> answer = new CompletableFuture<>();
    Optional<SimManager.Process> leader =
        simulation.managers().stream()
            .flatMap(manager -> manager.process().stream())
            .filter(SimManager.Process::leads)
            .findFirst();
    if (leader.isEmpty()) {
      answer.completeExceptionally(new IOException("nobody leads"));
      return answer;
    }
    Runnable lost = () -> answer.completeExceptionally(new IOException("the leader is gone"));
    leader.get().atDeath(lost);
    var _ =
        leader
            .get()
            .dispatcher()
            .silences()
            .thenAccept(
                silences -> {
                  leader.get().forgetAtDeath(lost);
                  schedule(LATENCY, () -> answer.complete(silences));
                });
    return answer;
  }

  @Override
  public void execute(Runnable task) {
    schedule(Duration.ZERO, task);
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    return simulation
        .time()
        .schedule(
            delay,
            () -> {
              if (process.isAlive()) {
                task.run();
              }
            });
  }
}
