package dev.swarm.cli.sim.outcome;

import dev.swarm.cli.sim.outcome.Container.End;
import docker.swarmkit.v1.Mount;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A job task that completed does not run again, and a brief outage stops no task needlessly. */
record OnceCheck(RunHistory history) {
  /** A command can act on a task that its node has not created yet. */
  private static final Duration IN_TRANSIT = Duration.ofSeconds(5);

  Stream<String> violations() {
    return history
        .containers()
        .flatMap(first -> replacement(first).flatMap(second -> judge(first, second)).stream());
  }

  /**
   * Returns the next container that does the same work and outlives this one, or repeats its job.
   */
  private Optional<Container> replacement(Container first) {
    return history
        .containers()
        .dropWhile(one -> one != first)
        .skip(1)
        .filter(one ->
            one.task().getServiceId().equals(first.task().getServiceId())
                && history.isSameReplica(first, one))
        .filter(one ->
            first.isJob()
                ? one.task().getJobIteration().equals(first.task().getJobIteration())
                : one.ended().compareTo(first.ended()) > 0)
        .findFirst()
        .filter(one -> one.task().getSpec().equals(first.task().getSpec()));
  }

  private Optional<String> judge(Container first, Container second) {
    if (first.end() != End.STOPPED && !(first.isJob() && first.end() == End.COMPLETED)) {
      return Optional.empty();
    }
    Duration decided = first.isJob() ? second.started() : first.ended();
    List<Outage> outages =
        Outage.of(history, first.host()).stream()
            .filter(one -> one.overlaps(first.created(), decided))
            .toList();
    if (!outages.stream().allMatch(Outage::isBrief)
        || wasRequested(first, decided, outages)
        || mayHaveStoppedForBackup(first)
        || followsWriter(first, second)
        || followsOwner(first)) {
      return Optional.empty();
    }
    // The original task can start after its stand-in, when its node returns from a long outage.
    if (first.isJob()
        && first.runsAt(second.created())
        && Outage.of(history, second.host()).stream()
            .anyMatch(one -> !one.isBrief() && one.overlaps(first.created(), first.created()))) {
      return Optional.empty();
    }
    if (first.isJob()) {
      return Optional.of("a job task runs twice: %s and %s".formatted(first, second));
    }
    return outages.isEmpty()
            || isCancelledReplacement(first)
            || wasHandedOver(first)
            || missedDrain(first, outages.getLast())
            || history.containers().anyMatch(other -> supersedes(other, first, outages))
        ? Optional.empty()
        : Optional.of(
            "a brief outage stops a task: %s, after %.1f s"
                .formatted(first, outages.getLast().length().toMillis() / 1e3));
  }

  /** Whether a sidecar was stopped because its owner's container ended, which is judged itself. */
  private boolean followsOwner(Container first) {
    return first.end() == End.STOPPED
        && history
            .containers()
            .filter(owner -> owner.task().getId().equals(first.task().getOwnerTaskId()))
            .anyMatch(owner -> owner.ended().compareTo(first.ended().plus(IN_TRANSIT)) <= 0);
  }

  private boolean mayHaveStoppedForBackup(Container first) {
    return first.end() == End.STOPPED
        && first.task().getSpec().getContainer().getMountsList().stream()
            .anyMatch(mount -> mount.getVolumeOptions().getLabelsMap().containsValue("stop"))
        && history
            .events(Duration.ZERO, first.ended())
            .anyMatch(one -> one.is("swarm backup enable"));
  }

  /** Whether a reader was stopped because its volume's writer has just started on another node. */
  private boolean followsWriter(Container first, Container second) {
    return first.end() == End.STOPPED
        && !first.host().equals(second.host())
        && history
            .containers()
            .filter(writer -> writer.host().equals(second.host()))
            .filter(writer ->
                writer.started().compareTo(first.ended().minus(IN_TRANSIT)) >= 0
                    && writer.created().compareTo(second.created().plus(IN_TRANSIT)) <= 0)
            .flatMap(writer -> volumes(writer, false))
            .anyMatch(written -> volumes(first, true).anyMatch(written::equals));
  }

  private static Stream<String> volumes(Container container, boolean readOnly) {
    return container.task().getSpec().getContainer().getMountsList().stream()
        .filter(mount -> mount.getReadonly() == readOnly)
        .map(Mount::getSource)
        .filter(container.volumes()::containsKey);
  }

  /** Whether the task was to replace one on a draining node, but its own node failed first. */
  private boolean missedDrain(Container stopped, Outage outage) {
    return stopped.healthy().compareTo(outage.from()) > 0
        && history
            .containers()
            .filter(old ->
                old != stopped && history.isSameReplica(stopped, old) && old.runsAt(outage.from()))
            .anyMatch(old ->
                history
                    .events(outage.from(), outage.from())
                    .anyMatch(one -> one.is("swarm node drain") && one.mentions(old.host())));
  }

  /**
   * Whether the node gave the task up at a shutdown, and restarted it only for lack of managers.
   */
  private boolean wasHandedOver(Container stopped) {
    return history.hadNoSession(stopped.host(), stopped.started())
        && history
            .containers()
            .takeWhile(one -> one != stopped)
            .filter(earlier -> earlier.task().getId().equals(stopped.task().getId()))
            .flatMap(earlier -> history.events(earlier.ended(), earlier.ended()))
            .anyMatch(one -> one.is("fault shut-down") && one.mentions(stopped.host()));
  }

  /** Whether the task was created during another node's outage, and never took over. */
  private boolean isCancelledReplacement(Container stopped) {
    // A node reports that a task is healthy only after its own outage.
    Duration reported =
        Outage.of(history, stopped.host()).stream()
            .filter(one -> one.overlaps(stopped.healthy(), stopped.healthy()))
            .map(Outage::until)
            .filter(until -> until.compareTo(stopped.healthy()) > 0)
            .findFirst()
            .orElse(stopped.healthy());
    return stopped.ended().compareTo(reported.plus(IN_TRANSIT)) < 0
        && history
            .containers()
            .filter(other ->
                history.isSameReplica(stopped, other) && !other.host().equals(stopped.host()))
            .flatMap(other -> Outage.of(history, other.host()).stream())
            .anyMatch(outage -> outage.overlaps(stopped.created(), stopped.created()));
  }

  /** Whether another task of the replica took over during the outage, or was there first. */
  private boolean supersedes(Container other, Container stopped, List<Outage> outages) {
    if (other == stopped || !history.isSameReplica(stopped, other)) {
      return false;
    }
    // A paused node can create its container after the replacement has taken over.
    boolean wasFirst =
        other.created().compareTo(stopped.created()) < 0
            && (other.runsAt(stopped.created())
                || other.created().compareTo(outages.getFirst().from()) < 0);
    return wasFirst
        ? other.runsAt(stopped.created())
            && (other.runsAt(stopped.ended())
                || other.ended().compareTo(stopped.healthy().plus(IN_TRANSIT)) > 0)
        : other.healthy().compareTo(stopped.ended()) <= 0
            && (other.healthy().compareTo(outages.getLast().reconnected()) <= 0
                || (Outage.isHindered(history)
                    && history.hadNoSession(stopped.host(), other.healthy())));
  }

  /** Whether a command or one of the service's settings asked for the replacement. */
  private boolean wasRequested(Container first, Duration decided, List<Outage> outages) {
    // Once the managers can know that a task completed, only a restore or its removal makes them
    // forget.
    Duration known =
        outages.stream()
            .filter(one -> one.overlaps(first.ended(), first.ended().plus(IN_TRANSIT)))
            .map(Outage::reconnected)
            .reduce(first.ended(), (_, last) -> last)
            .plus(IN_TRANSIT);
    boolean commanded =
        history
            .events(first.created().minus(IN_TRANSIT), decided)
            .filter(one -> !one.line().isFault() || one.is("fault replace", "fault rejoin"))
            .filter(one -> !one.is("swarm service create", "swarm service run"))
            // The command that started a job explains nothing. Neither does one that was over
            // before the outage, except a restore: it can erase a job's run.
            .filter(one ->
                !(first.isJob()
                    && !interruptsForMove(one, first)
                    && !one.specs().isEmpty()
                    && one.began().compareTo(first.created()) < 0))
            .filter(one ->
                one.result() != Operation.Result.SUCCEEDED
                    || outages.isEmpty()
                    || one.ended().compareTo(outages.getFirst().from()) >= 0
                    || (first.isJob() && one.is("swarm restore")))
            .anyMatch(one ->
                one.concerns(first)
                    && (one.is("swarm restore", "swarm init", "client task rm")
                        || one.began().compareTo(known) <= 0));
    return commanded
        || history
            .specs(first.service(), decided)
            .map(spec -> spec.getAnnotations().getLabelsMap())
            .anyMatch(labels ->
                labels.containsKey("dev.swarm.on-disconnect")
                    || labels.containsKey("dev.swarm.with")
                    || (Set.of("0s", "10s")
                            .contains(labels.getOrDefault("dev.swarm.reschedule-after", ""))
                        && (first.isJob()
                            || first.task().getSpec().getContainer().getMountsCount() > 0)));
  }

  /** A move stops all users of a volume, also a job that started after the command began. */
  private static boolean interruptsForMove(Operation command, Container job) {
    return command.line().has("move-volumes")
        && !job.volumes().isEmpty()
        && job.ended(End.STOPPED, command.began(), command.ended());
  }
}
