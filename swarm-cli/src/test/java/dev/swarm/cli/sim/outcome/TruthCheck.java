package dev.swarm.cli.sim.outcome;

import dev.swarm.cli.sim.outcome.Container.End;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.TaskChange;
import docker.swarmkit.v1.ListServicesResponse;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A reported success matches what runs, a prediction matches what then happens, and health is green
 * only if the rules hold.
 */
record TruthCheck(RunHistory history) {
  /** The managers cannot know of a failure that is more recent than this. */
  private static final Duration NEWS = Duration.ofSeconds(10);

  private static final String SCHEDULE = "dev.swarm.schedule";

  Stream<String> violations() {
    return history
        .operations()
        .filter(one -> one.result() == Result.SUCCEEDED)
        .flatMap(one ->
            switch (one.line().name()) {
              case "swarm health" -> health(one);
              case "swarm stack plan", "swarm whatif" -> prediction(one);
              case "swarm node drain" -> drain(one);
              case "client declare" -> Stream.empty(); // see ApplyCheck
              default ->
                  one.specs().stream()
                      .flatMap(spec -> shortfall(spec, one).stream())
                      .map(what ->
                          "a reported success is false: %s succeeded, but %s".formatted(one, what));
            });
  }

  /** Compares the containers with a spec, at the time at which the command reported. */
  private Optional<String> shortfall(ServiceSpec spec, Operation report) {
    String name = spec.getAnnotations().getName();
    String image = Container.image(spec.getTask());
    Duration at = report.ended();
    // The client polls, so a later command can overtake a true report.
    if (history
        .events(at.minusSeconds(2), at)
        .anyMatch(other ->
            other != report
                && !other.line().isFault()
                && (other.concerns(name) || history.containers(name).anyMatch(other::concerns))
                && other.began().compareTo(at.minusSeconds(2)) > 0)) {
      return Optional.empty();
    }
    if (spec.getAnnotations().containsLabels(SCHEDULE)) {
      return outdatedRun(name, image, report);
    }
    List<Container> serving = serving(name, report);
    long found =
        serving.stream()
            .filter(one -> one.image().equals(image))
            .map(one -> one.task().getSlot())
            .distinct()
            .count();
    long wanted = wanted(spec, report);
    if (found < wanted) {
      return Optional.of("%s has %d of %d replicas of %s".formatted(name, found, wanted, image));
    }
    return serving.stream()
        .filter(one -> spec.hasReplicated() && stays(one, report) && !one.image().equals(image))
        .findFirst()
        .map(one -> one + " still runs");
  }

  /** Returns the containers that the managers could count as running or completed in a report. */
  List<Container> serving(String name, Operation report) {
    Duration at = report.ended();
    Duration unreportedSince = at.minus(reportDelay());
    return history
        .containers(name)
        .filter(one -> one.healthy().compareTo(at) <= 0)
        .filter(one ->
            (one.runsAt(at) && !one.isJob())
                || one.ended(End.COMPLETED, Duration.ZERO, at)
                || endedUnreported(one, report)
                || wasJustMoved(one, at)
                || one.ended(End.CRASHED, unreportedSince, at))
        .toList();
  }

  /** Whether the container still runs when its node has had time to stop it. */
  boolean stays(Container container, Operation report) {
    return !isDisturbed(container, report) && container.runsAt(report.ended().plus(stopDelay()));
  }

  /** Unless the job is changed again, each run that begins after the report has the new version. */
  private Optional<String> outdatedRun(String job, String image, Operation report) {
    return history
        .containers(job)
        .filter(one -> one.created().compareTo(report.ended()) > 0 && !one.image().equals(image))
        .filter(one ->
            history
                .containers(job)
                .noneMatch(earlier ->
                    earlier.task().getJobIteration().equals(one.task().getJobIteration())
                        && earlier.image().equals(one.image())
                        && earlier.created().compareTo(report.ended()) <= 0))
        .filter(one ->
            history
                .assignment(one)
                .filter(assigned ->
                    assigned.at().minus(assigned.waited()).compareTo(report.ended()) > 0)
                .isPresent())
        .filter(one ->
            history
                .events(Duration.ZERO, one.created())
                .filter(other ->
                    other != report && other.concerns(job) && !other.is("swarm service run"))
                .noneMatch(
                    other -> other.mayContinue() || other.overlaps(report.began(), one.created())))
        .findFirst()
        .map(one -> "a later run starts " + one);
  }

  /** A job between runs needs one host that has the last write to each of its volumes. */
  private Optional<String> scatteredVolumes(ServiceSpec job, Duration at) {
    DataCheck data = new DataCheck(history);
    List<Set<String>> places =
        job.getTask().getContainer().getMountsList().stream()
            .map(mount -> data.placesOf(mount.getSource(), at))
            .filter(hosts -> !hosts.isEmpty())
            .toList();
    return places.isEmpty()
            || places.getFirst().stream()
                .anyMatch(host -> places.stream().allMatch(all -> all.contains(host)))
        ? Optional.empty()
        : Optional.of(
            "the volumes of %s are on %s".formatted(job.getAnnotations().getName(), places));
  }

  /**
   * A wait is about a version, and accepts the replica count that another command sets meanwhile.
   */
  private long wanted(ServiceSpec spec, Operation report) {
    String name = spec.getAnnotations().getName();
    return history
        .events(Duration.ZERO, report.ended())
        .filter(other -> other != report && other.concerns(name))
        .filter(other ->
            other.overlaps(report.began(), report.ended())
                || (other.mayContinue() && !report.is("swarm stack deploy")))
        .flatMap(other ->
            other.mayRestore()
                ? history.specs(name, report.ended())
                : other.specs().stream().filter(one -> one.getAnnotations().getName().equals(name)))
        .mapToLong(TruthCheck::replicas)
        .reduce(replicas(spec), Math::min);
  }

  /** A task gets 2 s to leave load balancing, and a slow disk stalls its agent meanwhile. */
  private Duration stopDelay() {
    return Duration.ofSeconds(
        history.operations().anyMatch(one -> one.line().has("slow-disks")) ? 5 : 2);
  }

  /** A report counts once it is committed, and the client then polls. */
  private Duration reportDelay() {
    return history
            .operations()
            .map(Operation::line)
            .anyMatch(line -> line.has("slow-disks") || line.has("unknown-outcomes"))
        ? NEWS
        : Duration.ofSeconds(2);
  }

  /** A move stops its tasks some time after its command began, and can overtake a true report. */
  private boolean wasJustMoved(Container container, Duration at) {
    return !container.volumes().isEmpty()
        && container.ended(End.STOPPED, at.minusSeconds(2), at)
        && history
            .events(container.ended(), at)
            .anyMatch(other ->
                other.is("swarm volume move")
                    || (other.is("swarm node drain") && other.mentions(container.host())));
  }

  private static long replicas(ServiceSpec spec) {
    return spec.getReplicated().getReplicas() + spec.getReplicatedJob().getTotalCompletions();
  }

  private boolean isDisturbed(Container container, Operation report) {
    return outages(container, report, report.ended().plusSeconds(2)).findAny().isPresent();
  }

  /** A node reports nothing during its outage, which may be older than the command. */
  private boolean endedUnreported(Container container, Operation report) {
    return outages(container, report, report.ended())
        .anyMatch(outage -> container.ended().compareTo(outage.from().minus(NEWS)) >= 0);
  }

  private Stream<Outage> outages(Container container, Operation report, Duration until) {
    return Outage.of(history, container.host()).stream()
        .filter(outage -> outage.overlaps(report.ended().minus(NEWS), until));
  }

  private Stream<String> drain(Operation drain) {
    return history
        .containers()
        .filter(one ->
            drain.mentions(one.host())
                && one.runsAt(drain.ended())
                && !history.isGlobal(one)
                && !isDisturbed(one, drain))
        .map(one ->
            "a drain is reported complete too early: %s still runs after %s".formatted(one, drain));
  }

  private Stream<String> health(Operation health) {
    Duration at = health.ended();
    Stream<String> broken =
        Stream.concat(
            history
                .containers()
                .filter(one -> one.runsAt(at.minus(NEWS)) && one.runsAt(at))
                .filter(one -> new DataCheck(history).missedBy(one).isPresent())
                .map(one -> one + " lacks its data"),
            new NoHarmCheck(history).unpromotedAt(at));
    Stream<String> missing =
        health
            .messages(ListServicesResponse.class)
            .filter(_ -> history.events(at.minus(NEWS), at).findAny().isEmpty())
            .flatMap(list -> list.getServicesList().stream())
            .map(Service::getSpec)
            .filter(spec -> spec.hasReplicated() || spec.getAnnotations().containsLabels(SCHEDULE))
            .flatMap(spec ->
                (spec.hasReplicated() ? vacancy(spec, at) : scatteredVolumes(spec, at)).stream());
    return Stream.concat(broken, missing).map(what -> "health is green: " + what);
  }

  /** Health promises no version, and gives a replica a minute to start or to be replaced. */
  private Optional<String> vacancy(ServiceSpec spec, Duration at) {
    String name = spec.getAnnotations().getName();
    Duration since = at.minusMinutes(1).minus(NEWS);
    long found =
        history
            .containers(name)
            .filter(one -> one.started().compareTo(at) <= 0)
            .filter(one -> one.ended().compareTo(since) >= 0 || one.end() == End.COMPLETED)
            .map(one -> one.task().getSlot())
            .distinct()
            .count();
    return found >= replicas(spec)
            || history
                .events(since, at)
                .anyMatch(one -> one.concerns(name) && one.began().compareTo(since) > 0)
        ? Optional.empty()
        : Optional.of("%s has %d of %d replicas".formatted(name, found, replicas(spec)));
  }

  /** Judges a prediction if the next command, and nothing else, did what it asked about. */
  private Stream<String> prediction(Operation asked) {
    Prediction predicted =
        Stream.concat(
                asked.messages(Prediction.class),
                asked.messages(StackPlan.class).map(StackPlan::getPrediction))
            .findFirst()
            .orElseThrow();
    return history
        .operations()
        .dropWhile(one -> one != asked)
        .skip(1)
        .limit(1)
        .filter(done -> carriesOut(done.line(), asked.line()) && !predicted.getIncomplete())
        .flatMap(done ->
            history
                .aloneUntil(done)
                // The next fault can begin at the same instant.
                .flatMap(until -> difference(predicted, done, until.minusNanos(1)))
                .stream())
        .map(what -> "a prediction is wrong: after %s, %s".formatted(asked, what));
  }

  private static boolean carriesOut(ScriptLine done, ScriptLine asked) {
    return switch (done.name()) {
      case "swarm stack deploy" ->
          done.toString().equals(asked.toString().replace("stack plan", "stack deploy"));
      case "swarm node drain" -> asked.values("drain").equals(done.operands());
      case "swarm service update" ->
          done.flags().size() == 1
              && asked
                  .values("scale")
                  .contains(done.target() + "=" + done.value("replicas").orElse(""));
      default -> false;
    };
  }

  private Optional<String> difference(Prediction predicted, Operation done, Duration until) {
    if (done.result() == Result.REFUSED) {
      return Optional.of(done + " is refused")
          .filter(_ -> predicted.getFits() && predicted.getVolumesLeftCount() == 0);
    }
    // A prediction assumes that tasks start, and that canaries are promoted.
    if (done.result() != Result.SUCCEEDED
        || history.containers().anyMatch(one -> one.ended(End.CRASHED, done.began(), until))) {
      return Optional.empty();
    }
    Set<String> listed =
        predicted.getChangesList().stream().map(TaskChange::getTaskId).collect(Collectors.toSet());
    return history
        .containers()
        .filter(one -> one.runsAt(done.began()) && !one.isJob() && one.end() != End.COMPLETED)
        .filter(one -> one.runsAt(until) == listed.contains(one.task().getId()))
        .filter(one -> one.runsAt(until) || !stopsAnyway(one, done))
        .findFirst()
        .map(one -> one + (one.runsAt(until) ? " keeps running" : " stops"));
  }

  /**
   * A prediction omits the effects of a node's failure, and of an earlier update that continues.
   */
  private boolean stopsAnyway(Container stopped, Operation done) {
    boolean updated =
        done.is("swarm node drain")
            && !done.mentions(stopped.host())
            && history
                .containers()
                .anyMatch(next ->
                    history.isSameReplica(stopped, next)
                        && next.created().compareTo(done.began()) > 0
                        && !next.image().equals(stopped.image()));
    return updated
        || (Outage.isHindered(history)
            && history.hadNoSession(stopped.host(), stopped.ended().minusSeconds(3)));
  }
}
