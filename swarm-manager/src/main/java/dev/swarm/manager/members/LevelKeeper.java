package dev.swarm.manager.members;

import dev.swarm.core.control.cluster.FeatureLevels;
import dev.swarm.core.plan.Requests;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.Reason;
import dev.swarm.core.port.ReplicatedLog;
import dev.swarm.core.port.ReplicatedLog.Peer;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster's Raft log format version ("feature level") once every voting manager reports
 * that it supports a higher one. An unresponsive manager delays this. Runs on the leader, on an
 * event loop.
 */
public final class LevelKeeper implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(LevelKeeper.class);
  private static final Duration EVERY = Duration.ofSeconds(5);

  private final ReplicatedLog log;
  private final Requests requests;
  private final EventLoop events;
  private final String self;
  private final int known;
  private final Function<Peer, CompletionStage<Integer>> ask;
  private boolean leading; // on the event loop
  private boolean asking; // on the event loop

  /**
   * Creates the upgrader on manager {@code self}, which supports Raft log format versions up to
   * {@code known}. {@code ask} fetches another manager's highest version.
   */
  public LevelKeeper(
      ReplicatedLog log,
      Requests requests,
      EventLoop events,
      String self,
      int known,
      Function<Peer, CompletionStage<Integer>> ask) {
    this.log = log;
    this.requests = requests;
    this.events = events;
    this.self = self;
    this.known = known;
    this.ask = ask;
  }

  @Override
  public void leading(boolean leads) {
    events.execute(() -> {
      leading = leads;
      checkLevels();
    });
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    // The cluster may have been initialized, or its level cap lifted.
    if (deltas.stream().anyMatch(delta -> !delta.clusters().isEmpty())) {
      events.execute(this::checkLevels);
    }
  }

  private void checkLevels() {
    if (!leading || asking || !FeatureLevels.couldRise(requests.snapshot(), known)) {
      return;
    }
    asking = true;
    List<Peer> members = log.peers();
    List<CompletableFuture<Integer>> answers =
        members.stream()
            .map(peer ->
                peer.id().equals(self)
                    ? CompletableFuture.completedFuture(known)
                    : ask.apply(peer).toCompletableFuture())
            .toList();
    var _ =
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
            .thenApply(all -> answers.stream().map(CompletableFuture::join).toList())
            .whenComplete((levels, failure) ->
                events.execute(() -> onLevelsReceived(members, levels, failure)));
  }

  private void onLevelsReceived(List<Peer> asked, List<Integer> levels, Throwable failure) {
    // A manager that joined in the meantime may support only a lower level.
    if (failure != null || !asked.equals(log.peers())) {
      LOG.debug(
          "not raising the feature level (Raft log format version): not every manager responded",
          failure);
      scheduleRecheck();
      return;
    }
    int before = requests.snapshot().featureLevel();
    requests
        .submit(FeatureLevels.raise(levels))
        .whenComplete((level, refused) -> {
          if (refused != null) {
            LOG.warn(
                "the swarm's feature level (Raft log format version) cannot be raised yet: {}",
                Reason.of(refused));
          } else if (level > before) {
            LOG.info(
                "all managers support feature level {} (Raft log format version), which the"
                    + " swarm now uses: nodes that run older versions can no longer be"
                    + " managers",
                level);
          }
          scheduleRecheck();
        });
  }

  private void scheduleRecheck() {
    events.schedule(
        EVERY,
        () -> {
          asking = false;
          checkLevels();
        });
  }
}
