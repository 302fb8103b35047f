package dev.swarm.core.operation.deploy;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Action;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import dev.swarm.v1.TaskChange;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the result of a {@link DryRun} as a plan. */
public final class StackPlans {
  /** The leader simulates one request at a time. Clients ask for a plan again after this error. */
  public static final String LEADER_BUSY =
      "the leader is busy with other what-if requests: try again";

  private final StackCluster trial;
  private final Map<String, Service> before;
  private final List<DeployStep> done;

  /**
   * Maps the trial IDs of new secrets and configs to texts such as "(new secret key)". The real
   * deploy generates other IDs.
   */
  private final Map<String, String> placeholders = new HashMap<>();

  StackPlans(StackCluster trial, Map<String, Service> before, List<DeployStep> done) {
    this.trial = trial;
    this.before = before;
    this.done = done;
  }

  /** Completes a plan with the predicted effect on tasks. */
  public static StackPlan withPrediction(StackPlan plan, Prediction prediction) {
    Set<String> jobs =
        plan.getServicesList().stream()
            .filter(service -> ServiceMode.parse(service.getAfter()).isJob())
            .map(StackPlan.Service::getName)
            .collect(Collectors.toSet());
    // Every deploy runs the jobs again, so their tasks alone are no change.
    boolean changesTasks =
        prediction.getChangesList().stream().anyMatch(task -> !jobs.contains(task.getService()));
    boolean changesObjects =
        plan.getObjectsList().stream().anyMatch(step -> step.getAction() != Action.UNCHANGED);
    boolean changesServices =
        plan.getServicesList().stream()
            .anyMatch(service -> service.getAction() != Action.UNCHANGED);
    List<String> warnings =
        Stream.concat(plan.getWarningsList().stream(), prediction.getWarningsList().stream())
            .distinct()
            .toList();
    Prediction.Builder whole = prediction.toBuilder().clearWarnings().clearPending();
    prediction.getPendingList().stream()
        .filter(task -> !task.getAlreadyPending())
        .forEach(whole::addPending);
    if (plan.getPrediction().getErrorsCount() > 0) {
      whole.setFits(false).clearErrors().addAllErrors(plan.getPrediction().getErrorsList());
    }
    return plan.toBuilder()
        .setChanged(changesObjects || changesServices || changesTasks)
        .setPrediction(whole)
        .clearWarnings()
        .addAllWarnings(warnings)
        .build();
  }

  /** Returns why a planned deploy must not start, if the plan has an error. */
  public static Optional<Rejection> refusal(StackPlan plan) {
    return plan.getPrediction().getErrorsList().stream()
        .findFirst()
        .map(error ->
            Rejection.invalid(
                "failed to deploy %s %s: %s; nothing was changed"
                    .formatted(error.getKind(), error.getName(), error.getMessage())));
  }

  /** Estimates what happens to a service's running tasks, without a simulation. */
  public static Optional<TaskChange.Kind> effectOnTasks(StackPlan.Service service) {
    if (service.getAction() == Action.REMOVED) {
      return Optional.of(TaskChange.Kind.STOP);
    }
    if (service.getAction() != Action.UPDATED) {
      return Optional.empty();
    }
    ServiceSpec before = service.getBefore();
    if (Schedule.of(before).isPresent() || Schedule.of(service.getAfter()).isPresent()) {
      return Optional.empty();
    }
    ServiceSpec tasksOnly =
        before.toBuilder()
            .setEndpoint(service.getAfter().getEndpoint())
            .setTask(
                service.getAfter().getTask().toBuilder()
                    .setPlacement(before.getTask().getPlacement()))
            .build();
    return new SpecMeaning(name -> name).isSame(before, tasksOnly)
        ? Optional.empty()
        : Optional.of(TaskChange.Kind.RESTART);
  }

  StackPlan describe(List<DeployOrder.Stage> stages, StackPlan.Builder plan) {
    for (DeployStep step : done) {
      if (step.getKind() == Kind.PRUNE) {
        plan.addServices(service(step.getName(), Optional.empty()));
      } else if (!DeploySteps.noun(step).equals("service") && step.getAction() != Action.REMOVED) {
        boolean isNew =
            step.getAction() == Action.CREATED || step.getAction() == Action.NEW_VERSION;
        plan.addObjects(isNew ? step.toBuilder().clearId().build() : step);
        if (isNew) {
          placeholders.put(
              step.getId(), "(new %s %s)".formatted(DeploySteps.noun(step), step.getName()));
        }
      }
    }
    Set<String> accepted =
        done.stream()
            .filter(step -> step.getKind() == Kind.SERVICE)
            .map(DeployStep::getName)
            .collect(Collectors.toSet());
    placeholders.remove("");
    for (DeployOrder.Stage stage : stages) {
      for (StackService wanted : stage.services()) {
        String name = StackParts.name(wanted);
        ServiceSpec spec =
            trial
                .service(name)
                .filter(service -> accepted.contains(name))
                .map(Service::spec)
                .orElse(wanted.getSpec());
        int canaries = trial.service(name).map(after -> after.canaries().size()).orElse(0);
        plan.addServices(
            service(name, Optional.of(spec)).addAllWaitsFor(stage.after()).setCanaries(canaries));
      }
    }
    return plan.build();
  }

  private StackPlan.Service.Builder service(String name, Optional<ServiceSpec> after) {
    Optional<ServiceSpec> old = Optional.ofNullable(before.get(name)).map(Service::spec);
    StackPlan.Service.Builder service = StackPlan.Service.newBuilder().setName(name);
    old.map(this::shown).ifPresent(service::setBefore);
    after.map(this::shown).ifPresent(service::setAfter);
    if (old.isEmpty() || after.isEmpty()) {
      return service.setAction(old.isEmpty() ? Action.CREATED : Action.REMOVED);
    }
    return service.setAction(
        new SpecMeaning(trial::networkName).isSame(old.get(), after.get())
            ? Action.UNCHANGED
            : Action.UPDATED);
  }

  private ServiceSpec shown(ServiceSpec stored) {
    ServiceSpec.Builder spec = stored.toBuilder();
    TaskSpec.Builder task = spec.getTaskBuilder();
    task.getNetworksBuilderList()
        .forEach(network -> network.setTarget(trial.networkName(network.getTarget())));
    if (task.hasContainer()) {
      ContainerSpec.Builder container = task.getContainerBuilder().clearPullOptions();
      container
          .getSecretsBuilderList()
          .forEach(each ->
              each.setSecretId(placeholders.getOrDefault(each.getSecretId(), each.getSecretId())));
      container
          .getConfigsBuilderList()
          .forEach(each ->
              each.setConfigId(placeholders.getOrDefault(each.getConfigId(), each.getConfigId())));
    }
    return spec.build();
  }
}
