package dev.swarm.core.loop.whatif;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.revision.StagedChanges;
import dev.swarm.core.control.service.MountWarnings;
import dev.swarm.core.data.volume.PathHomes;
import dev.swarm.core.data.volume.VolumeEvents;
import dev.swarm.core.loop.Backlog;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.operation.deploy.DeployControl;
import dev.swarm.core.operation.deploy.StackPlans;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.orchestration.drain.DrainRisks;
import dev.swarm.core.orchestration.move.VolumeReport;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.PendingTask;
import dev.swarm.v1.PredictedQuorum;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.PredictionOrBuilder;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.VolumeLeft;
import dev.swarm.v1.WhatIfRequest;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Predicts the state in which the cluster settles after a failure or a change. A second simulation,
 * without any event, shows which results the cluster's work in progress has anyway.
 *
 * <p>A prediction can take seconds, so it must not run on the control loop.
 */
public final class WhatIf {
  static final String TIMED_OUT = "the simulation reached its time limit";

  private static final int OBJECTS_MAX = 2_000;

  /** Limits the size of a response. */
  private static final int ENTRIES_MAX = 100_000;

  /** How many services a prediction lists whose tasks are pending for an unrelated reason. */
  static final int UNRELATED_SERVICES_MAX = 10;

  private static final String TOO_LARGE = "the result has too many tasks to list";
  private static final String NO_QUORUM = "without a quorum, the managers cannot schedule tasks";

  private final Simulation.Start start;
  private final Map<NodeId, Boolean> managers;
  private final BooleanSupplier timedOut;

  /** The slots in which a task changes without any event. */
  private final Set<SlotKey> touchedAnyway;

  /** The state in which the cluster settles without any event; empty if that is unknown. */
  private final Optional<Snapshot> settled;

  /** What a prediction lists besides the changes of tasks. */
  private enum Detail {
    /** One of many predictions: only the tasks that become pending. */
    BRIEF,
    /** Also the effects. */
    EFFECTS,
    /** Also the tasks that are pending without the scenario. */
    ALL
  }

  private WhatIf(
      Backlog backlog, Map<NodeId, Boolean> managers, Instant now, BooleanSupplier timedOut) {
    this(Simulation.Start.of(backlog, now), managers, timedOut);
  }

  private WhatIf(Simulation.Start start, Map<NodeId, Boolean> managers, BooleanSupplier timedOut) {
    this.managers = managers;
    this.timedOut = timedOut;
    this.start = start;
    Simulation baseline = new Simulation(start);
    settled = baseline.settle(timedOut) ? Optional.of(baseline.snapshot()) : Optional.empty();
    touchedAnyway = baseline.changedSlots();
  }

  /** Predicts the effect of draining an existing node. The result has no quorum information. */
  public static Prediction drain(
      Backlog backlog, DrainNodeRequest request, Instant now, BooleanSupplier timedOut) {
    return new WhatIf(backlog, Map.of(), now, timedOut).predict(Scenario.draining(request));
  }

  /**
   * Predicts the effect of requests that the leader has accepted on a copy of the backlog's state.
   *
   * @param managers the Raft voters, and whether each is reachable
   * @param timedOut polled often; once it is true, the prediction ends as incomplete
   */
  public static Prediction requests(
      Backlog backlog,
      StagedChanges staged,
      Map<NodeId, Boolean> managers,
      BooleanSupplier timedOut) {
    if (staged.changes().isEmpty()) {
      return Prediction.newBuilder().setFits(true).build();
    }
    Optional<OrchestrationPause> pause = OrchestrationPause.of(backlog.snapshot());
    if (pause.isPresent()) {
      String reason = pause.get().refusal("simulate");
      return Prediction.newBuilder().setIncomplete(true).setIncompleteReason(reason).build();
    }
    Simulation.Start start = Simulation.Start.of(backlog, staged.now()).followingRequests();
    WhatIf whatIf = new WhatIf(start, managers, timedOut);
    Scenario scenario = Scenario.requesting(backlog.snapshot(), staged);
    return whatIf.predict(scenario, new Simulation(whatIf.start), Detail.EFFECTS);
  }

  /**
   * Completes the plan of a deploy with its effect on tasks.
   *
   * @param timedOut polled often; once it is true, the prediction ends as incomplete
   */
  public static StackPlan deploy(
      Backlog backlog, DeployControl.Preview preview, Instant now, BooleanSupplier timedOut)
      throws RejectedException {
    Snapshot snapshot = backlog.snapshot();
    requireOrchestration(snapshot);
    WhatIf whatIf = new WhatIf(backlog, Map.of(), now, timedOut);
    Simulation simulation = new Simulation(whatIf.start);
    Scenario scenario = Scenario.deploying(snapshot, preview);
    StackPlan.Builder plan =
        StackPlans.withPrediction(
            preview.plan(), whatIf.predict(scenario, simulation, Detail.EFFECTS))
            .toBuilder();
    ImportPlacement imports = new ImportPlacement(snapshot, simulation.snapshot());
    VolumeReport.planned(simulation.snapshot(), scenario.deployment().serviceNames())
        .forEach(volume -> plan.addVolumes(imports.addTo(volume)));
    return plan.build();
  }

  /**
   * Predicts the effect of the request's events.
   *
   * @param managers the Raft voters, and whether each is reachable
   * @param timedOut polled often; once it is true, the prediction ends as incomplete
   * @throws RejectedException if the request is empty or too large, or names an unknown object
   */
  public static Prediction predict(
      Backlog backlog,
      WhatIfRequest request,
      Map<NodeId, Boolean> managers,
      Instant now,
      BooleanSupplier timedOut)
      throws RejectedException {
    check(backlog.snapshot(), request);
    Scenario scenario = Scenario.of(backlog.snapshot(), request);
    WhatIf whatIf = new WhatIf(backlog, managers, now, timedOut);
    Prediction prediction = whatIf.withRefusedDrains(whatIf.predict(scenario), scenario);
    return request.getLoseAny() ? whatIf.withLosses(prediction, scenario) : prediction;
  }

  private static void check(Snapshot snapshot, WhatIfRequest request) throws RejectedException {
    int objects =
        request.getLoseCount()
            + request.getDrainCount()
            + request.getScaleCount()
            + request.getNetworksCount()
            + request.getSecretsCount()
            + request.getConfigsCount()
            + request.getRemoveServicesCount()
            + request.getServicesCount();
    if (objects == 0 && !request.getLoseAny()) {
      throw new RejectedException(
          Refuse.invalid("the what-if request is empty: name a node or a service"));
    }
    if (objects > OBJECTS_MAX) {
      throw new RejectedException(
          Refuse.invalid(
              "the what-if request names %d objects: the limit is %d"
                  .formatted(objects, OBJECTS_MAX)));
    }
    requireOrchestration(snapshot);
  }

  private static void requireOrchestration(Snapshot snapshot) throws RejectedException {
    Optional<OrchestrationPause> pause = OrchestrationPause.of(snapshot);
    if (pause.isPresent()) {
      throw new RejectedException(Refuse.precondition(pause.get().refusal("simulate")));
    }
  }

  /** Adds the error of each drain whose effects its options do not accept. */
  private Prediction withRefusedDrains(Prediction prediction, Scenario scenario) {
    Snapshot state = start.snapshot();
    Prediction.Builder checked = prediction.toBuilder();
    for (DrainNodeRequest asked : scenario.drains()) {
      DrainNodeRequest request = DrainControl.completed(state, asked);
      if (DrainRisks.areAccepted(request) || DrainControl.check(state, request).isPresent()) {
        continue;
      }
      Scenario alone = Scenario.draining(asked);
      String node = state.nodeName(new NodeId(request.getNodeId()));
      DrainRisks.refusal(state, request, alone.equals(scenario) ? prediction : predict(alone))
          .ifPresent(
              why -> checked.setFits(false).addErrors(Deployment.rejected("node", node, why)));
    }
    return checked.build();
  }

  private Prediction predict(Scenario scenario) {
    return predict(scenario, new Simulation(start), Detail.ALL);
  }

  private Prediction predict(Scenario scenario, Simulation simulation, Detail detail) {
    boolean allPending = detail == Detail.ALL;
    Prediction.Builder prediction =
        Prediction.newBuilder().addAllErrors(scenario.applyTo(simulation));
    Snapshot requested = simulation.snapshot();
    if (!managers.isEmpty()) {
      prediction.setQuorum(quorum(scenario.lost()));
    }
    boolean hasLeader = managers.isEmpty() || prediction.getQuorum().getSurvives();
    if (hasLeader && !simulation.settle(timedOut)) {
      // An intermediate state would list tasks as pending that only wait for their turn.
      return prediction
          .setIncomplete(true)
          .setIncompleteReason(simulation.incompleteReason())
          .build();
    }
    prediction.setIncompleteReason(simulation.incompleteReason());
    PendingReasons reasons = new PendingReasons(simulation.snapshot(), simulation.now());
    Set<String> deployed = scenario.deployment().serviceNames();
    Set<ServiceId> removed = Set.copyOf(scenario.deployment().removed());
    Set<String> moved = new HashSet<>();
    Set<ServiceId> unlisted =
        unlistedPending(simulation, scenario, allPending ? UNRELATED_SERVICES_MAX : 0);
    prediction.setUnlistedPendingServices(allPending ? unlisted.size() : 0);
    Optional<EffectReport> effects =
        detail == Detail.BRIEF
            ? Optional.empty()
            : Optional.of(effectReport(scenario, requested, simulation.snapshot()));
    for (SlotOutcome slot : outcomes(simulation, scenario, unlisted)) {
      if (entries(prediction) >= ENTRIES_MAX) {
        prediction.setIncompleteReason(TOO_LARGE);
        break;
      }
      boolean named =
          scenario.vacates(slot.currentNode())
              || deployed.contains(slot.service())
              || removed.contains(slot.key().service());
      if (named || !changesAnyway(slot.key())) {
        slot.change().ifPresent(prediction::addChanges);
        prediction.addAllChanges(slot.furtherStops());
        slot.volumeLeft(scenario).ifPresent(prediction::addVolumesLeft);
        if (slot.changesNode()) {
          moved.add(slot.service());
        }
      }
      // A global task is bound to its node, so vacating that node does not make it pending.
      boolean affected = slot.globalNode().isEmpty() ? named : deployed.contains(slot.service());
      effects.ifPresent(report ->
          report.add(slot, affected, task -> hasLeader ? reasons.of(task, true) : NO_QUORUM));
      boolean already = !affected && isPendingAnyway(slot);
      if (already && !allPending) {
        continue;
      }
      // A vacated node changes every error that counts nodes.
      boolean refresh = hasLeader && (!already || scenario.vacatesAny());
      slot.stuckTask()
          .map(task -> hasLeader || already ? reasons.of(task, refresh) : NO_QUORUM)
          .ifPresent(reason -> prediction.addPending(slot.pending(reason, already)));
    }
    effects.ifPresent(report -> report.writeTo(prediction));
    // The snapshot has the previous spec of a rejected service.
    if (prediction.getErrorsCount() == 0) {
      services(simulation, deployed)
          .flatMap(service -> MountWarnings.ofStartFirst(simulation.snapshot(), service).stream())
          .forEach(prediction::addWarnings);
    }
    services(simulation, moved)
        .filter(service -> !PathHomes.appliesTo(simulation.snapshot(), service))
        .flatMap(service -> MountWarnings.ofMove(service.spec()).stream())
        .forEach(prediction::addWarnings);
    prediction.setIncomplete(!prediction.getIncompleteReason().isEmpty());
    return prediction
        .setFits(
            hasLeader
                && !prediction.getIncomplete()
                && prediction.getErrorsCount() == 0
                && prediction.getVolumesLeftList().stream().noneMatch(VolumeLeft::getLost)
                && prediction.getPendingList().stream().allMatch(PendingTask::getAlreadyPending))
        .build();
  }

  private EffectReport effectReport(Scenario scenario, Snapshot requested, Snapshot after) {
    Snapshot before = start.snapshot();
    var states = new EffectReport.States(before, settled.orElse(before), requested, after);
    return new EffectReport(states, scenario, managers);
  }

  private boolean changesAnyway(SlotKey key) {
    return touchedAnyway.contains(key)
        && withoutEvents(key)
            .filter(slot -> slot.change().isPresent() || !slot.furtherStops().isEmpty())
            .isPresent();
  }

  private boolean isPendingAnyway(SlotOutcome slot) {
    if (slot.staysUnscheduled() && !touchedAnyway.contains(slot.key())) {
      return settled.isPresent();
    }
    return withoutEvents(slot.key()).flatMap(SlotOutcome::stuckTask).isPresent();
  }

  private Optional<SlotOutcome> withoutEvents(SlotKey key) {
    return settled.map(end -> new SlotOutcome(start.snapshot(), end, key));
  }

  private static Stream<Service> services(Simulation simulation, Set<String> names) {
    return names.stream()
        .sorted()
        .flatMap(name -> simulation.snapshot().serviceNamed(name).stream());
  }

  /** Adds a prediction for the additional failure of each node, in the order of node names. */
  private Prediction withLosses(Prediction base, Scenario scenario) {
    Prediction.Builder all = base.toBuilder();
    List<Node> nodes =
        start.snapshot().nodes().stream()
            .filter(node -> !node.isDown() && !scenario.lost().contains(node.id()))
            .sorted(Comparator.comparing(Node::name).thenComparing(Node::id))
            .toList();
    int entries = entries(base);
    Set<String> warned = new HashSet<>(base.getWarningsList());
    for (Node node : nodes) {
      boolean late = timedOut.getAsBoolean();
      if (late || entries >= ENTRIES_MAX) {
        String reason =
            "%s after %d of %d nodes"
                .formatted(late ? TIMED_OUT : TOO_LARGE, all.getLossesCount(), nodes.size());
        return all.setFits(false).setIncomplete(true).setIncompleteReason(reason).build();
      }
      Prediction loss =
          predict(scenario.alsoLosing(node.id()), new Simulation(start), Detail.BRIEF);
      Prediction.Builder brief = loss.toBuilder().clearErrors().clearWarnings();
      loss.getWarningsList().stream().filter(warned::add).forEach(all::addWarnings);
      all.addLossesBuilder().setNode(node.name()).setPrediction(brief);
      all.setFits(all.getFits() && loss.getFits());
      if (loss.getIncomplete()) {
        all.setIncomplete(true).setIncompleteReason(loss.getIncompleteReason());
      }
      entries += entries(brief);
    }
    return all.build();
  }

  private static int entries(PredictionOrBuilder prediction) {
    return prediction.getChangesCount() + prediction.getPendingCount();
  }

  private PredictedQuorum quorum(Set<NodeId> lost) {
    int needed = managers.size() / 2 + 1;
    long reachable =
        managers.entrySet().stream()
            .filter(manager -> manager.getValue() && !lost.contains(manager.getKey()))
            .count();
    return PredictedQuorum.newBuilder()
        .setManagers(managers.size())
        .setReachable((int) reachable)
        .setNeeded(needed)
        .setSurvives(reachable >= needed)
        .build();
  }

  /** Returns the services whose tasks wait anyway, beyond those that the prediction lists. */
  private Set<ServiceId> unlistedPending(Simulation simulation, Scenario scenario, int listed) {
    if (settled.isEmpty()) {
      return Set.of();
    }
    Snapshot end = simulation.snapshot();
    Set<ServiceId> concerned = new HashSet<>();
    Stream.concat(simulation.changedSlots().stream(), touchedAnyway.stream())
        .forEach(slot -> concerned.add(slot.service()));
    services(simulation, scenario.deployment().serviceNames())
        .forEach(service -> concerned.add(service.id()));
    return end.waiting().stream()
        .filter(id -> !concerned.contains(id))
        .flatMap(id -> end.services().find(id).stream())
        .filter(service -> !scenario.vacatesAny() || !VolumeEvents.mayBeTiedToNode(end, service))
        .sorted(Comparator.comparing(Service::name))
        .skip(listed)
        .map(Service::id)
        .collect(Collectors.toSet());
  }

  /** Returns the slots that changed, wait for a node, or are on a Down or drained node. */
  private List<SlotOutcome> outcomes(
      Simulation simulation, Scenario scenario, Set<ServiceId> unlisted) {
    Snapshot end = simulation.snapshot();
    Set<SlotKey> slots = new HashSet<>(simulation.changedSlots());
    Stream<ServiceId> waiting = end.waiting().stream().filter(id -> !unlisted.contains(id));
    Stream.of(
            waiting.map(service -> end.tasksOf(service).unscheduled()),
            end.onDownNodes().stream(),
            scenario.vacated().stream().map(node -> end.tasksOn(node).tasks()))
        .flatMap(tables -> tables)
        .flatMap(Table::stream)
        .flatMap(id -> end.tasks().find(id).stream())
        .forEach(task -> slots.add(new SlotKey(task.serviceId(), task.slot())));
    return slots.stream()
        .filter(key -> !key.service().isNone())
        .map(key -> new SlotOutcome(start.snapshot(), end, key))
        .filter(slot -> !slot.isEmpty())
        .sorted(
            Comparator.comparing(SlotOutcome::service)
                .thenComparing(SlotOutcome::globalNode)
                .thenComparing(slot -> slot.key().slot()))
        .toList();
  }
}
