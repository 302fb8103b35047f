package dev.swarm.cli.sim.outcome;

import dev.swarm.cli.sim.outcome.Container.End;
import dev.swarm.cli.sim.outcome.Operation.Result;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * When the wait for a declaration of this service returns normally, its spec runs with the current
 * secrets and configs. Otherwise the caller learns of a real failure, or gets a warning about an
 * operator's change, which an unchanged declaration leaves in place.
 */
record ApplyCheck(RunHistory history, String service) {
  /** The managers cannot know of a failure that is more recent than this. */
  private static final Duration NEWS = Duration.ofSeconds(10);

  /** The client polls, so a command can overtake a true report by this much. */
  private static final Duration POLL = Duration.ofSeconds(2);

  static Stream<String> violations(RunHistory history) {
    return history
        .operations()
        .flatMap(one -> Declaration.of(one).stream())
        .map(Declaration::service)
        .distinct()
        .flatMap(service -> new ApplyCheck(history, service).violations());
  }

  private Stream<String> violations() {
    return Stream.concat(
        declarations()
            .flatMap(one ->
                falseSuccess(one)
                    .or(() -> falseFailure(one))
                    .or(() -> needlessRollout(one))
                    .stream()),
        history
            .operations()
            .filter(one -> one.is("idle") && one.result() == Result.SUCCEEDED)
            .flatMap(idle -> undoneCommand(idle).or(() -> lostDeclaration(idle)).stream()));
  }

  private Optional<String> falseSuccess(Declaration declared) {
    Operation call = declared.call();
    if (call.result() != Result.SUCCEEDED || isOvertaken(declared)) {
      return Optional.empty();
    }
    Duration at = call.ended();
    TruthCheck truth = new TruthCheck(history);
    List<Container> serving = truth.serving(service, call);
    List<Container> staying = serving.stream().filter(one -> truth.stays(one, call)).toList();
    boolean warned = declared.wasToldOfDifference();
    boolean outranked = isOutranked(declared);
    boolean otherSpec = warned && (outranked || commands(at).anyMatch(ApplyCheck::changesTasks));
    boolean otherCount =
        warned && (outranked || commands(at).anyMatch(ApplyCheck::changesReplicas));
    boolean otherFiles = warned && (outranked || commands(at).anyMatch(ApplyCheck::holdsFiles));
    Predicate<Container> wanted =
        one ->
            (otherSpec || one.image().equals(declared.image()))
                // A new value does not run a completed job again.
                && (otherFiles || one.isJob() || holdsCurrentValues(one, declared));
    long found = slots(serving.stream().filter(wanted));
    return staying.stream()
        .filter(wanted.negate())
        .findFirst()
        .map(one -> "%s runs with %s".formatted(one, one.files()))
        .or(() ->
            Optional.of("%d of %d replicas run it".formatted(found, declared.replicas()))
                .filter(_ -> !otherCount)
                .filter(_ ->
                    found < declared.replicas()
                        || (!otherSpec && slots(staying.stream()) > declared.replicas())))
        .map(what ->
            "an apply succeeds, but something else runs: after %s, %s".formatted(call, what));
  }

  /** A copy without a version gets a warning, and no deferral, while a copy with one lives. */
  private boolean isOutranked(Declaration declared) {
    return declared.version() == 0
        && !declared.isForCustomer()
        && !history.hasOnlyVersion(0, declared.call().began(), declared.call().ended());
  }

  /** Applying a secret's value does not undo the rotation that has replaced this value. */
  private boolean holdsCurrentValues(Container container, Declaration declared) {
    return container.files().equals(declared.files())
        || commands(declared.call().ended())
            .filter(command -> command.is("swarm secret rotate"))
            .filter(
                rotation -> declarationsBefore(rotation.began()).anyMatch(declared::hasSecretOf))
            .map(rotation -> declared.filesWithSecret(rotation.line().operands().getLast()))
            .anyMatch(container.files()::equals);
  }

  /** An exception needs a task that failed in this attempt, and not in an earlier one. */
  private Optional<String> falseFailure(Declaration declared) {
    Operation call = declared.call();
    return call.result() != Result.FAILED
            || isOvertaken(declared)
            || hasFailure(call.began().minus(NEWS), call.ended())
            || (declared.wasToldOfDifference() && hasFailedCommand(call.began()))
        ? Optional.empty()
        : Optional.of(
            "an apply fails without a failed task: %s throws [%s]".formatted(call, call.error()));
  }

  /** Only the operator repeats or rolls back an update of their own that has failed. */
  private boolean hasFailedCommand(Duration at) {
    return commands(at).anyMatch(command -> hasFailure(command.began(), at));
  }

  /** Judges a declaration that is alone between two idle periods. */
  private Optional<String> needlessRollout(Declaration declared) {
    Operation call = declared.call();
    Optional<Duration> until = history.aloneUntil(call);
    List<Declaration> earlier = declarations().takeWhile(one -> one.call() != call).toList();
    if (until.isEmpty() || earlier.isEmpty() || hasFailure(call.began(), until.get())) {
      return Optional.empty();
    }
    Stream<Container> started =
        history
            .containers(service)
            .filter(one -> isWithin(one.created(), call.began(), until.get()));
    if (isOfOlderBuild(declared)) {
      return started
          .findFirst()
          .map(one -> "an older build starts a rollout: %s starts %s".formatted(call, one));
    }
    return unchangedSince(call.began(), declared::repeats)
        .filter(_ -> wasDelivered(declared))
        .filter(first -> !hasFailure(first.call().began(), call.began()))
        .filter(first -> commands(call.began()).noneMatch(one -> isUndoneByApply(one, first)))
        .flatMap(_ -> started.findFirst())
        .map(one -> "an unchanged declaration starts a task: %s starts %s".formatted(call, one));
  }

  /** A pause can hold values back, so that only a later declaration delivers them. */
  private boolean wasDelivered(Declaration declared) {
    return history
        .containers(service)
        .filter(one -> one.created().compareTo(declared.call().began()) < 0)
        .anyMatch(one -> one.isJob() || holdsCurrentValues(one, declared));
  }

  /** Whether a newer build's declaration was in effect, and a copy has had that build since. */
  private boolean isOfOlderBuild(Declaration declared) {
    Operation call = declared.call();
    return declarations()
        .filter(one -> one.call().result() == Result.SUCCEEDED && !one.isForCustomer())
        .filter(one -> one.version() > declared.version() && !one.isJob())
        .filter(one -> one.call().ended().compareTo(call.began()) < 0)
        .anyMatch(newer ->
            history.versions(call.began()).entrySet().stream()
                .filter(copy -> copy.getValue() == newer.version())
                .anyMatch(copy ->
                    Outage.of(history, copy.getKey()).stream()
                        .noneMatch(out -> out.overlaps(newer.call().ended(), call.began()))));
  }

  /** An apply restores a removed service, its own secret, and a rollout that never completed. */
  private boolean isUndoneByApply(Operation command, Declaration first) {
    return command.is("swarm service rm", "swarm secret rotate", "swarm config rotate")
        || (command.is("swarm service rollback")
            && !first.call().line().has("canary")
            && !succeededBetween(first, command.began()));
  }

  /** An operator's last command stays in effect while the declared spec is unchanged. */
  private Optional<String> undoneCommand(Operation idle) {
    Duration at = idle.ended();
    Operation command = commands(at).reduce((_, last) -> last).orElse(null);
    Declaration last = declarationsBefore(at).reduce((_, next) -> next).orElse(null);
    if (command == null
        || last == null
        || last.isJob()
        || command.result() != Result.SUCCEEDED
        || command.specs().isEmpty()
        || last.call().began().compareTo(command.ended()) < 0
        || hasFailure(command.began(), at)
        || commands(at).anyMatch(one -> one != command && one.overlaps(command.began(), at))
        || hasFault(at)
        || unchangedSince(at, last::hasSpecOf)
            .filter(first -> succeededBetween(first, command.began()))
            .isEmpty()) {
      return Optional.empty();
    }
    ServiceSpec spec = command.specs().getFirst();
    return difference(Container.image(spec.getTask()), spec.getReplicated().getReplicas(), at)
        .map(what ->
            "an unchanged declaration undoes a command: after %s, %s".formatted(command, what));
  }

  /**
   * In the end, a customer's last declaration runs, and so does a build's if all copies have it.
   */
  private Optional<String> lostDeclaration(Operation idle) {
    Duration at = idle.ended();
    Declaration last = declarations().reduce((_, next) -> next).orElseThrow();
    if (history.operations().anyMatch(one -> one.began().compareTo(at) > 0)
        || idle.began().compareTo(at) < 0
        || last.call().result() == Result.FAILED
        || last.call().specs().isEmpty() != last.retires()
        || last.isJob()
        || commands(at).findAny().isPresent()
        || (last.call().result() == Result.UNKNOWN && last.call().hasEnded())
        || hasRival(last, at)
        || hasCrash(last.call().began().minus(NEWS), at)
        || !(last.isForCustomer()
            || history.versions(at).values().stream().allMatch(one -> one == last.version()))) {
      return Optional.empty();
    }
    return difference(last.retires() ? "" : last.image(), last.replicas(), at)
        .or(() ->
            running(at)
                .filter(one -> !one.files().equals(last.files()))
                .findFirst()
                .map(one -> "%s runs with %s".formatted(one, one.files())))
        .map(what ->
            "a declaration is not in effect in the end: after %s, %s".formatted(last, what));
  }

  private Optional<String> difference(String image, long replicas, Duration at) {
    List<String> images = running(at).map(Container::image).toList();
    return images.size() == replicas && images.stream().allMatch(image::equals)
        ? Optional.empty()
        : Optional.of(
            "%s should run %d of %s, but runs %s".formatted(service, replicas, image, images));
  }

  /** Whether someone else wrote the service during the call, or the copies changed their build. */
  private boolean isOvertaken(Declaration declared) {
    Operation call = declared.call();
    Duration from = call.began().minus(POLL);
    return hasRival(declared, call.ended())
        || commands(call.ended()).anyMatch(one -> one.began().compareTo(from) >= 0)
        || (!declared.isForCustomer() && changesBuild(declared, call.submitted(), call.ended()));
  }

  private boolean hasRival(Declaration declared, Duration until) {
    Duration from = declared.call().began().minus(POLL);
    return declarationsBefore(until)
        .filter(other -> !other.repeats(declared))
        .anyMatch(other -> other.call().submitted().compareTo(from) >= 0);
  }

  /** Whether a copy with another version started, or was heard of, in this period. */
  private boolean changesBuild(Declaration declared, Duration from, Duration until) {
    return history.versions(until).entrySet().stream()
        .filter(copy -> copy.getValue() != declared.version())
        .anyMatch(copy ->
            Outage.of(history, copy.getKey()).stream()
                .anyMatch(outage -> outage.overlaps(from, until)));
  }

  /**
   * Returns the first of the declarations up to that time since which all are alike, and all copies
   * have had their version.
   */
  private Optional<Declaration> unchangedSince(Duration at, Predicate<Declaration> alike) {
    return declarationsBefore(at.minusNanos(1)).toList().reversed().stream()
        .takeWhile(alike)
        .takeWhile(one ->
            one.isForCustomer()
                || history.hasOnlyVersion(one.version(), one.call().submitted(), at))
        .filter(
            one -> one.call().result() != Result.UNKNOWN && !hasRival(one, one.call().submitted()))
        .reduce((_, earlier) -> earlier);
  }

  private boolean succeededBetween(Declaration first, Duration until) {
    return declarations()
        .dropWhile(one -> !one.equals(first))
        .filter(one -> !one.wasToldOfDifference())
        .map(Declaration::call)
        .anyMatch(call -> call.result() == Result.SUCCEEDED && call.ended().compareTo(until) <= 0);
  }

  private boolean hasFault(Duration at) {
    return history.events(at.minus(NEWS), at).anyMatch(one -> one.line().isFault());
  }

  /** Whether a task failed, or a node could report that a fault had ended one. */
  private boolean hasFailure(Duration from, Duration until) {
    return hasCrash(from, until)
        || history
            .containers(service)
            .filter(one -> one.end() == End.POWER_LOSS || one.end() == End.CRASHED)
            .anyMatch(one ->
                Outage.of(history, one.host()).stream()
                    .filter(outage -> outage.overlaps(one.ended(), one.ended().plus(NEWS)))
                    .anyMatch(outage -> outage.overlaps(from, until)));
  }

  private boolean hasCrash(Duration from, Duration until) {
    return history
            .containers(service)
            .anyMatch(one ->
                one.ended(End.CRASHED, from, until)
                    || (!one.isJob() && one.ended(End.COMPLETED, from, until)))
        || history
            .failedStarts(from, until)
            .anyMatch(task -> task.getServiceAnnotations().getName().equals(service));
  }

  private static boolean changesTasks(Operation command) {
    return command.is("swarm service rollback", "swarm service pause")
        || command.line().has("image");
  }

  private static boolean changesReplicas(Operation command) {
    return command.is("swarm service rollback", "swarm service pause")
        || command.line().has("replicas");
  }

  private static boolean holdsFiles(Operation command) {
    return command.is("swarm service rollback", "swarm service pause");
  }

  private Stream<Declaration> declarations() {
    return history
        .operations()
        .flatMap(one -> Declaration.of(one).stream())
        .filter(one -> one.service().equals(service));
  }

  private Stream<Declaration> declarationsBefore(Duration until) {
    return declarations().filter(one -> one.call().began().compareTo(until) <= 0);
  }

  /** Returns what operators have done to the service, its secret or its config. */
  private Stream<Operation> commands(Duration until) {
    return history
        .events(Duration.ZERO, until)
        .filter(one -> one.line().name().startsWith("swarm"))
        .filter(one ->
            Stream.of("", "-secret", "-config").anyMatch(end -> one.mentions(service + end)));
  }

  private Stream<Container> running(Duration at) {
    return history.containers(service).filter(one -> one.runsAt(at));
  }

  private static long slots(Stream<Container> containers) {
    return containers.map(one -> one.task().getSlot()).distinct().count();
  }

  private static boolean isWithin(Duration time, Duration from, Duration until) {
    return time.compareTo(from) >= 0 && time.compareTo(until) < 0;
  }
}
