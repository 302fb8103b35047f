package dev.swarm.cli.daemon;

import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import dev.swarm.cli.daemon.api.http.HostFacts;
import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.worker.api.SwarmVersion;
import dev.swarm.worker.engine.Machine;
import dev.swarm.worker.lifecycle.address.NodeAddresses;

/** Collects this machine's CPU architecture, CPU count and memory size for the Engine API. */
final class HostInfoReader {
  private HostInfoReader() {}

  static DaemonVersionAndHostInfo identity(String hostname) {
    String arch = System.getProperty("os.arch", "amd64");
    return new DaemonVersionAndHostInfo(
        SwarmVersion.CURRENT,
        DaemonVersionAndHostInfo.API_MINOR_MIN,
        DaemonVersionAndHostInfo.API_MINOR_MAX,
        Constraint.architecture(arch),
        () -> facts(hostname));
  }

  private static HostFacts facts(String hostname) {
    return new HostFacts(
        hostname.isEmpty() ? NodeAddresses.hostname() : hostname,
        Runtime.getRuntime().availableProcessors(),
        Machine.resources().getMemoryBytes());
  }
}
