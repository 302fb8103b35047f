package dev.swarm.manager.operation.volume;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Backoff;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.csi.DriverCalls;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.v1.DriverCall;
import dev.swarm.v1.DriverResult;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the calls of {@link DriverCalls} while this manager leads. A volume has one call at a time,
 * and never waits for another volume. A failed call is repeated with exponential backoff.
 */
public final class ClusterVolumeRunner extends LeaderListener {
  private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(20));

  /** Longer than the node's own limit, so that the node gives up first, and reports why. */
  private static final Duration TIME_LIMIT = DriverCalls.TIME_LIMIT.plusSeconds(15);

  private static final Logger LOG = LoggerFactory.getLogger(ClusterVolumeRunner.class);

  private final AgentRequests agents;
  private final NodeId self;
  private final EventLoop events;

  // Confined to the event loop.
  private final SortedMap<String, Work> unsettled = new TreeMap<>();
  private volatile boolean hasWork;

  /** The calls of one volume. */
  private static final class Work {
    private final Map<DriverCall, Retry> retries = new HashMap<>();
    private boolean calling;
  }

  private static final class Retry {
    private int failures;
    private Duration delay = RETRIES.first();
    private boolean waiting;
  }

  public ClusterVolumeRunner(Requests state, AgentRequests agents, NodeId self, EventLoop events) {
    super(state);
    this.agents = agents;
    this.self = self;
    this.events = events;
  }

  @Override
  public void restored(Snapshot snapshot) {
    advanceSoon(ClusterVolumes.all(snapshot).map(ClusterVolume::name).toList());
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (leads() && (hasWork || !snapshot.table(StoredKinds.CLUSTER_VOLUMES).isEmpty())) {
      advanceSoon(
          deltas.stream()
              .flatMap(delta -> delta.of(StoredKinds.CLUSTER_VOLUMES).stream())
              .map(changed -> changed.latest().name())
              .toList());
    }
  }

  private void advanceSoon(List<String> changed) {
    if (hasWork || !changed.isEmpty()) {
      hasWork = true;
      events.execute(() -> {
        changed.forEach(name -> unsettled.computeIfAbsent(name, _ -> new Work()));
        advance();
      });
    }
  }

  private void advance() {
    Snapshot now = state.snapshot();
    for (Map.Entry<String, Work> entry : List.copyOf(unsettled.entrySet())) {
      Work work = entry.getValue();
      if (work.calling) {
        continue;
      }
      Optional<ClusterVolume> volume =
          ClusterVolumes.named(now, entry.getKey())
              .filter(found -> leads() && !DriverCalls.isSettled(found));
      if (volume.isEmpty()) {
        unsettled.remove(entry.getKey());
        continue;
      }
      List<DriverCall> due = DriverCalls.due(now, volume.get());
      work.retries.keySet().retainAll(due);
      due.stream()
          .filter(call -> !retry(work, call).waiting)
          .min(Comparator.comparingInt(call -> retry(work, call).failures))
          .ifPresent(call -> make(work, call));
    }
    hasWork = !unsettled.isEmpty();
  }

  private static Retry retry(Work work, DriverCall call) {
    return work.retries.computeIfAbsent(call, _ -> new Retry());
  }

  private void make(Work work, DriverCall call) {
    Retry retry = retry(work, call);
    work.calling = true;
    var _ =
        state
            // A linearizable read, so that a leader that has been replaced makes no call from its
            // outdated state.
            .read()
            .thenCompose(current -> send(current, call, retry.failures))
            .thenCompose(result -> state.submit(DriverCalls.record(call, result)))
            .whenCompleteAsync(
                (succeeded, failure) -> ended(work, retry, failure == null && succeeded),
                events::execute);
  }

  private CompletionStage<DriverResult> send(Snapshot now, DriverCall call, int failures) {
    String name = call.getSpec().getAnnotations().getName();
    if (ClusterVolumes.named(now, name)
        .filter(volume -> DriverCalls.due(now, volume).contains(call))
        .isEmpty()) {
      return CompletableFuture.failedStage(new CancellationException());
    }
    CompletionStage<DriverResult> answer;
    try {
      DriverCalls.Addressed to = DriverCalls.address(now, call, self, failures);
      answer = agents.ask(to.node(), DriverCalls.METHOD, to.call(), TIME_LIMIT);
    } catch (RejectedException e) {
      answer = CompletableFuture.failedStage(e);
    }
    return answer
        .exceptionally(failure ->
            DriverCalls.failure(DriverResult.Failure.UNKNOWN_OUTCOME, Reason.of(failure)))
        .whenComplete((result, failure) -> log(now, call, result, failures));
  }

  private static void log(Snapshot now, DriverCall call, DriverResult result, int failures) {
    String name = call.getSpec().getAnnotations().getName();
    if (result.getFailure() == DriverResult.Failure.NO_FAILURE) {
      LOG.info("cluster volume {}: the call to {} succeeded", name, DriverCalls.action(now, call));
    } else if (failures == 0) {
      LOG.warn(
          "cluster volume {}: cannot {}, retrying: {}",
          name,
          DriverCalls.action(now, call),
          Printable.of(result.getError()));
    }
  }

  private void ended(Work work, Retry retry, boolean succeeded) {
    work.calling = false;
    if (!succeeded) {
      retry.failures++;
      retry.waiting = true;
      var _ =
          events.schedule(
              retry.delay,
              () -> {
                retry.waiting = false;
                advance();
              });
      retry.delay = RETRIES.after(retry.delay);
    }
    advance();
  }
}
