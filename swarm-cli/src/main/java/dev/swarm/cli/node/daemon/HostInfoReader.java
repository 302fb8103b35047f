package dev.swarm.cli.node.daemon;

import com.sun.management.OperatingSystemMXBean;
import dev.swarm.cli.node.engineapi.http.ServerIdentity;
import dev.swarm.worker.api.SwarmVersion;
import java.lang.management.ManagementFactory;

/** Collects this machine's CPU architecture, CPU count and memory size for the Engine API. */
final class HostInfoReader {
  private HostInfoReader() {}

  static ServerIdentity identity(String hostname) {
    long memoryBytes =
        ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean os
            ? os.getTotalMemorySize()
            : 0;
    String arch = System.getProperty("os.arch", "amd64");
    return new ServerIdentity(
        SwarmVersion.CURRENT,
        ServerIdentity.API_MINOR_MIN,
        ServerIdentity.API_MINOR_MAX,
        hostname,
        arch.equals("x86_64") ? "amd64" : arch.equals("aarch64") ? "arm64" : arch,
        Runtime.getRuntime().availableProcessors(),
        memoryBytes);
  }
}
