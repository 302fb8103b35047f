package dev.swarm.core.orchestration.drain;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.service.MountWarnings;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.PathHomes;
import dev.swarm.core.data.volume.VolumeRemedy;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Neighbors;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.PendingTask;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.VolumeLeft;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Refuses a drain whose predicted effect on the tasks the request does not accept, and warns about
 * effects that cannot be predicted.
 */
public final class DrainRisks {
  private static final int NAMES_MAX = 3;

  private final Snapshot snapshot;
  private final DrainNodeRequest request;
  private final NodeId node;
  private final Map<String, Boolean> pinnedServices = new HashMap<>();

  private DrainRisks(Snapshot snapshot, DrainNodeRequest request) {
    this.snapshot = snapshot;
    this.request = request;
    node = new NodeId(request.getNodeId());
  }

  /** Whether the request accepts every effect, so that no prediction is needed. */
  public static boolean areAccepted(DrainNodeRequest request) {
    return request.getAllowPending() && acceptsVolumes(request);
  }

  static boolean acceptsVolumes(DrainNodeRequest request) {
    return request.getLeaveVolumes() || request.getStopPinned() || request.getMoveVolumes();
  }

  /**
   * Returns the refusal, which names the affected tasks and the flags that accept the effect.
   *
   * @param prediction the simulated outcome of draining the request's node
   */
  public static Optional<Rejection> refusal(
      Snapshot snapshot, DrainNodeRequest request, Prediction prediction) {
    return new DrainRisks(snapshot, request).refusal(prediction);
  }

  /**
   * Returns a warning for each service that the drain would move away from a writable bind mount.
   *
   * @param stopPinned whether pinned tasks wait for the node instead of moving
   */
  public static List<String> warnings(Snapshot snapshot, NodeId node, boolean stopPinned) {
    DrainRisks risks =
        new DrainRisks(snapshot, DrainNodeRequest.newBuilder().setNodeId(node.value()).build());
    boolean leavesData = snapshot.nodes().find(node).filter(Node::isDrainedWithoutData).isPresent();
    return risks
        .replicatedServices()
        .filter(service -> !risks.hasHostPath(service))
        .filter(service -> leavesData || !PathHomes.appliesTo(snapshot, service))
        .flatMap(service ->
            MountWarnings.ofMove(service.spec())
                .filter(_ ->
                    !(stopPinned
                        ? risks.isPinned(service.name())
                        : risks.matchesNoOtherNode(service)))
                .stream())
        .sorted()
        .toList();
  }

  /**
   * Returns the replicas that a drain of the node stopped after {@code since} and that now fit on
   * no node, except pinned ones. A prediction misses them if another node fails during the drain.
   */
  public static List<String> stranded(Snapshot snapshot, NodeId node, Instant since) {
    DrainRisks risks =
        new DrainRisks(snapshot, DrainNodeRequest.newBuilder().setNodeId(node.value()).build());
    return snapshot
        .tasksOnInOrder(node)
        .filter(task -> task.attempt().cause().equals(new Cause.Drained(node)))
        .filter(
            task -> task.slot() instanceof Slot.Replica && !task.meta().updatedAt().isBefore(since))
        .flatMap(task -> snapshot.tasksIn(task.serviceId(), task.slot()).stream())
        .filter(next -> next.isUnscheduled() && !next.status().err().isEmpty())
        .filter(next -> !risks.isPinned(next.template().service().getName()))
        .map(next -> next.template().service().getName() + "." + next.slot())
        .distinct()
        .toList();
  }

  private Stream<Service> replicatedServices() {
    return snapshot.tasksOn(node).load().perService().keys().stream()
        .flatMap(id -> snapshot.services().find(id).stream())
        .filter(service -> !service.mode().isGlobal());
  }

  private Optional<Rejection> refusal(Prediction prediction) {
    List<String> problems = new ArrayList<>();
    List<String> remedies = new ArrayList<>();
    List<VolumeLeft> volumes =
        acceptsVolumes(request) ? List.of() : prediction.getVolumesLeftList();
    List<PendingTask> pending =
        prediction.getPendingList().stream()
            .filter(task -> !isAccepted(task))
            .filter(
                task -> volumes.stream().noneMatch(left -> left.getTask().equals(task.getTask())))
            .toList();
    if (!volumes.isEmpty()) {
      List<String> names =
          volumes.stream().flatMap(left -> left.getVolumesList().stream()).distinct().toList();
      problems.add(
          "%s would leave local %s %s behind"
              .formatted(
                  summary(volumes.stream().map(VolumeLeft::getTask).toList()),
                  names.size() == 1 ? "volume" : "volumes",
                  summary(names)));
      remedies.add("--move-volumes to move tasks with their data");
      remedies.add("--leave-volumes to move tasks without their data");
    }
    if (!pending.isEmpty()) {
      problems.add(
          "%s would stay pending: %s"
              .formatted(
                  summary(pending.stream().map(PendingTask::getTask).toList()),
                  predictedReason(pending.getFirst())));
    }
    List<String> separations = separations();
    problems.addAll(separations);
    if (!pending.isEmpty() || !separations.isEmpty()) {
      remedies.add("--allow-pending to stop tasks that fit nowhere else");
    }
    if (!volumes.isEmpty() || pending.stream().anyMatch(this::isPinned)) {
      remedies.add(
          "--stop-pinned to stop tasks that are tied to the node until it is active again");
    }
    if (prediction.getIncomplete()) {
      problems = List.of("its effect cannot be predicted: " + prediction.getIncompleteReason());
      remedies = List.of("--allow-pending with --leave-volumes or --stop-pinned to skip the check");
    }
    if (problems.isEmpty()) {
      return Optional.empty();
    }
    // Only the problems are shortened, so that the remedies are always complete.
    Rejection refused =
        Refuse.precondition(
            "cannot drain node %s: %s"
                .formatted(snapshot.nodeName(node), String.join("; ", problems)));
    return Optional.of(
        new Rejection(refused.kind(), refused.message() + ". Use " + String.join("; ", remedies)));
  }

  /** The prediction assumes the drain, so it advises activating a node that is still active. */
  private String predictedReason(PendingTask task) {
    String activate = VolumeRemedy.ACTIVATE_NODE.suffix(NodeNames.argument(snapshot, node));
    int remedy = task.getReason().indexOf(activate);
    return remedy < 0 ? task.getReason() : task.getReason().substring(0, remedy);
  }

  private boolean isAccepted(PendingTask task) {
    return request.getAllowPending()
        || task.getAlreadyPending()
        || task.getGlobal()
        || (request.getStopPinned() && isPinned(task));
  }

  private boolean isPinned(PendingTask task) {
    return isPinned(task.getService());
  }

  private boolean isPinned(String name) {
    Boolean pinned = pinnedServices.putIfAbsent(name, false); // ends a cycle of --with rules
    if (pinned == null) {
      pinned =
          snapshot
              .serviceNamed(name)
              .filter(service -> isTied(service) || followsPinned(service))
              .isPresent();
      pinnedServices.put(name, pinned);
    }
    return pinned;
  }

  private boolean followsPinned(Service service) {
    return Neighbors.targets(snapshot, service.id()).anyMatch(target -> isPinned(target.name()));
  }

  /**
   * Describes the pinned services that could not return, because a service they need moves away.
   */
  private List<String> separations() {
    if (!request.getStopPinned() || request.getAllowPending()) {
      return List.of();
    }
    return replicatedServices()
        .flatMap(service ->
            Neighbors.targets(snapshot, service.id())
                .filter(target ->
                    !target.mode().isGlobal()
                        && !isPinned(target.name())
                        && isPinned(service.name()))
                .map(target ->
                    "%s could not start on the node again, because it must run with %s, which would move away"
                        .formatted(service.name(), target.name())))
        .sorted()
        .toList();
  }

  /**
   * Whether the service has a local volume or a tracked host path, or its constraints match no
   * other node.
   */
  private boolean isTied(Service service) {
    return Storage.of(service.template().spec()) == Storage.LOCAL
        || new VolumeRule(snapshot).hasData(service)
        || hasHostPath(service)
        || matchesNoOtherNode(service);
  }

  private boolean hasHostPath(Service service) {
    return new HostPathRule(snapshot, service).limits().home().isPresent();
  }

  private boolean matchesNoOtherNode(Service service) {
    return snapshot.nodes().stream()
        .noneMatch(other ->
            !other.id().equals(node) && Filters.select(other, service.template().policy()));
  }

  private static String summary(List<String> names) {
    String first = String.join(", ", names.subList(0, Math.min(names.size(), NAMES_MAX)));
    return names.size() > NAMES_MAX
        ? "%s and %d more".formatted(first, names.size() - NAMES_MAX)
        : first;
  }
}
