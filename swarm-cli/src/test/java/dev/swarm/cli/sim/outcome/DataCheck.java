package dev.swarm.cli.sim.outcome;

import com.google.protobuf.Timestamp;
import dev.swarm.cli.sim.outcome.Container.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A task sees all earlier writes to its volumes, unless the operator was told and gave them up. */
record DataCheck(RunHistory history) {
  private static final Duration REPORTED_WITHIN = Duration.ofSeconds(5);

  Stream<String> violations() {
    return history
        .containers()
        .flatMap(
            reader ->
                missedBy(reader).stream()
                    .map(
                        write ->
                            "a task starts without its data: %s lacks what %s wrote to %s"
                                .formatted(reader, write.by(), write.volume())));
  }

  Optional<Write> missedBy(Container reader) {
    return history
        .writes()
        .filter(
            write ->
                write.at().compareTo(reader.started()) < 0
                    && reader.volumes().containsKey(write.volume()))
        .filter(write -> !reader.volumes().get(write.volume()).contains(write))
        .filter(
            write ->
                history.isSameReplica(write.by(), reader)
                    || !isPerNode(write.volume(), reader.started()))
        .filter(
            write ->
                isTracked(write, reader)
                    && !isGivenUp(write, reader)
                    && !cameFirstAndWasReplaced(reader, write)
                    && !neverTookOver(write, reader))
        .findFirst();
  }

  private boolean couldReport(Container writer, Operation restore) {
    Duration finished =
        history
            .events(restore.ended(), RunHistory.NEVER)
            .filter(event -> event.line().has("finish"))
            .map(Operation::began)
            .findFirst()
            .orElse(restore.ended());
    return history.hadDaemon(writer)
        && Outage.of(history, writer.host()).stream()
            .noneMatch(
                outage ->
                    outage.overlaps(finished, finished)
                        && outage.from().compareTo(restore.ended().plus(REPORTED_WITHIN)) < 0);
  }

  /**
   * The promise needs feature level 8 and, across a restore, a node that reports its volumes before
   * the operator finishes it. A mark does not say which of a per-node volume's copies a replica
   * used.
   */
  private boolean isTracked(Write write, Container reader) {
    return !history.mayBeBelowLevel(8, write.by().created())
        && !history.mayBeBelowLevel(8, reader.created().minus(REPORTED_WITHIN))
        && !history.mayBeBelowLevel(8, reader.started())
        && history
            .events(write.by().created().minus(REPORTED_WITHIN), reader.started())
            .filter(event -> event.is("swarm restore") && !event.line().has("finish"))
            .allMatch(
                restore ->
                    couldReport(write.by(), restore)
                        && history.hadDaemon(reader)
                        && (write.by().host().equals(reader.host())
                            || reader.volumes().get(write.volume()).isEmpty()
                            || !isPerNode(write.volume(), reader.started())));
  }

  /**
   * A reader that was created before any writer had no data to find, but must not stay without it.
   */
  private boolean cameFirstAndWasReplaced(Container reader, Write write) {
    return reader.end() != Container.End.NONE
        && history
            .writes()
            .filter(other -> other.volume().equals(write.volume()))
            .filter(other -> !isGivenUp(other, reader))
            .allMatch(
                other ->
                    other.by() != reader
                        && (!createdAt(other.by()).isBefore(createdAt(reader))
                            || (other.at().compareTo(reader.created()) > 0
                                && reader.ended(
                                    Container.End.STOPPED,
                                    reader.started(),
                                    reader.started().plus(REPORTED_WITHIN)))));
  }

  /** A start without the earlier data that fails or is cancelled must not displace that data. */
  private boolean neverTookOver(Write write, Container reader) {
    Container by = write.by();
    return history
            .writes()
            .anyMatch(
                earlier ->
                    earlier.volume().equals(write.volume())
                        && !earlier.by().host().equals(by.host())
                        && earlier.at().compareTo(by.started()) < 0
                        && !by.volumes().get(write.volume()).contains(earlier))
        && history
            .containers()
            .filter(
                one ->
                    one.host().equals(by.host())
                        && one.volumes().containsKey(write.volume())
                        && one.created().compareTo(by.created()) >= 0
                        && one.started().compareTo(reader.started()) < 0
                        && one.service().equals(by.service()))
            .allMatch(this::wasNeverSeenRunning);
  }

  private boolean wasNeverSeenRunning(Container one) {
    return one.ended().compareTo(one.healthy().plus(REPORTED_WITHIN)) < 0
        || history
            .events(one.healthy(), one.healthy().plus(REPORTED_WITHIN))
            .anyMatch(event -> event.line().isFault());
  }

  private static Instant createdAt(Container container) {
    Timestamp at = container.task().getMeta().getCreatedAt();
    return Instant.ofEpochSecond(at.getSeconds(), at.getNanos());
  }

  /**
   * As in Docker, a global service or several writing replicas ask for a copy on each node.
   * Otherwise the operator must have been told.
   */
  private boolean isPerNode(String volume, Duration at) {
    return history
            .events(Duration.ZERO, at)
            .flatMap(Operation::warnings)
            .anyMatch(warning -> warning.contains("volume " + volume + " is split"))
        || history
            .events(Duration.ZERO, at)
            .flatMap(one -> one.specs().stream())
            .anyMatch(
                spec ->
                    spec.getTask().getContainer().getMountsList().stream()
                        .filter(mount -> mount.getSource().equals(volume))
                        .anyMatch(
                            mount ->
                                spec.hasGlobal()
                                    || spec.hasGlobalJob()
                                    || (!mount.getReadonly()
                                        && !mount
                                            .getVolumeOptions()
                                            .getLabelsMap()
                                            .containsValue("single")
                                        && (spec.getReplicated().getReplicas() > 1
                                            || spec.getReplicatedJob().getMaxConcurrent() > 1))));
  }

  private boolean isGivenUp(Write write, Container reader) {
    Set<String> holders = new HashSet<>(Set.of(write.by().host()));
    history
        .containers()
        .filter(one -> one.volumes().getOrDefault(write.volume(), Set.of()).contains(write))
        .forEach(one -> holders.add(one.host()));
    holders.addAll(history.destinationsOf(write));
    Duration patience = patience(write.by().service(), reader.started());
    if (timedOutAsAsked(write, reader)
        || holders.stream()
            .flatMap(host -> Outage.of(history, host).stream())
            .anyMatch(outage -> outlasts(outage, patience, write, reader))) {
      return true;
    }
    // A pause, and a constraint that keeps the reader away, also hold for later writes.
    if (history
            .events(Duration.ZERO, write.by().created())
            .anyMatch(
                event ->
                    event
                        .warnings()
                        .anyMatch(
                            warning ->
                                Stream.of(reader, write.by())
                                        .anyMatch(
                                            one ->
                                                warning.contains(
                                                    "service " + one.service() + " exclude"))
                                    && warning.contains(write.volume())
                                    && !reader.service().equals(write.by().service())))
        || history
            .events(Duration.ZERO, write.by().created().plus(patience))
            .filter(event -> event.mentions(write.by().host()) && event.line().has("availability"))
            .reduce((_, last) -> last)
            .filter(last -> outlasts(last, write.by().host(), patience, reader))
            .isPresent()) {
      return true;
    }
    return history
        .events(write.by().created(), reader.started())
        .anyMatch(
            event ->
                holders.stream()
                    .anyMatch(
                        host ->
                            givesUp(event, write, host)
                                || outlasts(event, host, patience, reader)));
  }

  /** A service's own {@code --reschedule-after} also ends the wait for a node that has no room. */
  private boolean timedOutAsAsked(Write write, Container reader) {
    return history
        .containers(write.by().service())
        .filter(
            next ->
                next.started().compareTo(reader.started()) <= 0
                    && !next.host().equals(write.by().host())
                    && next.volumes().containsKey(write.volume()))
        .anyMatch(
            next ->
                history
                    .events(Duration.ZERO, next.started())
                    .filter(one -> one.concerns(next.service()))
                    .flatMap(one -> one.line().values("reschedule-after").stream())
                    .filter(value -> Character.isDigit(value.charAt(0)))
                    .anyMatch(
                        value ->
                            ScriptLine.seconds(value)
                                    .plus(
                                        history
                                            .containers(next.service())
                                            .findFirst()
                                            .orElseThrow()
                                            .created())
                                    .compareTo(next.started())
                                <= 0));
  }

  private boolean givesUp(Operation event, Write write, String host) {
    String volume = write.volume();
    ScriptLine line = event.line();
    if (event.mentions(volume)
        && (event.is("swarm volume resolve", "swarm volume import")
            || (event.is("swarm volume rm")
                && (line.has("force") || mayBeUnused(write, event.began()))))) {
      return true;
    }
    if (event.mentions(host)
        && (event.is("fault replace", "swarm node rm")
            || line.has("leave-volumes")
            || line.values("availability").contains("drain"))) {
      return true;
    }
    // The reply with the warning was lost, or the operator stopped waiting for it.
    if (event.result() == Operation.Result.UNKNOWN
        && !line.has("move-volumes")
        && event.specs().stream()
            .anyMatch(
                spec ->
                    spec.getAnnotations().getName().equals(write.by().service())
                        && spec.getTask().getPlacement().getConstraintsList().stream()
                            .anyMatch(
                                one -> !one.endsWith("==" + host) && !one.endsWith("!=none")))) {
      return true;
    }
    return event.warnings().anyMatch(warning -> warning.contains(volume) && warning.contains(host));
  }

  /** Whether the writer has ended after a command that can remove its service or its mount. */
  private boolean mayBeUnused(Write write, Duration at) {
    return history
            .containers(write.by().service())
            .noneMatch(one -> one.runsAt(at) && one.volumes().containsKey(write.volume()))
        && history
            .events(write.by().created(), at)
            .anyMatch(one -> one.concerns(write.by().service()));
  }

  private static boolean outlasts(Outage outage, Duration patience, Write write, Container reader) {
    Duration over = outage.from().plus(patience);
    return over.compareTo(reader.started()) <= 0
        && outage.overlaps(over, reader.started())
        && outage.overlaps(write.by().created(), reader.started());
  }

  /** Whether the node was unusable for longer than the operator chose to wait for the data. */
  private static boolean outlasts(
      Operation event, String host, Duration patience, Container reader) {
    Duration over = event.began().plus(patience);
    return event.mentions(host)
        && over.compareTo(reader.started()) <= 0
        && (event.line().isFault()
            ? over.compareTo(event.ended()) <= 0
            : event.line().values("availability").contains("pause"));
  }

  /**
   * Returns the shortest {@code --reschedule-after} that the operator set for the service or swarm.
   */
  private Duration patience(String service, Duration at) {
    return history
        .events(Duration.ZERO, at)
        .filter(one -> one.is("cluster") || one.concerns(service))
        .flatMap(one -> one.line().values("reschedule-after").stream())
        .filter(value -> Character.isDigit(value.charAt(0)))
        .map(ScriptLine::seconds)
        .min(Comparator.naturalOrder())
        .orElse(RunHistory.NEVER);
  }
}
