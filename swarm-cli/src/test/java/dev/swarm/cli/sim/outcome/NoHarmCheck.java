package dev.swarm.cli.sim.outcome;

import dev.swarm.cli.sim.outcome.Container.End;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.v1.Dependency;
import dev.swarm.v1.DeployRequest;
import docker.swarmkit.v1.ServiceSpec;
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
            .filter(
                one ->
                    !one.isJob()
                        && one.runsAt(command.began())
                        && one.ended(End.STOPPED, command.began(), until));
    if (command.result() == Result.REFUSED) {
      return stopped.map(
          one -> "a refused command stops a task: %s stops %s".formatted(command, one));
    }
    return stopped
        .filter(one -> !isRestored(one, command, until))
        .map(
            one ->
                "a failed command loses a task: nothing replaces %s after %s"
                    .formatted(one, command));
  }

  private boolean isRestored(Container stopped, Operation command, Duration until) {
    String name = stopped.service();
    Optional<ServiceSpec> asked =
        command.specs().stream().filter(spec -> name(spec).equals(name)).findFirst();
    boolean rollsBack =
        command.messages(DeployRequest.class).anyMatch(DeployRequest::getRollbackOnFailure);
    // Without a rollback, the user asked for the new replica count, and for stop-first's gap.
    if (!rollsBack
        && (asked.isPresent()
            ? !keepsReplicas(asked.get(), stopped, command)
            : command.line().has("prune")
                || command.is("swarm stack rollback")
                || history.isGlobal(stopped))) {
      return true;
    }
    long after =
        history
            .containers(name)
            .filter(one -> !rollsBack || one.image().equals(stopped.image()))
            .filter(
                one ->
                    one.runsAt(until)
                        || (one.image().equals(stopped.image())
                            && one.ended(End.CRASHED, command.began(), until)))
            .count();
    // A task of the old version that fails by itself is not the command's doing.
    return after >= running(stopped, command.began())
        || history.operations().anyMatch(one -> one.line().has("tasks-fail"));
  }

  private boolean keepsReplicas(ServiceSpec spec, Container stopped, Operation command) {
    return spec.getReplicated().getReplicas() >= running(stopped, command.began())
        && (spec.getUpdate().getOrder() == UpdateOrder.START_FIRST
            || spec.getUpdate().getFailureAction() == FailureAction.ROLLBACK);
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
      if (allowed > 0 && command.is("swarm service promote", "swarm stack promote")) {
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
    long found = running(container, at);
    return allowed > 0 && found > allowed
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
        .filter(
            spec ->
                dependencies.contains(name(spec))
                    && submitters(name(spec), image(spec), at).equals(submitters))
        .filter(
            spec -> limit(spec, deploy, one -> one.service().equals(name(spec))) < Long.MAX_VALUE)
        .findFirst()
        .map(spec -> "%s starts, although it depends on %s".formatted(container, image(spec)));
  }

  private List<Operation> submitters(String service, String image, Duration until) {
    return history
        .events(Duration.ZERO, until)
        .filter(
            one ->
                one.specs().stream()
                    .anyMatch(spec -> name(spec).equals(service) && image(spec).equals(image)))
        .toList();
  }

  /** Returns how many tasks of its version a submitted spec permits without a promotion. */
  private long limit(ServiceSpec spec, Operation command, Predicate<Container> replaced) {
    Map<String, String> labels = spec.getAnnotations().getLabelsMap();
    long canaries = Long.parseLong(labels.getOrDefault(CANARIES, "0"));
    boolean updates =
        history
            .containers()
            .anyMatch(
                one ->
                    replaced.test(one)
                        && one.runsAt(command.began())
                        && one.runsAt(command.began().plusSeconds(2)));
    boolean manual = labels.getOrDefault("dev.swarm.update-promote-after", "never").equals("never");
    return canaries > 0
            && updates
            && manual
            && spec.getReplicated().getReplicas() > 0
            && !command.is("swarm stack rollback")
        ? canaries
        : Long.MAX_VALUE;
  }

  private static String name(ServiceSpec spec) {
    return spec.getAnnotations().getName();
  }

  private static String image(ServiceSpec spec) {
    return spec.getTask().getContainer().getImage();
  }
}
