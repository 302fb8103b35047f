package dev.swarm.core.report.health;

import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.proxy.ProxyReport;
import dev.swarm.core.orchestration.NodeWaits;
import dev.swarm.core.orchestration.bootstrap.Copies;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.MaintenanceRun;
import dev.swarm.v1.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out when a problem began, and whether the absence of a node explains it. */
final class ProblemOrigins {
  /** After a longer gap between two checks, a problem may have ended and begun again. */
  private static final Duration GAP_MAX = Duration.ofMinutes(2);

  private final HealthFacts facts;
  private final Snapshot state;
  private final Map<String, Long> nodesByName;
  private final Map<String, NodeHealth> nodes = new HashMap<>();
  private final Map<String, Problem> known = new HashMap<>();

  /** The objects of the nodes that are reported as down, or are under maintenance. */
  private final Map<NodeId, String> absent = new LinkedHashMap<>();

  ProblemOrigins(HealthFacts facts, Snapshot state, Optional<HealthCheckResult> previous) {
    this.facts = facts;
    this.state = state;
    nodesByName =
        facts.nodes().stream()
            .collect(Collectors.groupingBy(NodeHealth::name, Collectors.counting()));
    for (NodeHealth node : facts.nodes()) {
      String name = nameOf(node.id(), node.name());
      nodes.put(name, node);
      boolean down = node.state() == Node.State.DOWN || node.state() == Node.State.DISCONNECTED;
      if ((down && !node.drained() && !Copies.hasDeparted(state, node.id()))
          || isMaintained(node.id())) {
        absent.put(node.id(), ProblemKind.NODE_DOWN.object(name));
      }
    }
    previous
        .filter(last -> last.facts().at().plus(GAP_MAX).isAfter(facts.at()))
        .ifPresent(last -> last.diagnosis().problems().forEach(this::remember));
    state.table(StoredKinds.ALERT_RECEIVERS).stream()
        .flatMap(receiver -> receiver.info().getOutbox().getAlertsList().stream())
        .filter(alert -> !alert.hasEndedAt())
        .forEach(alert -> remember(alert.getProblem()));
  }

  private void remember(Problem problem) {
    known.put(ProblemKind.key(problem), problem);
  }

  /** Whether the previous check found this problem, or a receiver has an open alert for it. */
  boolean isKnown(ProblemKind kind, String name) {
    return known.containsKey(
        ProblemKind.key(
            Problem.newBuilder().setKind(kind.id()).setObject(kind.object(name)).build()));
  }

  String nameOf(NodeId node, String name) {
    return nodesByName.getOrDefault(name, 0L) > 1 ? node.value() : name;
  }

  /** A run whose client has died stays RUNNING, so its timeout ends the excuse. */
  private boolean isMaintained(NodeId node) {
    return state
        .cluster()
        .map(cluster -> cluster.object().getMaintenance())
        .filter(run -> run.getState() == MaintenanceRun.State.RUNNING)
        .filter(run -> run.getCurrent().getNodeId().equals(node.value()))
        .map(run ->
            Durations.toJava(run.getCurrent().getSince())
                .plus(Durations.toJava(run.getOptions().getTimeout())))
        .filter(facts.at()::isBefore)
        .isPresent();
  }

  /** Sets when the problem began or, if the state does not show that, when it was first seen. */
  Problem withStart(Problem problem, ProblemKind kind, String name) {
    Problem earlier = known.get(ProblemKind.key(problem));
    Optional<Instant> start =
        (earlier == null
                ? recordedStarts(kind, name)
                : Stream.of(Durations.toJava(earlier.getSince())))
            .filter(time -> time.isAfter(Instant.EPOCH) && !time.isAfter(facts.at()))
            .min(Comparator.naturalOrder());
    return problem.toBuilder()
        .setSince(Durations.toWire(start.orElse(facts.at())))
        .setStartUnknown(earlier == null ? start.isEmpty() : earlier.getStartUnknown())
        .build();
  }

  private Stream<Instant> recordedStarts(ProblemKind kind, String name) {
    return switch (kind) {
      case NODE_DOWN, MANAGER_DOWN ->
          node(name).filter(node -> node.state() != Node.State.READY).map(NodeHealth::since);
      case CERTIFICATE_INVALID -> node(name).flatMap(node -> node.certificateUntil().stream());
      case TASKS_PENDING ->
          facts.pending().stream()
              .filter(tasks -> tasks.service().equals(name))
              .map(PendingTasks::since);
      case SERVICE_BELOW_REPLICAS, TASKS_WAITING ->
          missingReplicas(name).map(ReplicaSlotHealth::missingSince);
      case SERVICE_CRASH_LOOPING ->
          replicas(name)
              .filter(ReplicaSlotHealth::isCrashLooping)
              .flatMap(ReplicaSlotHealth::recentCrashes)
              .map(Task::endedAt);
      case RUN_FAILED, RUN_MISSED -> state.serviceNamed(name).stream().flatMap(this::endsOfBadRuns);
      case UPDATE_PAUSED ->
          state.serviceNamed(name).stream().map(service -> service.meta().updatedAt());
      case DOMAIN_FAILED -> ProxyReport.failingSince(state, name).stream();
      case BACKUP_OLD -> LastBackup.overdueAt(state).stream();
      default -> Stream.empty();
    };
  }

  /** Returns the object of the node that explains a problem; empty if none does. */
  String cause(ProblemKind kind, String name) {
    List<String> causes =
        switch (kind) {
          case MANAGER_DOWN, MANAGER_FAILING -> absences(node(name).map(NodeHealth::id));
          case ENGINE_DOWN, NODE_NETWORK_FAILED ->
              node(name).filter(NodeHealth::drained).map(health -> kind.object(name)).toList();
          case RESCHEDULING_HELD -> List.copyOf(absent.values());
          case TASKS_WAITING ->
              absences(
                  facts.waits().stream()
                      .filter(wait -> wait.serviceName().equals(name))
                      .map(NodeWaits.Wait::node));
          case SERVICE_BELOW_REPLICAS, TASKS_PENDING ->
              absences(missingReplicas(name).map(ReplicaSlotHealth::lastNode));
          case VOLUMES_UNUSABLE -> absences(dataNodes(name));
          default -> List.of();
        };
    // The empty string sorts first, so one unexplained replica makes it a problem of its own.
    return causes.stream().min(Comparator.naturalOrder()).orElse("");
  }

  private List<String> absences(Stream<NodeId> ids) {
    return ids.map(id -> absent.getOrDefault(id, "")).toList();
  }

  private Stream<NodeId> dataNodes(String name) {
    return state.serviceNamed(name).stream()
        .flatMap(service -> new VolumeRule(state).needed(service).stream())
        .flatMap(List::stream)
        .map(VolumeRule.Home::node);
  }

  private Stream<NodeHealth> node(String name) {
    return Stream.ofNullable(nodes.get(name));
  }

  private Stream<ReplicaSlotHealth> missingReplicas(String name) {
    return replicas(name).filter(replica -> replica.isDesired() && !replica.isRunning());
  }

  private Stream<Instant> endsOfBadRuns(Service job) {
    Stream<Instant> ofRuns =
        RunHealth.sinceSuccess(job)
            .map(run -> run.hasEndedAt() ? run.getEndedAt() : run.getScheduledAt())
            .map(Durations::toJava);
    return Stream.concat(ofRuns, RunHealth.failedTasks(state, job).stream().map(Task::endedAt));
  }

  private Stream<ReplicaSlotHealth> replicas(String name) {
    return state.serviceNamed(name).stream()
        .flatMap(service ->
            state.tasksOf(service.id()).slots().keys().stream()
                .map(slot -> new ReplicaSlotHealth(state, service, slot, facts.at())));
  }
}
