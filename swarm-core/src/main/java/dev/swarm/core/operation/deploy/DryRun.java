package dev.swarm.core.operation.deploy;

import static java.util.function.Predicate.not;

import dev.swarm.core.control.service.PortHandover;
import dev.swarm.core.control.service.ServiceWarnings;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.Dependency;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the steps of a deploy by running them, without any waiting, on a cluster whose changes are
 * discarded. That validates the stack against the state in which the deploy ends.
 */
public final class DryRun {
  private final DeployRequest request;
  private final StackCluster trial;
  private final Map<String, StackSpec> parts;
  private final Deployment.Builder result;
  private final StepRunner runner;
  private final Map<String, Service> before = new LinkedHashMap<>();
  private final Map<String, ServiceSpec> wanted = new LinkedHashMap<>();
  private final List<DeployOrder.Stage> stages;
  private final Set<Dependency> awaited = new HashSet<>();
  private final List<DeployStep> steps = new ArrayList<>();
  private final Map<DeployStep, Rejection> rejected = new LinkedHashMap<>();

  private DryRun(DeployRequest request, StackCluster trial) {
    this.request = request;
    this.trial = trial;
    parts = StackParts.of(request.getSpec());
    result = header();
    runner = new StepRunner(trial, result, this::part);
    trial.services().forEach(service -> before.put(service.name(), service));
    request
        .getSpec()
        .getServicesList()
        .forEach(service -> wanted.put(StackParts.name(service), service.getSpec()));
    stages =
        DeployOrder.stages(
            new StackNamespace(request.getStack()).withServicesOf(request.getSpec()),
            request.getSpec().getServicesList());
  }

  /**
   * Runs all steps, and skips those that are rejected.
   *
   * @throws RejectedException if the request itself is invalid
   */
  public static DryRun of(DeployRequest request, StackCluster trial) throws RejectedException {
    DryRun run = new DryRun(DeployRequests.checked(request), trial);
    run.findSteps();
    return run;
  }

  private void findSteps() {
    List<Service> pruned =
        before.values().stream()
            .filter(service -> request.getPrune() && !wanted.containsKey(service.name()))
            .filter(service -> !request.getKeepList().contains(service.name()))
            .toList();
    List<DeployStep> handovers = handovers();
    List<String> last = removedLast(pruned, handovers);
    run(Kind.BASELINE, request.getStack());
    pruned.stream()
        .map(Service::name)
        .filter(not(Set.copyOf(last)::contains))
        .forEach(name -> run(Kind.PRUNE, name));
    for (StackSpec part : parts.values()) {
      part.getNetworksList().forEach(each -> run(Kind.NETWORK, each.getAnnotations().getName()));
      part.getSecretsList().forEach(each -> run(Kind.SECRET, each.getAnnotations().getName()));
      part.getConfigsList().forEach(each -> run(Kind.CONFIG, each.getAnnotations().getName()));
      part.getVolumesList().forEach(each -> run(Kind.VOLUME, each.getAnnotations().getName()));
    }
    handovers.removeIf(step ->
        !wanted.containsKey(step.getName())
            || PortHandover.conflict(spec(step.getName()), spec(step.getSuccessor())));
    stages.forEach(stage -> runStage(stage, handovers));
    if (!last.isEmpty()) {
      run(Kind.CONVERGE, request.getStack());
      last.forEach(name -> run(Kind.PRUNE, name));
    }
    warnOfMissingOwners();
    run(Kind.RECORD, request.getStack());
    if (last.isEmpty()) {
      DeployStep converge = DeploySteps.of(Kind.CONVERGE, request.getStack());
      run(
          request.getTimeoutUntilHealthy()
              ? converge.toBuilder().setGoal(Goal.HEALTHY).build()
              : converge);
    }
  }

  private void warnOfMissingOwners() {
    for (Service service : trial.services()) {
      Sidecar.of(service.spec().getAnnotations())
          .map(Sidecar::owner)
          .filter(owner -> trial.service(owner).isEmpty())
          .ifPresent(owner -> trial.warn(ServiceWarnings.ofMissingOwner(service.name(), owner)));
    }
  }

  /**
   * Returns a step that releases a service's port or fixed address, for each other service of the
   * deploy that asks for it.
   */
  private List<DeployStep> handovers() {
    Map<Integer, List<Service>> owners = new HashMap<>();
    for (Service owner : before.values()) {
      for (PortConfig port : owner.endpoint().getPortsList()) {
        owners.computeIfAbsent(port.getPublishedPort(), key -> new ArrayList<>()).add(owner);
      }
    }
    owners.remove(0);
    List<DeployStep> handovers = new ArrayList<>();
    wanted.forEach((name, spec) ->
        possibleOwners(spec, owners)
            .filter(owner -> !owner.name().equals(name) && PortHandover.blocks(owner, spec))
            .map(owner ->
                DeploySteps.of(Kind.RELEASE_PORTS, owner.name()).toBuilder()
                    .setSuccessor(name)
                    .build())
            .distinct()
            .forEach(handovers::add));
    return handovers;
  }

  private Stream<Service> possibleOwners(ServiceSpec spec, Map<Integer, List<Service>> byPort) {
    return FixedAddress.isUsedBy(spec.getTask())
        ? before.values().stream()
        : spec.getEndpoint().getPortsList().stream()
            .flatMap(port -> byPort.getOrDefault(port.getPublishedPort(), List.of()).stream());
  }

  private ServiceSpec spec(String name) {
    return wanted.getOrDefault(name, ServiceSpec.getDefaultInstance());
  }

  /**
   * Returns the pruned services that must stay until the deploy has succeeded. Those are the ones
   * with data, if a failure rolls the stack back: the rollback would create them again on any node.
   * A service is removed first all the same if another takes over one of its ports or mounts.
   */
  private List<String> removedLast(List<Service> pruned, List<DeployStep> handovers) {
    if (pruned.isEmpty() || !request.getRollbackOnFailure()) {
      return List.of();
    }
    Set<String> taken = new HashSet<>();
    wanted.forEach((name, spec) -> {
      Set<String> added = claims(spec);
      Optional.ofNullable(before.get(name)).ifPresent(old -> added.removeAll(claims(old.spec())));
      taken.addAll(added);
    });
    Set<String> blocking = handovers.stream().map(DeployStep::getName).collect(Collectors.toSet());
    return pruned.stream()
        .filter(service -> !storage(service.spec()).isEmpty() && !blocking.contains(service.name()))
        .filter(service -> Collections.disjoint(taken, claims(service.spec())))
        .map(Service::name)
        .toList();
  }

  private static Set<String> claims(ServiceSpec spec) {
    Set<String> claims = new HashSet<>(storage(spec));
    spec.getEndpoint().getPortsList().stream()
        .filter(port -> port.getPublishedPort() > 0)
        .forEach(port -> claims.add("port " + port.getPublishedPort() + port.getProtocol()));
    return claims;
  }

  private static Set<String> storage(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsList().stream()
        .filter(mount -> !mount.getSource().isEmpty() && !mount.getReadonly())
        .map(mount -> "mount " + mount.getSource())
        .collect(Collectors.toSet());
  }

  /**
   * Runs a stage's waits, port releases and services. A rejected service is tried again after the
   * others, because its placement rules may pass only once another service is updated.
   */
  private void runStage(DeployOrder.Stage stage, List<DeployStep> handovers) {
    for (Dependency dependency : stage.after()) {
      // Each dependency gets only one wait. Repeating the wait in every later stage could make the
      // list of steps exceed a Raft entry.
      if (awaited.add(dependency)) {
        run(
            DeploySteps.of(Kind.WAIT, dependency.getService()).toBuilder()
                .setGoal(dependency.getGoal())
                .build());
      }
    }
    Set<String> open =
        new LinkedHashSet<>(stage.services().stream().map(StackParts::name).toList());
    // A release runs before the first stage that has either of its services. After the update of
    // the port's present owner, it would remove a dynamic port from that service's final spec.
    Predicate<DeployStep> due =
        step -> open.contains(step.getName()) || open.contains(step.getSuccessor());
    handovers.stream().filter(due).forEach(this::run);
    handovers.removeIf(due);
    for (int left = Integer.MAX_VALUE; open.size() < left; ) {
      left = open.size();
      open.removeIf(name -> run(DeploySteps.of(Kind.SERVICE, name)));
    }
  }

  private void run(Kind kind, String name) {
    run(DeploySteps.of(kind, name));
  }

  private boolean run(DeployStep step) {
    try {
      runner.run(step);
      rejected.remove(step);
      return steps.add(step);
    } catch (RejectedException e) {
      rejected.put(step, e.rejection());
      return false;
    }
  }

  private Deployment.Builder header() {
    return Deployment.newBuilder()
        .setStack(request.getStack())
        .setId(request.getId())
        .setRollbackOnFailure(request.getRollbackOnFailure())
        .setTimeout(request.getTimeout());
  }

  /** Whether no step was rejected. */
  boolean isValid() {
    return rejected.isEmpty();
  }

  /** Returns one of the stack's objects by its key in {@link StackParts}. */
  public Optional<StackSpec> part(String key) {
    return Optional.ofNullable(parts.get(key));
  }

  /**
   * Returns a deploy that has yet to take its first step.
   *
   * @throws RejectedException if a step was rejected
   */
  public Deployment start(Instant now) throws RejectedException {
    if (!rejected.isEmpty()) {
      Map.Entry<DeployStep, Rejection> first = rejected.entrySet().iterator().next();
      Rejection why = first.getValue();
      // Any other kind becomes INVALID. UNIMPLEMENTED in particular must not pass, because it tells
      // a client that the managers cannot run deploys at all.
      throw new RejectedException(
          new Rejection(
              why.kind() == Rejection.Kind.ALREADY_EXISTS
                      || why.kind() == Rejection.Kind.PERMISSION_DENIED
                  ? why.kind()
                  : Rejection.Kind.INVALID,
              runner.failure(first.getKey(), why.message()) + "; nothing was changed"));
    }
    return header()
        .setStartedAt(Durations.toWire(now))
        .setTimedFrom(Durations.toWire(now))
        .addAllPending(steps)
        .build();
  }

  /** Returns the existing services whose tasks the deploy does not replace. */
  public List<Service> keptServices() {
    return before.values().stream()
        .filter(old -> wanted.containsKey(old.name()) && !Schedule.runsOnChange(old.spec()))
        .filter(old ->
            trial
                .service(old.name())
                .filter(next -> next.template().runsLike(old.template()))
                .isPresent())
        .toList();
  }

  /**
   * Describes the changes to objects. The plan's prediction has only the rejected steps' errors.
   */
  public StackPlan plan() {
    StackPlan.Builder plan = StackPlan.newBuilder().setStack(request.getStack());
    rejected.forEach((step, why) ->
        plan.getPredictionBuilder()
            .addErrorsBuilder()
            .setKind(DeploySteps.noun(step))
            .setName(step.getName())
            .setMessage(why.message()));
    return new StackPlans(trial, before, result.getDoneList()).describe(stages, plan);
  }
}
