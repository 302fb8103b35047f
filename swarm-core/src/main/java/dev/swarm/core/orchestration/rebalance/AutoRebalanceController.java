package dev.swarm.core.orchestration.rebalance;

import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.AutoRebalance;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.orchestration.TaskMoves;
import dev.swarm.core.orchestration.bootstrap.Copies;
import dev.swarm.core.orchestration.rebalance.AutoRebalanceController.RebalanceKey;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The controller that rebalances services with {@code --rebalance-after}, and by default the
 * embedded services of {@link Copies}.
 *
 * <p>It checks each such service on a timer instead of reacting to node changes, so other services
 * cost nothing. The interval is never longer than the service's delay, so a returning node is seen
 * before it is due.
 */
public final class AutoRebalanceController implements Controller<RebalanceKey> {
  private static final Duration INTERVAL_MAX = Duration.ofMinutes(1);

  /** How long a node gets no moves after one of the service's tasks failed on it. */
  private static final Duration FAILURE_HOLD = Duration.ofHours(1);

  /** The work queue key for rebalancing one service. */
  public record RebalanceKey(ServiceId service) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "rebalancing of service "
          + snapshot.services().find(service).map(Service::name).orElse(service.value());
    }
  }

  @Override
  public Class<RebalanceKey> keys() {
    return RebalanceKey.class;
  }

  @Override
  public Stream<RebalanceKey> all(Snapshot snapshot) {
    return snapshot.services().stream()
        .filter(service -> delay(service).isPresent())
        .map(Service::id)
        .sorted()
        .map(RebalanceKey::new);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super RebalanceKey> wake) {
    for (Delta.Changed<Service> changed : delta.services()) {
      if (delay(changed.latest()).isPresent()) {
        wake.accept(new RebalanceKey(changed.latest().id()));
      }
    }
    if (delta.nodes().stream()
        .anyMatch(node ->
            Copies.isCopy(node.latest()) && node.before().filter(Copies::isCopy).isEmpty())) {
      all(now).forEach(wake);
    }
  }

  private static boolean spreadsByDefault(Service service) {
    return EmbeddedService.isReplicated(service.spec())
        && !service.spec().getAnnotations().containsLabels(AutoRebalance.LABEL);
  }

  private static Optional<Duration> delay(Service service) {
    return (spreadsByDefault(service)
            ? Optional.of(Copies.SPREAD_AFTER)
            : AutoRebalance.delay(service.spec()))
        .filter(duration -> Storage.of(service.template().spec()) != Storage.LOCAL);
  }

  @Override
  public Plan reconcile(Snapshot snapshot, RebalanceKey key, Instant now) {
    Service service = snapshot.services().get(key.service());
    Duration delay = service == null ? null : delay(service).orElse(null);
    if (service == null || delay == null) {
      return Plan.NOTHING;
    }
    Instant stable =
        spreadsByDefault(service) ? Copies.stableSince(snapshot).orElse(null) : Instant.EPOCH;
    if (stable == null) {
      return Plan.NOTHING;
    }
    Plan.Builder plan = Plan.builder().wakeAt(now.plus(delay)).wakeAt(now.plus(INTERVAL_MAX));
    if (stable.isAfter(now.minus(delay))) {
      return plan.wakeAt(stable.isAfter(now) ? Instant.MAX : stable.plus(delay)).build();
    }
    List<PlannedMove> moves = moves(snapshot, service, delay, now);
    // Waiting for all targets keeps nodes that return one after another from causing extra moves.
    Instant due =
        moves.stream()
            .flatMap(move -> snapshot.nodes().find(move.target()).stream())
            .map(node -> node.meta().updatedAt().plus(delay))
            .max(Instant::compareTo)
            .orElse(Instant.MAX);
    if (due.isAfter(now)) {
      return plan.wakeAt(due).build();
    }
    for (PlannedMove move : moves.subList(0, Math.min(moves.size(), Plan.COMMANDS_MAX))) {
      plan.add(
          new Command.Make(
              TaskMoves.rebalance(move.task(), move.target()), Cause.Plain.REBALANCED));
    }
    return plan.build();
  }

  private static List<PlannedMove> moves(
      Snapshot snapshot, Service service, Duration delay, Instant now) {
    ReplicaLayout layout = ReplicaLayout.of(snapshot, service);
    boolean sidecarHasData =
        Sidecars.allOf(snapshot, service).stream().anyMatch(new VolumeRule(snapshot)::hasData);
    if (layout.unsettled().isPresent()
        || sidecarHasData
        || MoveRequests.refusal(snapshot, "rebalance").isPresent()) {
      return List.of();
    }
    Map<NodeId, Instant> failures = recentFailures(snapshot, service, now);
    // A returning node reports the tasks that it lost as failed; those failures do not count.
    return new ServiceBalancer(snapshot, service, layout, now)
        .plan(
            node ->
                failures
                    .getOrDefault(node.id(), Instant.MIN)
                    .isBefore(node.status().since().plus(delay)),
            Map.of());
  }

  /** Returns when a task of the service last failed on each node, within the last hour. */
  private static Map<NodeId, Instant> recentFailures(
      Snapshot snapshot, Service service, Instant now) {
    Map<NodeId, Instant> failures = new HashMap<>();
    for (Slot slot : snapshot.tasksOf(service.id()).slots().keys()) {
      for (Task task : snapshot.tasksIn(service.id(), slot)) {
        if (MoveRequests.hasFailed(task) && task.endedAt().plus(FAILURE_HOLD).isAfter(now)) {
          failures.merge(task.node(), task.endedAt(), BinaryOperator.maxBy(Instant::compareTo));
        }
      }
    }
    return failures;
  }
}
