package dev.swarm.core.control.network;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.NetworkSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The fields of a {@code network create} request that decide whether the swarm or the node's engine
 * gets it, and those that a network spec cannot hold.
 *
 * @param scope empty for the driver's default
 */
public record NetworkRequestFields(
    String driver, String scope, boolean ingress, boolean configOnly, boolean ipv4) {
  private static final String SWARM = "swarm";

  /** Whether the request is for the swarm. A config-only network is local, whatever its driver. */
  public boolean isSwarmScoped() {
    return !configOnly && (driver.equals(NetworkPlan.OVERLAY) || scope.equals(SWARM) || ingress);
  }

  /** Rejects a swarm network that cannot be created as requested. The engine checks other ones. */
  public Optional<Rejection> check() {
    if (!isSwarmScoped()) {
      return Checks.OK;
    }
    return scope.equals("local")
        ? Optional.of(
            Refuse.denied(
                "an overlay network cannot have local scope: omit the scope or set it to swarm"))
        : Checks.refuseIf(
            !ipv4, "IPv4 cannot be disabled in a Swarm scoped network: remove --ipv4=false");
  }

  /** Returns a warning for each setting of a swarm network that has no effect. */
  public List<String> warnings(NetworkSpec spec) {
    List<String> warnings = new ArrayList<>(NetworkWarnings.of(spec));
    if (!scope.isEmpty() && !scope.equals(SWARM)) {
      warnings.add("--scope has no effect: an overlay network always has swarm scope");
    }
    return warnings;
  }
}
