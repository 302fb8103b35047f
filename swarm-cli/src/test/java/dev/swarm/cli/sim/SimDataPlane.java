package dev.swarm.cli.sim;

import dev.swarm.core.network.view.NetworkView;
import dev.swarm.worker.network.DataPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Simulates a worker's kernel network state, which applies changes after a random delay. The state
 * survives an agent restart. After a machine crash, only the desired state remains.
 */
final class SimDataPlane implements DataPlane {
  private final Simulation simulation;
  private final SimWorkerHost host;
  private final SimRandom simRandom;
  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
  private final Collection<Long> rewinds = new ArrayList<>();
  private NetworkView wanted = NetworkView.EMPTY;
  private NetworkView applied = NetworkView.EMPTY;
  private int generation;
  private boolean busy;

  /** The host's own addresses, with their prefix lengths. */
  List<String> hostNetworks = List.of();

  SimDataPlane(Simulation simulation, SimWorkerHost host, SimRandom simRandom) {
    this.simulation = simulation;
    this.host = host;
    this.simRandom = simRandom;
  }

  @Override
  public List<String> hostNetworks() {
    return hostNetworks;
  }

  NetworkView applied() {
    return applied;
  }

  @Override
  public NetworkView wanted() {
    return wanted;
  }

  @Override
  public CompletionStage<Void> want(NetworkView view) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    if (view.index() < wanted.index() && !useRewind(view.index())) {
      simulation.reportViolation(
          "the networks of %s went back from index %d to %d"
              .formatted(host, wanted.index(), view.index()));
    }
    wanted = view;
    waiting.add(done);
    apply();
    return done;
  }

  /** A forced new cluster continues from its survivor's index, so the view may go back once. */
  void allowRewindTo(long index) {
    rewinds.add(index);
  }

  private boolean useRewind(long index) {
    return rewinds.stream()
        .filter(floor -> floor <= index)
        .max(Long::compare)
        .map(rewinds::remove)
        .orElse(false);
  }

  private void apply() {
    if (busy || waiting.isEmpty()) {
      return;
    }
    busy = true;
    int mine = generation;
    NetworkView next = wanted;
    List<CompletableFuture<Void>> followers = List.copyOf(waiting);
    waiting.clear();
    Duration takes = simRandom.percent(90) ? simRandom.millis(1, 60) : simRandom.millis(60, 4000);
    simulation
        .time()
        .after(
            takes,
            () -> {
              if (generation == mine) {
                applied = next;
                busy = false;
                followers.forEach(follower -> follower.complete(null));
                apply();
              }
            });
  }

  void crash() {
    generation++;
    busy = false;
    waiting.clear();
    applied = NetworkView.EMPTY;
  }
}
