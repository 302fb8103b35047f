package dev.swarm.core.operation.deploy;

import dev.swarm.core.control.Checks;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.NetworkSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares a stack's network with the one that exists, which a deploy cannot change. */
final class DeclaredNetworks {
  private static final String ENCRYPTED = "encrypted";

  private DeclaredNetworks() {}

  /** Rejects a restriction that the existing network lacks. Other differences are ignored. */
  static Optional<Rejection> conflict(NetworkSpec existing, NetworkSpec wanted) {
    List<String> missing = new ArrayList<>();
    if (wanted.getInternal() && !existing.getInternal()) {
      missing.add("\"internal\"");
    }
    if (wanted.getDriverConfig().containsOptions(ENCRYPTED)
        && !existing.getDriverConfig().containsOptions(ENCRYPTED)) {
      missing.add('"' + ENCRYPTED + '"');
    }
    return Checks.refuseIf(
        !missing.isEmpty(),
        ("it exists without %s, and a network cannot change: give it a new \"name:\" in the file,"
                + " which moves its services to a new network, or remove the setting")
            .formatted(String.join(" and ", missing)));
  }
}
