package dev.swarm.cli.sim;

import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.RootCA;

/** Checks that a root CA rotation never leaves a node with a certificate that managers reject. */
record RootCaRotationInvariant(Simulation simulation) implements InvariantChecker.Invariant {
  @Override
  public void check(Snapshot before, Snapshot after) {
    if (before.cluster().equals(after.cluster())) {
      return;
    }
    after.cluster().map(cluster -> cluster.object().getRootCa()).ifPresent(this::check);
  }

  private void check(RootCA root) {
    for (SimWorkerHost host : simulation.hosts()) {
      if (!host.isRetired() && !host.isTrustedBy(root)) {
        simulation.reportViolation(
            host + " is locked out: its certificate is of a root that is gone");
      }
    }
  }
}
