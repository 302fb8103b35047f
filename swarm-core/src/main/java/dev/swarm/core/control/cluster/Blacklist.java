package dev.swarm.core.control.cluster;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.pki.Validity;
import docker.swarmkit.v1.BlacklistedCertificate;
import docker.swarmkit.v1.CAConfig;
import docker.swarmkit.v1.Cluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Maintains the blacklist of removed nodes, whose certificates are rejected until they expire. */
public final class Blacklist {
  /** How long an entry outlives its certificate, to allow for clock skew. */
  private static final Duration GRACE = Duration.ofDays(7);

  private Blacklist() {}

  /** Returns the cluster with {@code node} blacklisted and long-expired entries dropped. */
  public static Cluster with(Cluster cluster, Node node, Instant now) {
    BlacklistedCertificate.Builder entry = BlacklistedCertificate.newBuilder();
    expiry(cluster, node, now).ifPresent(at -> entry.setExpiry(Durations.toWire(at)));
    return withoutExpired(cluster, now).toBuilder()
        .putBlacklistedCertificates(node.id().value(), entry.build())
        .build();
  }

  /** Drops expired blacklist entries. An entry without an expiry stays forever. */
  static Cluster withoutExpired(Cluster cluster, Instant now) {
    List<String> over =
        cluster.getBlacklistedCertificatesMap().entrySet().stream()
            .filter(entry -> entry.getValue().hasExpiry())
            .filter(
                entry -> Durations.toJava(entry.getValue().getExpiry()).plus(GRACE).isBefore(now))
            .map(entry -> entry.getKey())
            .toList();
    if (over.isEmpty()) {
      return cluster;
    }
    Cluster.Builder rest = cluster.toBuilder();
    over.forEach(rest::removeBlacklistedCertificates);
    return rest.build();
  }

  /**
   * Returns when all of the node's certificates will have expired; empty if unknown or never. It is
   * at least one certificate lifetime from now, because a restored backup may lack the newest
   * certificate.
   */
  private static Optional<Instant> expiry(Cluster cluster, Node node, Instant now) {
    // A former manager may still hold the root CA key, and can extend its certificate.
    if (node.issued().until().equals(Instant.EPOCH) || !node.issued().asManager().isEmpty()) {
      return Optional.empty(); // blacklisted forever
    }
    Instant latestPossibleExpiry = now.plus(longest(cluster.getSpec().getCaConfig()));
    return Optional.of(
        node.issued().until().isAfter(latestPossibleExpiry)
            ? node.issued().until()
            : latestPossibleExpiry);
  }

  private static Duration longest(CAConfig config) {
    Duration asked =
        config.hasNodeCertExpiry() ? Durations.toJava(config.getNodeCertExpiry()) : Duration.ZERO;
    Duration usual = Validity.DEFAULT.lifetime();
    return asked.compareTo(usual) > 0 ? asked : usual;
  }
}
