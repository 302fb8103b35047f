package dev.swarm.core.loop.adopt;

import dev.swarm.core.loop.adopt.ClusterFacts.Engine;
import dev.swarm.core.loop.adopt.ClusterFacts.Host;
import dev.swarm.core.loop.adopt.ClusterFacts.Phase;
import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import dev.swarm.core.loop.adopt.ClusterStep.HostAction;
import dev.swarm.core.loop.adopt.ClusterStep.NodeAction;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides the next step of {@code swarm adopt --cluster}. The decision depends only on the record
 * and on observed facts, so an interrupted run continues wherever it ended.
 *
 * <p>Each method returns the first step that its goal still needs, or empty if the goal is reached.
 */
public final class ClusterPlanner {
  private final ClusterRecord record;
  private final ClusterFacts facts;
  private final ServicePins pins;
  private final Machine first;
  private final List<Machine> machines;

  private ClusterPlanner(ClusterRecord record, ClusterFacts facts) {
    this.record = record;
    this.facts = facts;
    pins = new ServicePins(record, facts);
    first = record.first();
    machines =
        record.machines().stream().filter(m -> m.equals(first) || !facts.isRemoved(m)).toList();
  }

  public static ClusterStep next(ClusterRecord record, ClusterFacts facts) {
    ClusterPlanner planner = new ClusterPlanner(record, facts);
    Optional<ClusterStep> step =
        switch (record.stage()) {
          case ClusterRecord.ADOPTING -> planner.adopt();
          case ClusterRecord.REVERTING -> planner.revert();
          case ClusterRecord.FINISHING -> planner.finish();
          default -> Optional.empty();
        };
    return step.orElseGet(ClusterStep.Done::new);
  }

  private Optional<ClusterStep> adopt() {
    return requireReachable()
        .or(() -> each(this::resumeConversion))
        .or(this::awaitManager)
        .or(() -> machines.stream().allMatch(facts::isConverted) ? Optional.empty() : pins.add())
        .or(this::adoptFirst)
        .or(() -> each(machine -> machine.equals(first) ? Optional.empty() : convert(machine)))
        .or(() -> awaitHealth())
        .or(this::demoteSpare)
        .or(pins::remove);
  }

  private Optional<ClusterStep> resumeConversion(Machine machine) {
    Host host = host(machine);
    return switch (host.phase()) {
      case INTERRUPTED -> on(HostAction.CONVERT, machine);
      case LEFT, REVERTING -> lostItsNode(machine);
      case NONE, WAITING, ADOPTED, FINISHING, FINISHED ->
          isOutside(host) && !machine.isSpare() ? lostItsNode(machine) : start(machine);
    };
  }

  private static Optional<ClusterStep> lostItsNode(Machine machine) {
    return stop(
        "%s has left the swarm, or is partly reverted: run 'swarm adopt --cluster --revert'"
            .formatted(machine.name()));
  }

  private Optional<ClusterStep> adoptFirst() {
    if (facts.isConverted(first)) {
      return host(first).phase() == Phase.WAITING
          ? await("the nodes to reconnect", first)
          : Optional.empty();
    }
    if (isOutside(host(first))) {
      return on(HostAction.JOIN, first);
    }
    return requireKnownManagers()
        .or(() -> awaitHealth())
        .or(() -> promote(first))
        .or(this::demoteOthers)
        .or(() -> requireNoDataLoss(first))
        .or(() -> on(HostAction.CONVERT, first));
  }

  private Optional<ClusterStep> convert(Machine machine) {
    Node node = facts.node(machine).orElseThrow();
    boolean drained = machine.active() && node.getSpec().getAvailability() == Availability.DRAIN;
    if (facts.isConverted(machine)) {
      // The promotion comes first, so that the node's new tasks find the swarm API.
      return awaitReady(machine)
          .or(() -> machine.manager() ? promote(machine) : Optional.empty())
          .or(() -> drained ? on(NodeAction.ACTIVATE, node) : Optional.empty());
    }
    if (drained) {
      return facts.drained().contains(node.getId())
          ? requireNoDataLoss(machine).or(() -> on(HostAction.CONVERT, machine))
          : await("the tasks to leave " + machine.name());
    }
    // Tasks could not return to a paused node after a drain.
    boolean drains = machine.active() && node.getSpec().getAvailability() == Availability.ACTIVE;
    return awaitHealth()
        .or(() -> requireNoDataLoss(machine))
        .or(() -> drains ? on(NodeAction.DRAIN, node) : on(HostAction.CONVERT, machine));
  }

  /** A task may have moved to the machine, or first written, since the plan was accepted. */
  private Optional<ClusterStep> requireNoDataLoss(Machine machine) {
    List<String> losses = facts.dataLosses(record, machine);
    return losses.isEmpty() ? Optional.empty() : stop(String.join("\n", losses));
  }

  private Optional<ClusterStep> revert() {
    return requireReachable()
        .or(() -> each(this::requireRevertible))
        .or(() -> each(this::resumeRevert))
        .or(() -> facts.isConverted(first) ? leaveSwarmManagers() : restoreDockerManagers());
  }

  private Optional<ClusterStep> requireRevertible(Machine machine) {
    return host(machine).isFinished()
        ? stop("'swarm adopt --finish' has deleted Docker's state on %s".formatted(machine.name()))
        : Optional.empty();
  }

  private Optional<ClusterStep> resumeRevert(Machine machine) {
    Host host = host(machine);
    // Docker Engine reads the restored directory only when it starts. A spare machine that is
    // outside the swarm has that directory only if no other machine is Docker's manager.
    boolean awaitsRestart = isOutside(host) && !(machine.isSpare() && mayHaveDockerManager());
    return awaitsRestart || (host.phase() != Phase.NONE && !host.isConverted())
        ? on(HostAction.REVERT, machine)
        : start(machine);
  }

  private boolean mayHaveDockerManager() {
    return !facts.nodes().isEmpty()
        || facts.hosts().values().stream()
            .anyMatch(
                h -> h.engine() == Engine.MANAGER || h.engine() == Engine.STOPPED || h.locked());
  }

  /** Waits for no service, because a failing service can be the reason for the revert. */
  private Optional<ClusterStep> leaveSwarmManagers() {
    List<Machine> others =
        machines.reversed().stream().filter(m -> !m.equals(first) && facts.isConverted(m)).toList();
    if (facts.nodes().isEmpty() && others.isEmpty()) {
      return on(HostAction.REVERT, first);
    }
    return awaitManager()
        .or(this::requireKnownManagers)
        .or(() -> others.isEmpty() ? Optional.empty() : pins.add())
        .or(() -> promote(first))
        .or(this::demoteOthers)
        .or(() -> on(HostAction.REVERT, others.isEmpty() ? first : others.getFirst()));
  }

  private Optional<ClusterStep> restoreDockerManagers() {
    return awaitManager()
        .or(() -> each(machine -> machine.manager() ? promote(machine) : Optional.empty()))
        .or(this::demoteSpare)
        .or(this::releaseSpare)
        // Without the constraints, Docker could restart a task away from its data.
        .or(() -> awaitServices(service -> ServicePins.isPinned(service.getSpec())))
        .or(pins::remove);
  }

  private Optional<ClusterStep> releaseSpare() {
    return !first.isSpare() || isOutside(host(first))
        ? Optional.empty()
        : facts
            .node(first)
            .flatMap(n -> on(NodeAction.REMOVE, n))
            .or(() -> on(HostAction.LEAVE, first));
  }

  /** An unreachable machine does not keep the secrets on the others from being deleted. */
  private Optional<ClusterStep> finish() {
    return each(machine ->
            facts
                .host(machine)
                .filter(host -> host.phase() != Phase.FINISHED && host.phase() != Phase.NONE)
                .flatMap(host -> on(HostAction.FINISH, machine)))
        .or(this::requireReachable);
  }

  private Optional<ClusterStep> requireReachable() {
    return each(machine ->
        facts.host(machine).isPresent()
            ? Optional.empty()
            : stop(
                "%s cannot be reached: restore access to it, or remove its node from the swarm"
                    .formatted(machine.name())));
  }

  private Optional<ClusterStep> requireKnownManagers() {
    return otherManagers()
        .filter(node -> record.machine(node.getId()).filter(Machine::manager).isEmpty())
        .findFirst()
        .flatMap(node ->
            stop(
                "%s has become a manager since the adoption began: demote it"
                    .formatted(ClusterFacts.name(node))));
  }

  private Optional<ClusterStep> start(Machine machine) {
    Host host = host(machine);
    return host.engine() == Engine.STOPPED || host.locked()
        ? on(HostAction.START, machine)
        : Optional.empty();
  }

  private Optional<ClusterStep> promote(Machine machine) {
    Optional<Node> node = facts.node(machine);
    if (node.isEmpty()) {
      return await(machine.name() + " to join", machine);
    }
    if (node.get().getSpec().getDesiredRole() != NodeRole.MANAGER) {
      return node.get().hasManagerStatus()
          ? demote(node.get()) // an interrupted run's demotion must end first
          : awaitReady(machine).or(() -> on(NodeAction.PROMOTE, node.get()));
    }
    return isReachable(node.get())
        ? Optional.empty()
        : await(machine.name() + " to become a manager");
  }

  /** Demotes one manager at a time. An unreachable one goes first, so that the quorum remains. */
  private Optional<ClusterStep> demoteOthers() {
    return otherManagers()
        .min(
            Comparator.comparing((Node node) -> node.getSpec().getDesiredRole() == NodeRole.MANAGER)
                .thenComparing(ClusterPlanner::isReachable)
                .thenComparing(node -> node.getManagerStatus().getLeader()))
        .flatMap(ClusterPlanner::demote);
  }

  private Optional<ClusterStep> demoteSpare() {
    return facts
        .node(first)
        .filter(node -> first.isSpare() && isManager(node))
        .flatMap(ClusterPlanner::demote);
  }

  private static Optional<ClusterStep> demote(Node node) {
    return node.getSpec().getDesiredRole() == NodeRole.MANAGER
        ? on(NodeAction.DEMOTE, node)
        : await(ClusterFacts.name(node) + " to become a worker");
  }

  private Stream<Node> otherManagers() {
    Optional<Node> own = facts.node(first);
    return facts.nodes().stream().filter(n -> isManager(n) && !own.equals(Optional.of(n)));
  }

  private Optional<ClusterStep> awaitManager() {
    return facts.nodes().isEmpty() ? await("a manager to respond", first) : Optional.empty();
  }

  private Optional<ClusterStep> awaitReady(Machine machine) {
    return facts.node(machine).filter(ClusterFacts::isReady).isPresent()
        ? Optional.empty()
        : await(machine.name() + " to become Ready");
  }

  private Optional<ClusterStep> awaitHealth() {
    return facts.nodes().stream()
        .filter(node -> !record.unhealthy().contains(node.getId()))
        .filter(
            node -> !ClusterFacts.isReady(node) || (node.hasManagerStatus() && !isReachable(node)))
        .findFirst()
        .flatMap(node -> await(ClusterFacts.name(node) + " to become Ready"))
        .or(() -> awaitServices(service -> true));
  }

  private Optional<ClusterStep> awaitServices(Predicate<Service> relevant) {
    List<Service> lacking =
        facts.services().stream()
            .filter(service -> !record.unhealthy().contains(service.getId()))
            .filter(relevant.and(service -> !facts.isHealthy(service)))
            .toList();
    List<String> hosts =
        lacking.stream()
            .flatMap(service -> facts.tasks(service).stream())
            .filter(task -> task.getStatus().getState() == TaskState.RUNNING && !facts.runs(task))
            .map(Task::getNodeId)
            .distinct()
            .toList();
    String names = AdoptionScope.list(lacking.stream().map(ClusterFacts::name));
    return lacking.isEmpty()
        ? Optional.empty()
        : Optional.of(new ClusterStep.Wait("all tasks of " + names + " to run", hosts));
  }

  private Optional<ClusterStep> each(Function<Machine, Optional<ClusterStep>> step) {
    return machines.stream().flatMap(machine -> step.apply(machine).stream()).findFirst();
  }

  private Host host(Machine machine) {
    return facts.host(machine).orElseThrow();
  }

  private static boolean isOutside(Host host) {
    return host.phase() == Phase.NONE && host.engine() == Engine.INACTIVE;
  }

  static boolean isManager(Node node) {
    return node.hasManagerStatus() || node.getSpec().getDesiredRole() == NodeRole.MANAGER;
  }

  static boolean isReachable(Node node) {
    return node.getManagerStatus().getReachability() == Reachability.REACHABLE;
  }

  private static Optional<ClusterStep> on(HostAction action, Machine machine) {
    return Optional.of(new ClusterStep.OnHost(action, machine));
  }

  private static Optional<ClusterStep> on(NodeAction action, Node node) {
    return Optional.of(new ClusterStep.OnNode(action, node.getId(), ClusterFacts.name(node)));
  }

  private static Optional<ClusterStep> await(String awaited, Machine... machines) {
    return Optional.of(
        new ClusterStep.Wait(awaited, Stream.of(machines).map(Machine::id).toList()));
  }

  private static Optional<ClusterStep> stop(String reason) {
    return Optional.of(new ClusterStep.Stop(reason));
  }
}
