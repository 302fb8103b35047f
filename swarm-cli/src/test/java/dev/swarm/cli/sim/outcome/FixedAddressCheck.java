package dev.swarm.cli.sim.outcome;

import docker.swarmkit.v1.NetworkAttachment;
import java.util.List;
import java.util.stream.Stream;

/** A container starts with a fixed address only if no other has it, or after a consent. */
record FixedAddressCheck(RunHistory history) {
  private static final String OPTION = "dev.swarm.ipv4-address";

  Stream<String> violations() {
    return history.containers().flatMap(this::violations);
  }

  private Stream<String> violations(Container next) {
    return next.task().getNetworksList().stream()
        .filter(attachment -> attachment.containsDriverAttachmentOpts(OPTION))
        .flatMap(attachment -> violations(next, attachment));
  }

  private Stream<String> violations(Container next, NetworkAttachment attachment) {
    String fixed = attachment.getDriverAttachmentOptsOrThrow(OPTION);
    List<String> addresses = attachment.getAddressesList();
    if (addresses.size() != 1 || !addresses.getFirst().startsWith(fixed + "/")) {
      return Stream.of("%s starts without its fixed address %s".formatted(next, fixed));
    }
    return history
        .containers()
        .filter(old -> runsAtStartOf(old, next) && has(old, attachment) && !isGivenUp(old, next))
        .map(old -> "two tasks have one address: %s starts beside %s".formatted(next, old));
  }

  private static boolean runsAtStartOf(Container old, Container next) {
    return old.started().compareTo(next.started()) < 0
        && old.exited().compareTo(next.started()) > 0;
  }

  private static boolean has(Container container, NetworkAttachment attachment) {
    return container.task().getNetworksList().stream()
        .anyMatch(own ->
            own.getNetwork().getId().equals(attachment.getNetwork().getId())
                && own.getAddressesList().equals(attachment.getAddressesList()));
  }

  private boolean isGivenUp(Container old, Container next) {
    Consents consents = new Consents(history);
    return history.wasRewound(old.created(), next.started())
        || consents.removedNode(old, next.started())
        || consents.drainedDownNode(old, next.started())
        || (consents.hasOwnDelay(next.service(), old.created(), next.started())
            && history.wasDown(old.task().getNodeId(), old.created(), next.started()));
  }
}
