package dev.swarm.manager.micrometer;

import dev.swarm.core.PublicApi;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.AdviceLabels;
import dev.swarm.core.report.health.Advice;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.core.report.health.ManagerHealth;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.report.health.ServiceHealth;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.Manager;
import dev.swarm.v1.Problem;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Registers Micrometer gauges for cluster objects, counted on each scrape, and for the health
 * report, which the manager then renews every few seconds. As in Docker Engine, the object counts
 * are zero while no manager runs.
 */
@PublicApi
public final class ClusterGauges implements MeterBinder {
  private final Supplier<Optional<Manager>> manager;
  private volatile TaskCounts tasks = TaskCounts.of(Snapshot.EMPTY);

  /** Creates the gauges. {@code manager} supplies this node's manager, or empty while none runs. */
  public ClusterGauges(Supplier<Optional<Manager>> manager) {
    this.manager = manager;
  }

  /** Computed once per cluster state for all task gauges. */
  private record TaskCounts(Snapshot of, long[] byState) {
    static TaskCounts of(Snapshot state) {
      long[] counts = new long[TaskState.values().length];
      state.tasks().values().forEach(task -> counts[task.state().ordinal()]++);
      return new TaskCounts(state, counts);
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    for (Node.State state : Node.State.values()) {
      Gauge.builder("swarm.manager.nodes", () -> nodes(state))
          .description("The number of nodes")
          .tag("state", lower(state))
          .register(registry);
    }
    for (TaskState state : TaskState.values()) {
      Gauge.builder("swarm.manager.tasks.total", () -> tasks(state))
          .description("The number of tasks in the cluster object store")
          .tag("state", lower(state))
          .register(registry);
    }
    objects(registry, "services", state -> state.services().size());
    objects(registry, "networks", state -> state.networks().size());
    objects(registry, "secrets", state -> state.secrets().size());
    objects(registry, "configs", state -> state.configs().size());
    gauge(
        registry,
        "swarm.manager.leader",
        "Indicates if this manager node is a leader",
        () -> manager.get().filter(Manager::leads).isPresent() ? 1 : 0);
    gauge(
        registry,
        "swarm.manager.set.aside",
        "Objects, such as services and nodes, that the leader failed to reconcile because of an"
            + " internal error and will retry",
        () -> manager.get().map(one -> one.setAside().size()).orElse(0));
    gauge(
        registry,
        "swarm.manager.loop.queue",
        "API requests waiting for this manager to process them",
        () -> manager.get().map(Manager::waiting).orElse(0));
    health(registry);
    problems(registry);
    services(
        registry,
        "below.replicas",
        "Services that stay below their desired replica count",
        ServiceHealth::isBelowReplicas);
    services(registry, "crash.looping", "Services in a crash loop", ServiceHealth::isCrashLooping);
    services(
        registry,
        "update.paused",
        "Services whose update or rollback is paused",
        ServiceHealth::isUpdatePaused);
    nodesWith(
        registry,
        "network.failed",
        "Nodes that cannot apply the swarm's network configuration to their kernel",
        NodeCondition.Kind.NETWORK_FAILED);
    nodesWith(
        registry,
        "legacy.network",
        "Nodes where an earlier release left a local bridge network in place of an overlay network",
        NodeCondition.Kind.LEGACY_NETWORK);
    nodesWith(
        registry,
        "low.disk",
        "Nodes whose Docker Engine is low on disk space",
        NodeCondition.Kind.LOW_DISK);
  }

  private static String lower(Enum<?> state) {
    return state.name().toLowerCase(Locale.ROOT);
  }

  private static void gauge(
      MeterRegistry registry, String name, String description, Supplier<Number> value) {
    Gauge.builder(name, value).description(description).register(registry);
  }

  private void objects(MeterRegistry registry, String kind, ToDoubleFunction<Snapshot> count) {
    gauge(
        registry,
        "swarm.manager." + kind + ".total",
        "The number of " + kind + " in the cluster object store",
        () -> count.applyAsDouble(state()));
  }

  private Snapshot state() {
    return manager.get().map(one -> one.requests().snapshot()).orElse(Snapshot.EMPTY);
  }

  private long nodes(Node.State state) {
    return state().nodes().stream().filter(node -> node.status().state() == state).count();
  }

  private long tasks(TaskState state) {
    Snapshot now = state();
    TaskCounts counted = tasks;
    if (counted.of() != now) {
      counted = TaskCounts.of(now);
      tasks = counted;
    }
    return counted.byState()[state.ordinal()];
  }

  /** These gauges are NaN without a recent health report. */
  private void health(MeterRegistry registry) {
    health(
        registry,
        "status",
        "Swarm health status: 0 healthy, 1 degraded, 2 no quorum",
        check -> Optional.of(check.report().status().ordinal()));
    health(
        registry,
        "problems",
        "Number of problems that 'swarm health' reports",
        check -> Optional.of(check.report().problems().size()));
    health(
        registry,
        "managers",
        "Managers that are voting members of the Raft group",
        check -> Optional.of(check.report().quorum().managers()));
    health(
        registry,
        "managers.answering",
        "Managers that responded to the health check",
        check -> Optional.of(check.report().quorum().answering()));
    health(
        registry,
        "managers.spare",
        "Managers that can fail without loss of quorum",
        check -> Optional.of(check.report().quorum().spare()));
    health(
        registry,
        "tasks.pending",
        "Tasks that cannot be scheduled",
        check -> Optional.of(check.facts().pending().stream().mapToLong(one -> one.count()).sum()));
    health(
        registry,
        "tasks.waiting",
        "Tasks that wait for their Down node to return instead of being rescheduled",
        check -> Optional.of(check.facts().waits().stream().mapToLong(wait -> wait.tasks()).sum()));
    health(
        registry,
        "volumes.unresolved",
        "Copies of volumes on which a task started without its latest data",
        check -> Optional.of(check.facts().missingData().size()));
    health(
        registry,
        "commit.seconds",
        "Time that the slowest manager took to get an empty Raft entry committed during the health"
            + " check",
        check ->
            check.facts().managers().stream()
                .filter(ManagerHealth::serves)
                .flatMap(one -> one.answer().stream())
                .map(response -> seconds(response.commit().took()))
                .max(Double::compare));
    health(
        registry,
        "certificate.left.seconds",
        "Time until the earliest node certificate expiry, excluding Down nodes",
        check ->
            check.facts().nodes().stream()
                .filter(node -> node.state() != Node.State.DOWN)
                .flatMap(node -> node.certificateUntil().stream())
                .map(until -> seconds(Duration.between(check.facts().at(), until)))
                .min(Double::compare));
    health(
        registry,
        "clock.skew.seconds",
        "Largest offset between a node's clock and the leader's clock",
        check ->
            check.facts().nodes().stream()
                .flatMap(node -> node.beat().stream())
                .flatMap(heartbeat -> heartbeat.clockAhead().stream())
                .map(ahead -> seconds(ahead.abs()))
                .max(Double::compare));
    health(
        registry,
        "disk.free.bytes",
        "Free space on the disk that holds the Raft log, on the manager with the least free space",
        check -> disks(check).map(ManagerHealth.Disk::freeBytes).min(Long::compare));
    health(
        registry,
        "log.bytes",
        "Size of the largest Raft log among the managers",
        check -> disks(check).map(ManagerHealth.Disk::logBytes).max(Long::compare));
  }

  private void problems(MeterRegistry registry) {
    for (ProblemKind kind : ProblemKind.values()) {
      Gauge.builder(
              "swarm.health.problem",
              () ->
                  lastCheck()
                      .map(HealthCheckResult::diagnosis)
                      .map(found ->
                          AdviceLabels.KINDS.contains(kind.id()) ? advice() : found.problems())
                      .map(found -> (double) found.stream().filter(kind::matches).count())
                      .orElse(Double.NaN))
          .description("Problems of one kind that 'swarm health' reports")
          .tags("kind", kind.id(), "severity", lower(kind.severity()))
          .register(registry);
    }
    health(
        registry,
        "backup.age.seconds",
        "Time since the last backup of the swarm",
        check ->
            check
                .diagnosis()
                .lastBackup()
                .map(at -> seconds(Duration.between(at, check.facts().at()))));
  }

  private List<Problem> advice() {
    return manager.get().map(own -> Advice.of(own.requests().snapshot())).orElse(List.of());
  }

  private Optional<HealthCheckResult> lastCheck() {
    return manager.get().flatMap(Manager::monitoredHealth);
  }

  private void services(
      MeterRegistry registry, String name, String description, Predicate<ServiceHealth> affected) {
    health(
        registry,
        "services." + name,
        description,
        check -> Optional.of(check.facts().services().stream().filter(affected).count()));
  }

  private void nodesWith(
      MeterRegistry registry, String name, String description, NodeCondition.Kind kind) {
    health(
        registry,
        "nodes." + name,
        description,
        check ->
            Optional.of(
                check.facts().nodes().stream()
                    .filter(node -> node.conditions().stream().anyMatch(c -> c.kind() == kind))
                    .count()));
  }

  private static Stream<ManagerHealth.Disk> disks(HealthCheckResult check) {
    return check.facts().managers().stream()
        .flatMap(one -> one.answer().stream())
        .map(ManagerHealth.Answer::disk)
        .filter(disk -> disk.sizeBytes() > 0);
  }

  private static double seconds(Duration time) {
    return time.toNanos() / 1e9;
  }

  private void health(
      MeterRegistry registry,
      String name,
      String description,
      Function<HealthCheckResult, Optional<? extends Number>> metric) {
    gauge(
        registry,
        "swarm.health." + name,
        description,
        () ->
            lastCheck()
                .<Number>flatMap(check -> metric.apply(check).map(number -> number))
                .orElse(Double.NaN));
  }
}
