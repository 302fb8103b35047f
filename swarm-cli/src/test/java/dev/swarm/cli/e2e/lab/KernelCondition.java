package dev.swarm.cli.e2e.lab;

import java.util.List;

/**
 * A JUnit condition that requires the tools that configure kernel networking, such as ip and nft.
 */
final class KernelCondition extends HostsCondition {
  KernelCondition() {
    super(List.of("ip", "bridge", "nft", "conntrack", "sysctl", "nsenter", "unshare", "bash"));
  }
}
