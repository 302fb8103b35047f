package dev.swarm.cli.sim.outcome;

import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the operator's consents to a loss of data or to a second writer. No reply is one. */
public record Consents(RunHistory history) {
  private static final String DELAY = "dev.swarm.reschedule-after";
  private static final String LEAVE = "dev.swarm.leave-volumes";
  private static final String WRITERS = "dev.swarm.multiple-writers";

  /** A request whose reply was lost can take effect this much later. */
  private static final Duration IN_FLIGHT = Duration.ofSeconds(30);

  /** Whether the service had a finite {@code --reschedule-after} of its own. */
  public boolean hasOwnDelay(String service, Duration from, Duration until) {
    return hasLabel(
        service, from, until, labels -> !labels.getOrDefault(DELAY, "never").equals("never"));
  }

  boolean hasNoDelay(String service, Duration from, Duration until) {
    return hasLabel(service, from, until, labels -> labels.getOrDefault(DELAY, "").equals("0s"));
  }

  boolean allowsSeveralWriters(String service, Duration from, Duration until) {
    return hasLabel(
        service, from, until, labels -> labels.getOrDefault(WRITERS, "").equals("true"));
  }

  /** The label must be in force, and must come from the user. */
  private boolean hasLabel(
      String service, Duration from, Duration until, Predicate<Map<String, String>> consents) {
    Predicate<ServiceSpec> labelled = spec -> consents.test(spec.getAnnotations().getLabelsMap());
    return history.specsInForce(service, from, until).stream().anyMatch(labelled)
        && history.specs(service, until).anyMatch(labelled);
  }

  /** Whether one of the hosts was drained with {@code --leave-volumes}. */
  boolean leftNode(Set<String> hosts, Duration from, Duration until) {
    return requests(from, until)
        .filter(one -> one.is("swarm node drain", "swarm node update"))
        .filter(one ->
            one.line().has("leave-volumes")
                || one.line().values("label-add").contains(LEAVE + "=true"))
        .anyMatch(one -> hosts.stream().anyMatch(one::mentions));
  }

  /** Whether the service was created or updated with {@code --leave-volumes}. */
  boolean leftData(String service, Duration from, Duration until) {
    return requests(from, until)
        .flatMap(one -> one.specs().stream())
        .map(ServiceSpec::getAnnotations)
        .anyMatch(one -> one.getName().equals(service) && one.containsLabels(LEAVE));
  }

  /** Whether the operator has removed the container's node. */
  boolean removedNode(Container container, Duration until) {
    return requests(container.created(), until)
        .flatMap(one -> one.messages(RemoveNodeRequest.class))
        .anyMatch(request -> request.getNodeId().equals(container.task().getNodeId()));
  }

  /** Whether the operator has drained the container's node while it was Down. */
  boolean drainedDownNode(Container container, Duration until) {
    return requests(container.created(), until)
        .filter(one -> one.mentions(container.host()))
        .filter(one ->
            one.is("swarm node drain", "swarm node maintain")
                || one.line().values("availability").contains("drain"))
        .anyMatch(one -> history.wasDown(container.task().getNodeId(), one.began(), one.ended()));
  }

  /** Whether the operator has chosen which data a volume or host path has. */
  boolean resolved(String name, Duration from, Duration until) {
    return requests(from, until)
        .anyMatch(
            one -> one.is("swarm volume resolve", "swarm volume import") && one.mentions(name));
  }

  /** Whether the service's constraints have changed. */
  boolean constrained(String service, Duration from, Duration until) {
    return history.specsInForce(service, from, until).stream()
            .map(spec -> spec.getTask().getPlacement().getConstraintsList())
            .distinct()
            .count()
        > 1;
  }

  private Stream<Operation> requests(Duration from, Duration until) {
    return history
        .events(from.minus(IN_FLIGHT), until)
        .filter(one -> one.result() == Operation.Result.UNKNOWN || one.overlaps(from, until));
  }
}
