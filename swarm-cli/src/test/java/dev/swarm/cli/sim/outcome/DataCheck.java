package dev.swarm.cli.sim.outcome;

import dev.swarm.cli.sim.outcome.Container.Write;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A task sees all earlier writes to its volumes, unless the operator was told and gave them up. */
record DataCheck(RunHistory history) {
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
        .filter(write -> !isGivenUp(write, reader))
        .findFirst();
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
    Duration patience = patience(write.by().service(), reader.started());
    return history
        .events(write.by().created(), reader.started())
        .anyMatch(
            event ->
                holders.stream()
                    .anyMatch(
                        host ->
                            givesUp(event, write.volume(), host)
                                || outlasts(event, host, patience, reader)));
  }

  private static boolean givesUp(Operation event, String volume, String host) {
    ScriptLine line = event.line();
    if (event.mentions(volume)
        && (event.is("swarm volume resolve", "swarm volume import")
            || (event.is("swarm volume rm") && line.has("force")))) {
      return true;
    }
    if (event.mentions(host)
        && (event.is("fault replace", "swarm node rm")
            || line.has("leave-volumes")
            || line.values("availability").contains("drain"))) {
      return true;
    }
    return event.warnings().anyMatch(warning -> warning.contains(volume) && warning.contains(host));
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
