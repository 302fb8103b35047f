package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * {@code --sidecar-of}: each task of a service runs beside one task of its owner, and ends with it.
 *
 * @param owner the full name of the owner, which is a service of the same stack
 * @param shares the owner's namespaces that the sidecar joins
 */
public record Sidecar(String owner, Set<Namespace> shares) {
  public static final String OWNER_LABEL = "dev.swarm.sidecar-of";

  /** Lists namespaces, separated by commas. Without this label, a sidecar joins the network's. */
  public static final String SHARES_LABEL = "dev.swarm.sidecar-shares";

  /** A kernel namespace that two containers can share. */
  public enum Namespace {
    NETWORK,
    PID,
    IPC;

    /** Returns the name in {@link #SHARES_LABEL}. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Reads a service's labels. An unknown namespace is skipped. */
  public static Optional<Sidecar> of(Annotations service) {
    String owner = service.getLabelsOrDefault(OWNER_LABEL, "");
    if (owner.isEmpty()) {
      return Optional.empty();
    }
    String listed = service.getLabelsOrDefault(SHARES_LABEL, Namespace.NETWORK.text());
    Set<Namespace> shares = EnumSet.allOf(Namespace.class);
    shares.removeIf(namespace ->
        Stream.of(listed.split(",", -1)).map(String::strip).noneMatch(namespace.text()::equals));
    return Optional.of(new Sidecar(owner, Set.copyOf(shares)));
  }

  public boolean joins(Namespace namespace) {
    return shares.contains(namespace);
  }
}
