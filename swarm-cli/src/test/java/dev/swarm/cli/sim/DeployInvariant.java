package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.core.control.revision.StackMembers;
import dev.swarm.core.control.task.TaskViews;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.RolloutHistory;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProjectDefault;
import dev.swarm.core.operation.deploy.DeployReport;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.CancelDeployRequest;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks what deploys do to their stacks' services, apart from the services that other commands
 * change meanwhile. The label {@code build} tells which deploy submitted a spec.
 */
final class DeployInvariant implements InvariantChecker.Invariant {
  static final String ENDLESS = "a deploy has not ended";
  static final String LEFTOVER = "parts of a deploy are left";
  static final String STALE_WRITE = "was written by a deploy that is over";
  static final String WRONG_RESULT = "succeeded, but its services differ from the request";
  static final String WRONG_ROLLBACK = "was rolled back, but its services differ from those before";

  private static final Duration MONITOR_MAX = Duration.ofSeconds(5);

  private final Simulation simulation;

  private final Set<String> started = new HashSet<>();

  /** The state before each deploy, if no other deploy of its stack began in the same Raft entry. */
  private final Map<String, Snapshot> baselines = new HashMap<>();

  DeployInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Describes the work that deploys have left unfinished, or returns an empty string. */
  static String missing(Snapshot now) {
    if (now.table(StoredKinds.DEPLOYS).stream()
        .map(Deploy::deployment)
        .anyMatch(deploy -> DeployReport.isActive(deploy) && !mayWait(now, deploy))) {
      return ENDLESS;
    }
    return now.table(StoredKinds.DEPLOY_PARTS).isEmpty()
            || now.table(StoredKinds.DEPLOYS).stream()
                .map(Deploy::deployment)
                .anyMatch(DeployReport::isActive)
        ? ""
        : LEFTOVER;
  }

  /** A deploy waits for a paused update and, without a timeout, for a task that fits nowhere. */
  private static boolean mayWait(Snapshot now, Deployment deploy) {
    return StackMembers.services(now, deploy.getStack()).stream()
        .anyMatch(service ->
            ConvergenceChecker.isPaused(service)
                || (Durations.toJava(deploy.getTimeout()).isZero()
                    && TaskViews.of(now, service.id())
                        .anyMatch(task -> task.isRunnable() && task.state() == TaskState.PENDING)));
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    // Removing a stack makes the managers forget its deploys.
    if (!after
        .table(StoredKinds.DEPLOYS)
        .keys()
        .containsAll(before.table(StoredKinds.DEPLOYS).keys())) {
      started.clear();
      baselines.clear();
    }
    for (Deploy stored : after.table(StoredKinds.DEPLOYS).values()) {
      Deployment old =
          before
              .table(StoredKinds.DEPLOYS)
              .find(stored.id())
              .map(Deploy::deployment)
              .orElse(Deployment.getDefaultInstance());
      check(before, old, after, stored.deployment());
    }
  }

  private void check(Snapshot before, Deployment old, Snapshot after, Deployment deploy) {
    List<String> begun =
        Stream.concat(
                Stream.of(deploy.getId()),
                deploy.getEarlierList().stream().map(Deployment.Outcome::getId))
            .takeWhile(id -> !id.equals(old.getId()))
            .toList();
    begun.forEach(id -> require(started.add(id), "deploy " + id + " was applied twice"));
    if (begun.size() == 1) {
      baselines.put(deploy.getId(), before);
    }
    if (deploy.equals(old) && specs(before, deploy).equals(specs(after, deploy))) {
      return;
    }
    Duration began = command(deploy.getId()).map(Operation::began).orElse(Duration.ZERO);
    if (hasRestored(deploy) && (!begun.isEmpty() || !hasRestored(old))) {
      // A rollback does not restore jobs.
      Predicate<ServiceSpec> judged = spec -> !spec.hasReplicatedJob() && !isEdited(spec, began);
      Snapshot baseline = baselines.getOrDefault(deploy.getId(), after);
      List<ServiceSpec> found = specs(after, deploy).stream().filter(judged).toList();
      require(
          found.size() == specs(baseline, deploy).stream().filter(judged).count()
              && found.stream()
                  .allMatch(spec ->
                      wasCompleted(spec, baseline)
                          || deploy.getWarningsList().stream()
                              .anyMatch(warning ->
                                  warning.contains(
                                      spec.getAnnotations().getName()
                                          + " keeps its current constraints"))),
          "deploy " + deploy.getId() + " " + WRONG_ROLLBACK);
      return;
    }
    Set<String> writers = new HashSet<>(begun);
    if (old.getState() == State.RUNNING && begun.isEmpty()) {
      writers.add(old.getId());
    }
    checkWriters(
        before,
        after,
        deploy.getStack(),
        writers.stream().flatMap(id -> request(id).stream()).toList());
    if (deploy.getState() == State.SUCCEEDED && !deploy.equals(old)) {
      request(deploy.getId())
          .ifPresent(request ->
              require(
                  matches(after, request, began), "deploy " + deploy.getId() + " " + WRONG_RESULT));
    }
  }

  private Optional<Operation> command(String deploy) {
    return simulation
        .history()
        .operations()
        .filter(one ->
            one.messages(DeployRequest.class).anyMatch(request -> request.getId().equals(deploy)))
        .findFirst();
  }

  /** Returns a deploy's request. The deploy that awaits a stack's rollback has none. */
  private Optional<DeployRequest> request(String deploy) {
    return command(deploy).flatMap(one -> one.messages(DeployRequest.class).findFirst());
  }

  private boolean isEdited(ServiceSpec spec, Duration since) {
    return simulation
        .commandsSince(since)
        .anyMatch(one ->
            one.concerns(spec.getAnnotations().getName())
                && Stream.of(
                        CreateServiceRequest.class,
                        UpdateServiceRequest.class,
                        RemoveServiceRequest.class,
                        RollBackStackRequest.class,
                        CancelDeployRequest.class,
                        RotateDataRequest.class)
                    .anyMatch(type -> one.messages(type).findAny().isPresent()));
  }

  private void checkWriters(
      Snapshot before, Snapshot after, String stack, List<DeployRequest> writers) {
    for (Service service : StackMembers.services(after, stack)) {
      String build = build(service.spec());
      require(
          before
                  .services()
                  .find(service.id())
                  .filter(old -> build(old.spec()).equals(build))
                  .isPresent()
              || service.updateStatus().filter(ServiceConvergence::isRollback).isPresent()
              || writers.stream()
                  .anyMatch(
                      request -> build(request.getSpec().getServices(0).getSpec()).equals(build))
              || isEdited(service.spec(), simulation.elapsed()),
          "service " + service.name() + " " + STALE_WRITE);
    }
    for (Service service : StackMembers.services(before, stack)) {
      require(
          after.services().contains(service.id())
              || writers.stream().anyMatch(DeployRequest::getPrune)
              || isEdited(service.spec(), simulation.elapsed()),
          "the removal of service " + service.name() + " " + STALE_WRITE);
    }
  }

  private boolean matches(Snapshot state, DeployRequest request, Duration began) {
    List<ServiceSpec> wanted =
        request.getSpec().getServicesList().stream()
            .map(StackService::getSpec)
            .filter(spec -> !isEdited(spec, began))
            .map(spec -> withDefaults(spec, state))
            .map(DeployInvariant::settings)
            .toList();
    List<ServiceSpec> found =
        StackMembers.services(state, request.getStack()).stream()
            .map(Service::spec)
            .filter(spec -> !isEdited(spec, began))
            .map(DeployInvariant::settings)
            .toList();
    return found.containsAll(wanted) && (!request.getPrune() || found.size() == wanted.size());
  }

  /** The stored service keeps its label if the managers have chosen its update settings. */
  private static ServiceSpec withDefaults(ServiceSpec wanted, Snapshot state) {
    boolean chosen =
        state
            .serviceNamed(wanted.getAnnotations().getName())
            .filter(service -> !ProjectDefault.in(service.spec()).isEmpty())
            .isPresent();
    return chosen ? ProjectDefault.apply(wanted, ProjectDefault.in(wanted)) : wanted;
  }

  /** A deploy adds labels, pins pushed images, and keeps the stored form of an empty endpoint. */
  private static ServiceSpec settings(ServiceSpec spec) {
    ServiceSpec.Builder plain = withoutIds(spec).toBuilder();
    plain.getTaskBuilder().getContainerBuilder().setImage(Container.image(spec.getTask()));
    plain.getTaskBuilder().getPlacementBuilder().clearPlatforms();
    return plain
        .setAnnotations(
            Annotations.newBuilder()
                .setName(spec.getAnnotations().getName())
                .putLabels("build", build(spec)))
        .setEndpoint(spec.getEndpoint())
        .build();
  }

  /** The managers choose the IDs of networks, and the versions of secrets and configs. */
  private static ServiceSpec withoutIds(ServiceSpec spec) {
    ServiceSpec.Builder plain = spec.toBuilder();
    plain
        .getTaskBuilder()
        .getNetworksBuilderList()
        .forEach(NetworkAttachmentConfig.Builder::clearTarget);
    plain
        .getTaskBuilder()
        .getContainerBuilder()
        .getSecretsBuilderList()
        .forEach(SecretReference.Builder::clearSecretId);
    plain
        .getTaskBuilder()
        .getContainerBuilder()
        .getConfigsBuilderList()
        .forEach(ConfigReference.Builder::clearConfigId);
    return plain.build();
  }

  private static boolean hasRestored(Deployment deploy) {
    return deploy.getDoneList().stream()
        .anyMatch(step -> step.getKind() == DeployStep.Kind.RESTORE);
  }

  private static String build(ServiceSpec spec) {
    return spec.getAnnotations().getLabelsOrDefault("build", "");
  }

  private static List<ServiceSpec> specs(Snapshot state, Deployment deploy) {
    return StackMembers.services(state, deploy.getStack()).stream().map(Service::spec).toList();
  }

  private void require(boolean condition, String violation) {
    if (!condition) {
      simulation.reportViolation(violation);
    }
  }

  /** The Raft entry that starts a deploy may also end an update, so both of its versions count. */
  private static boolean wasCompleted(ServiceSpec restored, Snapshot baseline) {
    Service old = baseline.serviceNamed(restored.getAnnotations().getName()).orElse(null);
    if (old == null) {
      return false;
    }
    TaskSpec task = withoutIds(restored).getTask();
    return withoutIds(old.stable().orElse(old).spec()).equals(withoutIds(restored))
        || (!hasProvenItself(old, baseline)
            && Stream.concat(
                    old.previous().stream(),
                    baseline
                        .table(StoredKinds.ROLLOUTS)
                        .find(old.id().value())
                        .flatMap(RolloutHistory::completed)
                        .stream())
                .anyMatch(spec ->
                    build(spec).equals(build(restored))
                        && withoutIds(spec).getTask().equals(task)));
  }

  /**
   * Whether no update or move is open, and every task has run the service's spec for the monitor
   * period.
   */
  private static boolean hasProvenItself(Service service, Snapshot state) {
    Instant monitored = state.at().minus(MONITOR_MAX);
    List<Task> tasks = TaskViews.of(state, service.id()).filter(Task::isRunnable).toList();
    return !service.isUpdating()
        && !ConvergenceChecker.isPaused(service)
        && Volumes.awaitedBy(state, service).isEmpty()
        && !tasks.isEmpty()
        && tasks.stream()
            .allMatch(task ->
                task.state() == TaskState.RUNNING
                    && task.runningSince().isBefore(monitored)
                    && task.template().spec().equals(service.spec().getTask()));
  }
}
