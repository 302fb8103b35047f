package dev.swarm.cli.json;

import java.util.List;
import java.util.Optional;

/**
 * The parts of the network routes' bodies that have no protobuf mapping, for {@link RecordJson}.
 */
public final class NetworkBodies {
  private NetworkBodies() {}

  /** The fields of a create request that a swarm's network spec lacks, or cannot leave unset. */
  public record CreateOptions(
      boolean checkDuplicate,
      boolean configOnly,
      Optional<String> scope,
      Optional<Boolean> enableIPv4,
      Optional<Boolean> enableIPv6) {}

  public record Inspected(boolean ingress) {}

  public record Pruned(List<String> networksDeleted) {}
}
