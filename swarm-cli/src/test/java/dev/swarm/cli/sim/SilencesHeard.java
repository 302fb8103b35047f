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
final class SilencesHeard implements EventLoop {
  private static final Duration WAY = Duration.ofMillis(5);

  private final World world;
  private final SimManager.Process process;

  private SilencesHeard(World world, SimManager.Process process) {
    this.world = world;
    this.process = process;
  }

  static SilencesAsked by(SimManager.Process process, World world) {
    SilencesHeard heard = new SilencesHeard(world, process);
    return new SilencesAsked(heard, heard::ask, process.dispatcher()::leaderSaid);
  }

  private CompletionStage<Map<NodeId, Duration>> ask() {
    CompletableFuture<Map<NodeId, Duration>> answer = new CompletableFuture<>();
    Optional<SimManager.Process> leader =
        world.managers().stream()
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
                  schedule(WAY, () -> answer.complete(silences));
                });
    return answer;
  }

  @Override
  public void execute(Runnable task) {
    schedule(Duration.ZERO, task);
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    return world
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
