package dev.swarm.cli.node.daemon;

import com.sun.management.OperatingSystemMXBean;
import dev.swarm.cli.node.engineapi.http.DaemonVersionAndHostInfo;
import dev.swarm.worker.address.NodeAddresses;
import dev.swarm.worker.api.SwarmVersion;
import java.lang.management.ManagementFactory;

/** Collects this machine's CPU architecture, CPU count and memory size for the Engine API. */
final class HostInfoReader {
  private HostInfoReader() {}

  static DaemonVersionAndHostInfo identity(String hostname) {
    long memoryBytes =
        ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean os
            ? os.getTotalMemorySize()
            : 0;
    String arch = System.getProperty("os.arch", "amd64");
    return new DaemonVersionAndHostInfo(
        SwarmVersion.CURRENT,
        DaemonVersionAndHostInfo.API_MINOR_MIN,
        DaemonVersionAndHostInfo.API_MINOR_MAX,
        hostname.isEmpty() ? NodeAddresses.hostname() : hostname,
        arch.equals("x86_64") ? "amd64" : arch.equals("aarch64") ? "arm64" : arch,
        Runtime.getRuntime().availableProcessors(),
        memoryBytes);
  }
}
