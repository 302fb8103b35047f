package dev.swarm.manager.raft.members;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.cluster.FeatureLevels;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.loop.CommitListener;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster's Raft log format version ("feature level") once every voting manager reports
 * that it supports a higher one. An unresponsive manager delays this. Runs on the leader, on an
 * event loop.
 *
 * <p>Below the minimum level, a majority of the voters is enough for that level. Without such a
 * majority, the leader hands over to an older manager.
 */
public final class LevelKeeper implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(LevelKeeper.class);
  private static final Duration EVERY = Duration.ofSeconds(5);
  private static final Duration EVERY_BELOW_MINIMUM = Duration.ofSeconds(1);

  /** How long an unresponsive voter can delay the transfer to an older manager. */
  private static final Duration YIELD_AFTER = Duration.ofSeconds(1);

  private static final int NO_ANSWER = 0;

  private final ReplicatedLog log;
  private final Requests requests;
  private final EventLoop events;
  private final String self;
  private final int known;
  private final Function<Peer, CompletionStage<Integer>> ask;
  private boolean leading; // on the event loop
  private boolean stallReported; // on the event loop
  private @Nullable Round round; // on the event loop

  /** One question to every voter. The round ends when the next one is due. */
  private static final class Round {
    private final List<Peer> voters;
    private final Map<Peer, Integer> levels = new HashMap<>();
    private boolean overdue;
    private boolean decided;

    Round(List<Peer> voters) {
      this.voters = voters;
    }

    int level(Peer voter) {
      return levels.getOrDefault(voter, NO_ANSWER);
    }

    List<Integer> known() {
      return voters.stream().map(this::level).toList();
    }
  }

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
  public void elected(boolean leads) {
    events.execute(() -> {
      leading = leads;
      round = null;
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
    if (!leading || round != null || !FeatureLevels.couldRise(requests.snapshot(), known)) {
      return;
    }
    Round started = new Round(log.peers());
    round = started;
    for (Peer voter : started.voters) {
      CompletionStage<Integer> answer =
          voter.id().equals(self) ? CompletableFuture.completedStage(known) : ask.apply(voter);
      answer.whenComplete((level, failure) -> {
        if (failure != null) {
          LOG.debug("manager {} did not report its feature level", voter.id(), failure);
        }
        events.execute(() -> {
          started.levels.put(voter, failure == null ? level : NO_ANSWER);
          decide(started);
        });
      });
    }
    if (FeatureLevels.isBelowMinimum(requests.snapshot())) {
      events.schedule(
          YIELD_AFTER,
          () -> {
            started.overdue = true;
            decide(started);
          });
    }
  }

  /** Acts on the answers so far, or waits for more. */
  private void decide(Round asked) {
    if (asked != round || asked.decided) {
      return;
    }
    Snapshot state = requests.snapshot();
    boolean complete = asked.levels.size() == asked.voters.size();
    Optional<Peer> older = olderVoter(state, asked);
    if (!asked.voters.equals(log.peers())) {
      // A manager that joined in the meantime may support only a lower level.
      recheckLater(asked);
    } else if (FeatureLevels.highest(state, asked.known()) > state.featureLevel()) {
      raise(state, asked);
    } else if (older.isPresent() && (complete || asked.overdue)) {
      yieldTo(older.get(), state);
      recheckLater(asked);
    } else if (complete) {
      reportStall(state);
      recheckLater(asked);
    }
  }

  /** Returns the voter that should lead a swarm below the minimum level. */
  private static Optional<Peer> olderVoter(Snapshot state, Round asked) {
    return asked.voters.stream()
        .filter(voter -> FeatureLevels.isBelowMinimum(state) && asked.level(voter) != NO_ANSWER)
        .filter(
            voter -> FeatureLevels.mayYieldTo(state, new NodeId(voter.id()), asked.level(voter)))
        .max(Comparator.comparingInt(asked::level));
  }

  private void raise(Snapshot before, Round asked) {
    asked.decided = true;
    requests
        .submit(FeatureLevels.raise(asked.known()))
        .whenComplete((level, refused) -> {
          if (refused != null) {
            LOG.warn(
                "the swarm's feature level (Raft log format version) cannot be raised yet: {}",
                Reason.of(refused));
            events.execute(() -> recheckLater(asked));
            return;
          }
          if (level > before.featureLevel()) {
            LOG.info(
                "{} managers support feature level {} (Raft log format version), which the"
                    + " swarm now uses: nodes that run older versions can no longer be managers",
                FeatureLevels.isBelowMinimum(before) ? "most" : "all",
                level);
          }
          events.execute(() -> recheck(asked));
        });
  }

  private void yieldTo(Peer older, Snapshot state) {
    LOG.info(
        "the swarm has feature level {}, and too few managers support level {}, which this version"
            + " needs to lead: transferring leadership to manager {}",
        state.featureLevel(),
        FeatureLevel.MINIMUM,
        older.id());
    log.transferLeadership(older.id())
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.warn(
                "cannot transfer leadership to manager {}: {}", older.id(), Reason.of(failure));
          }
        });
  }

  private void reportStall(Snapshot state) {
    if (FeatureLevels.isBelowMinimum(state) && !stallReported) {
      stallReported = true;
      LOG.warn("{}", FeatureLevels.belowMinimum(state).message());
    }
  }

  private void recheckLater(Round asked) {
    asked.decided = true;
    events.schedule(
        FeatureLevels.isBelowMinimum(requests.snapshot()) ? EVERY_BELOW_MINIMUM : EVERY,
        () -> recheck(asked));
  }

  private void recheck(Round asked) {
    if (asked == round) {
      round = null;
      checkLevels();
    }
  }
}
