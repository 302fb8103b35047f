package dev.swarm.cli.sim.outcome;

import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;

/** A single replica outside a project finds the host paths that its earlier tasks wrote. */
record HostPathCheck(RunHistory history) {
  Stream<String> violations() {
    return history
        .containers()
        .filter(reader ->
            !reader.task().getServiceAnnotations().containsLabels("swarm.compose.project"))
        .flatMap(reader ->
            WrittenData.of(reader)
                .filter(data -> reader.paths().containsKey(data.name()) && !data.isShared())
                .flatMap(data -> missedBy(reader, data.name())));
  }

  private Stream<String> missedBy(Container reader, String path) {
    Set<Container> found = reader.paths().getOrDefault(path, Set.of());
    return history
        .containers(reader.service())
        .filter(writer ->
            writer.paths().containsKey(path) && writer.started().compareTo(reader.started()) < 0)
        .filter(writer -> !found.contains(writer) && isProtected(writer, reader, path))
        .filter(writer -> !hasConsent(writer, reader, path))
        .map(writer ->
            "a task starts without its host path: %s lacks what %s wrote to %s"
                .formatted(reader, writer, path));
  }

  /** A host path has no mark, so only the managers' record of a reported task protects it. */
  private boolean isProtected(Container writer, Container reader, String path) {
    Duration from = writer.created();
    Duration until = reader.started();
    return !history.mayBeUnsafe(from, until)
        && history.specsInForce(reader.service(), from, until).stream()
            .allMatch(spec ->
                WrittenData.isSingleReplica(spec)
                    && WrittenData.mounts(spec.getTask())
                        .anyMatch(mount -> mount.getSource().equals(path)))
        && !new DataCheck(history).wasNeverSeenRunning(writer)
        && !history.wasRewound(from, until)
        && history
            .events(from, until)
            .noneMatch(one -> one.is("fault revert-disk") && one.mentions(writer.host()));
  }

  private boolean hasConsent(Container writer, Container reader, String path) {
    Consents consents = new Consents(history);
    String service = reader.service();
    Duration from = writer.created();
    Duration until = reader.started();
    boolean copied = !reader.paths().getOrDefault(path, Set.of()).isEmpty();
    return consents.hasOwnDelay(service, from, until)
        || consents.leftNode(Set.of(writer.host()), from, until)
        || consents.leftData(service, from, until)
        || consents.resolved(path, from, until)
        || history
            .events(from, until)
            .anyMatch(one -> one.is("swarm volume restore") && one.mentions(path))
        || (copied && consents.constrained(service, from, until));
  }
}
