package dev.swarm.worker.lifecycle;

import dev.swarm.host.exec.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Tells a host's shutdown, which ends its tasks, from a stop of the daemon alone. */
final class HostShutdown {
  private HostShutdown() {}

  /** Whether the JVM runs its shutdown hooks, after which no in-process task survives. */
  static boolean isJvmExiting() {
    try {
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException exiting) {
      return true;
    }
  }

  /** Asks systemd; false on a host without it. */
  static boolean isUnderWay() {
    return Files.isDirectory(Path.of("/run/systemd/system")) && systemctlReportsIt("/usr/bin:/bin");
  }

  static boolean systemctlReportsIt(String path) {
    try {
      return new ExternalCommand("systemctl", Map.of("PATH", path), Duration.ofSeconds(2))
          .run(List.of("is-system-running"), "")
          .output()
          .strip()
          .equals("stopping");
    } catch (IOException e) {
      return false; // a late failover does less harm than a needless one
    }
  }
}
