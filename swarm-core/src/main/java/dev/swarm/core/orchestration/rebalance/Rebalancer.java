package dev.swarm.core.orchestration.rebalance;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.HostPathLimits.Limit;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.AutoRebalance;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.orchestration.TaskMoves;
import dev.swarm.core.placement.filter.Room;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.RebalanceRequest;
import dev.swarm.v1.SkippedService;
import docker.swarmkit.v1.TaskSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles {@code swarm rebalance}. Planning visits every node for each service, so it runs off the
 * control loop, and the resulting decision only confirms that the services have not changed.
 */
public final class Rebalancer {
  private final Instant now;
  private final boolean named;
  private final Map<Service, List<PlannedMove>> planned = new LinkedHashMap<>();
  private final List<SkippedService> skipped = new ArrayList<>();
  private final Map<NodeId, Integer> departing = new HashMap<>();

  /** The state with the replacements planned so far, so that no capacity is promised twice. */
  private Snapshot reserved;

  private int count;

  private Rebalancer(Snapshot snapshot, boolean named, Instant now) {
    this.reserved = snapshot;
    this.named = named;
    this.now = now;
  }

  /** Plans the moves for {@code snapshot}, and returns the decision that starts them. */
  public static Decision<MovePlan> plan(Snapshot snapshot, RebalanceRequest request, Instant now) {
    Optional<Rejection> wrong =
        request.getServiceIdsList().stream()
            .flatMap(id -> refusal(snapshot, id).stream())
            .findFirst()
            .or(() -> request.getDryRun() ? Optional.empty() : refusal(snapshot));
    return Refuse.unless(
        wrong,
        () -> {
          Rebalancer rebalancer = new Rebalancer(snapshot, request.getServiceIdsCount() > 0, now);
          selected(snapshot, request).forEach(rebalancer::add);
          return (draft, context) -> rebalancer.decide(draft, context.now(), request.getDryRun());
        });
  }

  private static Optional<Rejection> refusal(Snapshot snapshot) {
    return MoveRequests.refusal(snapshot, "rebalance");
  }

  private static Optional<Rejection> refusal(Snapshot snapshot, String id) {
    Service service = snapshot.services().get(new ServiceId(id));
    if (service == null) {
      return Optional.of(Refuse.notFound("service", id));
    }
    return isReplicated(service)
        ? Optional.empty()
        : Optional.of(
            Refuse.invalid(
                "cannot rebalance service %s: only services in replicated mode can be rebalanced"
                    .formatted(service.name())));
  }

  private static boolean isReplicated(Service service) {
    return service.mode() instanceof ServiceMode.Replicated;
  }

  private static List<Service> selected(Snapshot snapshot, RebalanceRequest request) {
    return (request.getServiceIdsCount() == 0
            ? snapshot.services().stream()
                .filter(Rebalancer::isReplicated)
                .filter(service -> !Sidecars.isSidecar(service))
            : request.getServiceIdsList().stream()
                .distinct()
                .flatMap(id -> snapshot.services().find(new ServiceId(id)).stream()))
        .sorted(Comparator.comparing(Service::name))
        .toList();
  }

  private void add(Service service) {
    ReplicaLayout layout = ReplicaLayout.of(reserved, service);
    if (layout.unsettled().isPresent()) {
      skipped.add(skip(service, layout.unsettled().get()));
      return;
    }
    List<PlannedMove> moves =
        new ServiceBalancer(reserved, service, layout, now).plan(node -> true, departing);
    if (moves.isEmpty()) {
      return;
    }
    Optional<String> pinned = storageObstacle(service);
    int room = MoveRequests.MOVES_MAX - count;
    if (pinned.isPresent()) {
      skipped.add(skip(service, pinned.get()));
      return;
    }
    if (moves.size() > room) {
      skipped.add(
          skip(
              service,
              "%d moves are left for the next run, because one run makes at most %d"
                  .formatted(moves.size() - room, MoveRequests.MOVES_MAX)));
      moves = moves.subList(0, room);
    }
    if (!moves.isEmpty()) {
      planned.put(service, moves);
      reserve(moves);
    }
  }

  private Optional<String> storageObstacle(Service service) {
    for (Service sidecar : Sidecars.allOf(reserved, service)) {
      Optional<String> obstacle = ownStorageObstacle(sidecar);
      if (obstacle.isPresent()) {
        return Optional.of("it stays with its sidecar " + sidecar.name() + ": " + obstacle.get());
      }
    }
    return ownStorageObstacle(service);
  }

  private Optional<String> ownStorageObstacle(Service service) {
    TaskSpec spec = service.template().spec();
    if (Storage.of(spec) == Storage.LOCAL || new VolumeRule(reserved).hasData(service)) {
      return Optional.of("its tasks use the local " + Storage.describeLocal(spec));
    }
    Optional<Limit> home = new HostPathRule(reserved, service).limits().home();
    if (home.isPresent()) {
      return Optional.of("its tasks stay on node " + home.get().describe(reserved));
    }
    // Only the operator knows whether a host directory is shared between nodes.
    boolean asked = named || AutoRebalance.delay(service.spec()).isPresent();
    return Storage.writtenHostPath(spec)
        .filter(_ -> !asked)
        .map(
            "its tasks write to the host path %s; name the service to move them anyway"::formatted);
  }

  private static SkippedService skip(Service service, String reason) {
    return SkippedService.newBuilder().setService(service.name()).setReason(reason).build();
  }

  private void reserve(List<PlannedMove> moves) {
    List<Change> changes = new ArrayList<>();
    Map<NodeId, Room> rooms = new HashMap<>();
    for (PlannedMove move : moves) {
      Task task = move.task();
      Room room = rooms.computeIfAbsent(move.target(), node -> room(node, task.serviceId()));
      TaskId id = new TaskId("planned-" + count++);
      changes.add(
          new Change.CreateTask(
              id, task.serviceId(), task.slot(), NodeId.NONE, TaskState.RUNNING, false));
      changes.add(
          new Change.AssignTask(id, move.target(), List.of(), room.take(task.template().policy())));
      departing.merge(task.node(), 1, Integer::sum);
    }
    reserved = reserved.apply(reserved.index() + 1, now, changes).snapshot();
  }

  private Room room(NodeId node, ServiceId service) {
    return new Room(
        reserved.nodes().find(node).orElseThrow(), reserved.tasksOn(node).load(), service);
  }

  private Verdict<MovePlan> decide(Snapshot draft, Instant at, boolean dryRun) {
    MovePlan.Builder plan =
        MovePlan.newBuilder().setStartedAtMillis(at.toEpochMilli()).addAllSkipped(skipped);
    List<Change> changes = new ArrayList<>();
    planned.forEach((service, moves) -> {
      if (!isUnchanged(draft, service, moves)) {
        plan.addSkipped(skip(service, "it changed while the moves were planned"));
        return;
      }
      for (PlannedMove move : moves) {
        plan.addMoves(MoveRequests.describe(draft, move.task(), move.target()));
        changes.add(TaskMoves.rebalance(move.task(), move.target()));
      }
    });
    MovePlan reply = plan.build();
    return Verdict.accept(dryRun ? List.of() : changes, snapshot -> reply);
  }

  private static boolean isUnchanged(Snapshot draft, Service service, List<PlannedMove> moves) {
    Service current = draft.services().get(service.id());
    return current != null
        && current.spec().equals(service.spec())
        && draft.tasksOf(service.id()).moves().isEmpty()
        && moves.stream()
            .allMatch(move ->
                draft
                    .tasks()
                    .find(move.task().id())
                    .filter(task -> TaskMoves.canMove(draft, task))
                    .isPresent());
  }
}
