package dev.swarm.cli.sim.outcome;

import dev.swarm.cli.sim.outcome.Container.End;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.v1.Dependency;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.RotateDataResponse;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A refused or failed operation leaves running what ran before, and a version that was never
 * promoted runs only as canaries.
 */
record NoHarmCheck(RunHistory history) {
  private static final String CANARIES = "dev.swarm.update-canary";

  Stream<String> violations() {
    return Stream.concat(
        history
            .operations()
            .filter(one -> !one.is("idle", "swarm health"))
            .filter(one -> one.result() == Result.REFUSED || one.result() == Result.FAILED)
            .flatMap(one -> history.aloneUntil(one).stream().flatMap(until -> harm(one, until))),
        history
            .containers()
            .flatMap(one -> unpromoted(one, one.started()).or(() -> releasedEarly(one)).stream())
            .map(what -> "a version spreads without promotion: " + what));
  }

  private Stream<String> harm(Operation command, Duration until) {
    Stream<Container> stopped =
        history
            .containers()
            .filter(one ->
                !one.isJob()
                    && !isDrained(one)
                    && one.runsAt(command.began())
                    && one.ended(End.STOPPED, command.began(), until));
    if (command.result() == Result.REFUSED) {
      return stopped.map(
          one -> "a refused command stops a task: %s stops %s".formatted(command, one));
    }
    return stopped
        .filter(one -> !isRestored(one, command, until))
        .map(one ->
            "a failed command loses a task: nothing replaces %s after %s".formatted(one, command));
  }

  private boolean isRestored(Container stopped, Operation command, Duration until) {
    String name = stopped.service();
    boolean rollsBack =
        command.messages(DeployRequest.class).anyMatch(DeployRequest::getRollbackOnFailure);
    List<Container> before =
        history.containers(name).filter(one -> one.runsAt(command.began())).toList();
    // Beside an unfinished update, a rollback removes canaries and restores an earlier version.
    boolean mixed =
        before.stream().anyMatch(one -> !one.task().getSpec().equals(stopped.task().getSpec()));
    long wanted = running(stopped, command.began());
    if (mixed) {
      long canaries =
          before.stream()
              .mapToLong(one ->
                  Long.parseLong(
                      one.task().getServiceAnnotations().getLabelsOrDefault(CANARIES, "0")))
              .max()
              .orElse(0);
      wanted = Math.min(wanted, Math.max(1, before.size() - canaries));
    }
    List<ServiceSpec> asked = rollsBack ? List.of() : asked(name, command);
    // Without a rollback, the user asked for the new replica count, and for stop-first's gap.
    if (!rollsBack
        && (asked.isEmpty()
            ? command.line().has("prune") || command.mayRestore() || history.isGlobal(stopped)
            : !asked.stream().allMatch(spec -> keepsReplicas(spec, stopped, command)))) {
      return true;
    }
    long after =
        history
            .containers(name)
            .filter(one ->
                !rollsBack
                    || one.image().equals(stopped.image())
                    || (mixed
                        && !submitters(name, one.image(), command.began().minusNanos(1)).isEmpty()))
            .filter(one ->
                one.runsAt(until)
                    || (one.ended(End.CRASHED, command.began(), until)
                        && (one.image().equals(stopped.image())
                            || asked.stream().anyMatch(spec -> wasAccepted(one, spec)))))
            .count();
    // A task of the old version that fails by itself can pause the rollback.
    return after >= wanted
        || Stream.concat(
                history.failedStarts(command.began(), until),
                history
                    .containers(name)
                    .filter(one ->
                        one.ended(End.CRASHED, command.began(), until)
                            || one.ended(End.COMPLETED, command.began(), until))
                    .map(Container::task))
            .anyMatch(task ->
                task.getServiceId().equals(stopped.task().getServiceId())
                    && task.getSpec()
                        .getContainer()
                        .equals(stopped.task().getSpec().getContainer()));
  }

  /** Returns the specs that the command rolls out. Some commands continue an earlier update. */
  private List<ServiceSpec> asked(String service, Operation command) {
    if (command.is("swarm secret rotate", "swarm config rotate")) {
      return command
          .messages(RotateDataResponse.class)
          .flatMap(reply -> reply.getServicesList().stream())
          .map(one -> one.getService().getSpec())
          .filter(spec -> name(spec).equals(service))
          .toList();
    }
    return (command.is("swarm service promote", "swarm service resume")
            ? history.specs(service, command.began()).reduce((_, last) -> last).stream()
            : command.specs().stream().filter(spec -> name(spec).equals(service)))
        .toList();
  }

  private boolean keepsReplicas(ServiceSpec spec, Container stopped, Operation command) {
    boolean rollback = command.is("swarm service rollback");
    UpdateConfig policy = rollback ? spec.getRollback() : spec.getUpdate();
    boolean startsFirst =
        policy.getOrder() == UpdateOrder.START_FIRST
            && !spec.getAnnotations().containsLabels("dev.swarm.on-disconnect");
    return spec.getReplicated().getReplicas() >= running(stopped, command.began())
        && (startsFirst || policy.getFailureAction() == FailureAction.ROLLBACK);
  }

  /** Whether a new task passed the test that the user configured, before it crashed. */
  private static boolean wasAccepted(Container crashed, ServiceSpec spec) {
    UpdateConfig policy = spec.getUpdate();
    boolean monitored =
        policy.getFailureAction() == FailureAction.ROLLBACK && policy.getMaxFailureRatio() == 0;
    Duration required =
        monitored
            ? Duration.ofSeconds(policy.getMonitor().getSeconds(), policy.getMonitor().getNanos())
            : Duration.ZERO;
    // The managers measure between the two reports, each of which has its own delay.
    return crashed.healthy().plus(required.minusMillis(100)).compareTo(crashed.ended()) <= 0;
  }

  /**
   * A drain whose client has left stops the node's tasks at its deadline. After a failed move, only
   * the tasks with volumes stay.
   */
  private boolean isDrained(Container container) {
    return history
        .events(container.created(), container.ended())
        .anyMatch(one ->
            one.is("swarm node drain")
                && one.mentions(container.host())
                && (one.result() == Result.UNKNOWN
                    || one.result() == Result.ACCEPTED
                    || (one.line().has("move-volumes")
                        && one.line().has("allow-pending")
                        && container.volumes().isEmpty())));
  }

  /** Counts the replicas that run the same version of the same service. */
  private long running(Container like, Duration at) {
    return history
        .containers(like.service())
        .filter(one -> one.runsAt(at) && one.image().equals(like.image()))
        .map(one -> one.task().getSlot() == 0 ? one.host() : Long.toString(one.task().getSlot()))
        .distinct()
        .count();
  }

  Stream<String> unpromotedAt(Duration at) {
    return history
        .containers()
        .filter(one -> one.runsAt(at))
        .flatMap(one -> unpromoted(one, at).stream());
  }

  private Optional<String> unpromoted(Container container, Duration at) {
    long allowed = 0;
    for (Operation command :
        history
            .events(Duration.ZERO, at)
            .filter(one -> one.concerns(container.service()))
            .toList()) {
      // Only the reply says which versions a chosen revision has.
      boolean unseenRevision =
          command.is("swarm stack rollback")
              && command.line().operands().size() > 1
              && command.specs().isEmpty();
      if (allowed > 0
          && (unseenRevision || command.is("swarm service promote", "swarm stack promote"))) {
        return Optional.empty();
      }
      // The user chooses no version in a rollback without a revision number.
      boolean chosen =
          !command.is("swarm service rollback", "swarm stack rollback")
              || command.line().operands().size() > 1;
      for (ServiceSpec spec : command.specs()) {
        if (chosen
            && name(spec).equals(container.service())
            && image(spec).equals(container.image())) {
          allowed =
              Math.max(
                  allowed,
                  limit(
                      spec,
                      command,
                      one -> one.task().getServiceId().equals(container.task().getServiceId())));
        }
      }
    }
    if (allowed == 0 || allowed == Long.MAX_VALUE) {
      return Optional.empty();
    }
    long found =
        history
            .containers(container.service())
            .filter(one -> one.image().equals(container.image()) && stays(one, at))
            .map(one -> one.task().getSlot())
            .distinct()
            .count();
    return found > allowed
        ? Optional.of(
            "%d replicas run like %s, which may have %d canaries"
                .formatted(found, container, allowed))
        : Optional.empty();
  }

  /** An ordered deploy's later services must wait for the promotion of their dependencies. */
  private Optional<String> releasedEarly(Container container) {
    Duration at = container.started();
    List<Operation> submitters = submitters(container.service(), container.image(), at);
    if (submitters.size() != 1
        || history
            .events(submitters.getFirst().began(), at)
            .anyMatch(one -> one.is("swarm service promote", "swarm stack promote"))) {
      return Optional.empty();
    }
    Operation deploy = submitters.getFirst();
    List<String> dependencies =
        deploy
            .messages(DeployRequest.class)
            .flatMap(request -> request.getSpec().getServicesList().stream())
            .filter(one -> name(one.getSpec()).equals(container.service()))
            .flatMap(one -> one.getAfterList().stream())
            .map(Dependency::getService)
            .toList();
    return deploy.specs().stream()
        .filter(spec ->
            dependencies.contains(name(spec))
                && submitters(name(spec), image(spec), at).equals(submitters))
        .filter(spec -> limit(spec, deploy, one -> isUpdatedTo(one, spec)) < Long.MAX_VALUE)
        .findFirst()
        .map(spec -> "%s starts, although it depends on %s".formatted(container, image(spec)));
  }

  /** Whether the spec applies to the container's service, and not to a new one with its name. */
  private boolean isUpdatedTo(Container old, ServiceSpec spec) {
    return old.service().equals(name(spec))
        && history
            .containers(name(spec))
            .filter(one -> one.image().equals(image(spec)))
            .limit(1)
            .allMatch(one -> one.task().getServiceId().equals(old.task().getServiceId()));
  }

  /** Whether the container runs, and not only because its node has yet to learn of its removal. */
  private boolean stays(Container container, Duration at) {
    return container.runsAt(at)
        && container.runsAt(at.plusSeconds(2))
        && history
            .events(at.minusSeconds(10), at.plusSeconds(2))
            .noneMatch(one -> one.line().isFault() && one.mentions(container.host()));
  }

  private List<Operation> submitters(String service, String image, Duration until) {
    return history
        .events(Duration.ZERO, until)
        .filter(one ->
            one.specs().stream()
                .anyMatch(spec -> name(spec).equals(service) && image(spec).equals(image)))
        .toList();
  }

  /** Returns how many tasks of its version a submitted spec permits without a promotion. */
  private long limit(ServiceSpec spec, Operation command, Predicate<Container> replaced) {
    Map<String, String> labels = spec.getAnnotations().getLabelsMap();
    long canaries = Long.parseLong(labels.getOrDefault(CANARIES, "0"));
    boolean updates =
        history.containers().anyMatch(one -> replaced.test(one) && stays(one, command.began()));
    boolean manual = labels.getOrDefault("dev.swarm.update-promote-after", "never").equals("never");
    return canaries > 0
            && updates
            && !wasScaledToZero(name(spec), command)
            && manual
            && spec.getReplicated().getReplicas() > 0
            && !command.is("swarm stack rollback")
        ? canaries
        : Long.MAX_VALUE;
  }

  /** While a restore pauses orchestration, the containers of such a service keep running. */
  private boolean wasScaledToZero(String service, Operation command) {
    return history
        .events(Duration.ZERO, command.began())
        .filter(one -> one != command && one.result() != Result.REFUSED)
        .flatMap(one -> one.specs().stream())
        .filter(spec -> name(spec).equals(service))
        .reduce((earlier, later) -> later)
        .filter(spec -> spec.getReplicated().getReplicas() == 0)
        .isPresent();
  }

  private static String name(ServiceSpec spec) {
    return spec.getAnnotations().getName();
  }

  private static String image(ServiceSpec spec) {
    return Container.image(spec.getTask());
  }
}
