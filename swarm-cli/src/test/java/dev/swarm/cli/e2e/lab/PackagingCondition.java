package dev.swarm.cli.e2e.lab;

import java.util.List;

/**
 * A JUnit condition that requires the tools to build Debian systems and lint packages and units.
 */
final class PackagingCondition extends HostsCondition {
  PackagingCondition() {
    super(
        List.of(
            "ip",
            "nsenter",
            "unshare",
            "mmdebstrap",
            "lintian",
            "systemd-analyze",
            "systemd-socket-activate"));
  }
}
