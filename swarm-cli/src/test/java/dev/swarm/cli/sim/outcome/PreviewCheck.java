package dev.swarm.cli.sim.outcome;

import dev.swarm.cli.sim.outcome.Container.End;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.v1.PreviewedOperation.RequestCase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A preview shows what its request then does. */
public record PreviewCheck(RunHistory history) {
  /**
   * A request that was previewed, and the time at which the swarm had settled after it.
   *
   * @param alone whether the swarm was idle before; otherwise the request has ended another command
   */
  private record Trial(PreviewedRequest request, Duration until, boolean alone) {}

  Stream<String> violations() {
    return trials()
        .flatMap(trial ->
            differences(trial)
                .map(what ->
                    "a preview is wrong: after %s, %s".formatted(trial.request().command(), what)));
  }

  /** Returns the kinds of accepted request whose effects were compared with their previews. */
  public Set<RequestCase> judgedRequests() {
    return trials()
        .map(Trial::request)
        .filter(one -> one.preview().isPresent())
        .map(one -> one.request().getRequestCase())
        .collect(Collectors.toSet());
  }

  private Stream<Trial> trials() {
    return history.previews().flatMap(request -> trial(request).stream());
  }

  private Optional<Trial> trial(PreviewedRequest request) {
    Operation command = request.command();
    if (history.previews().filter(other -> other.command() == command).count() > 1) {
      return Optional.empty();
    }
    List<Operation> later = history.operations().dropWhile(one -> one != command).skip(1).toList();
    if (later.isEmpty()
        || !later.getFirst().is("idle")
        || later.getFirst().result() != Result.SUCCEEDED) {
      return Optional.empty();
    }
    Duration until = later.getFirst().ended();
    Operation earlier = history.operations().takeWhile(one -> one != command).toList().getLast();
    boolean alone = earlier.is("idle") && earlier.result() == Result.SUCCEEDED;
    // A preview assumes that tasks start.
    boolean crashed =
        history.containers().anyMatch(one -> one.ended(End.CRASHED, command.began(), until));
    boolean cancels =
        request.request().hasCancelDeploy() || request.request().hasCancelVolumeMove();
    return crashed || !(alone || cancels)
        ? Optional.empty()
        : Optional.of(new Trial(request, until, alone));
  }

  private Stream<String> differences(Trial trial) {
    PreviewedRequest request = trial.request();
    boolean refused = request.command().result() == Result.REFUSED;
    if (refused || request.preview().isEmpty()) {
      return refused == request.preview().isEmpty() || !trial.alone()
          ? Stream.empty()
          : Stream.of(refused ? "the request is refused" : "only the preview is refused");
    }
    ObservedEffects observed = new ObservedEffects(history, request, trial.until());
    Set<String> shown = observed.shown(request.preview().get());
    Set<String> happened = observed.happened();
    Stream<String> invented =
        shown.stream()
            .filter(fact -> !happened.contains(fact))
            // The cancelled command may have been replacing that task.
            .filter(fact ->
                trial.alone()
                    || !happened.contains(fact.replace(" starts on ", " is replaced on ")))
            .map("it is not true that %s"::formatted);
    // A preview omits what the other command does anyway.
    Stream<String> missed =
        happened.stream()
            .filter(fact -> trial.alone() && !shown.contains(fact))
            .map("%s unannounced"::formatted);
    return Stream.concat(invented, missed).map(what -> what + "; what happened: " + happened);
  }
}
