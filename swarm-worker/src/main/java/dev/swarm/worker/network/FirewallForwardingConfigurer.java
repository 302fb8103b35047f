package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.Batch;
import dev.swarm.core.network.kernel.KernelState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures iptables and firewalld to forward the routing mesh's traffic. A failure is logged, and
 * retried at the next periodic check. Not thread-safe.
 */
final class FirewallForwardingConfigurer {
  private static final Logger LOG = LoggerFactory.getLogger(FirewallForwardingConfigurer.class);
  private static final String IP_FORWARD = "net.ipv4.ip_forward";

  private final KernelPrograms programs;
  private final IptablesTable table;
  private final FirewalldZoneAssigner zone;
  private boolean dropPolicyPending;
  private List<String> lastFailures = List.of();
  private OptionalLong allowedAt = OptionalLong.empty();

  FirewallForwardingConfigurer(KernelPrograms programs) {
    this.programs = programs;
    this.table = new IptablesTable(programs, "iptables", "filter");
    this.zone = new FirewalldZoneAssigner(programs);
  }

  /**
   * Notes whether {@code batches} enable IP forwarding. If so, {@link #allow} must set the FORWARD
   * policy to DROP, which Docker Engine does only if it enables forwarding itself.
   */
  void beforeApply(List<Batch> batches) throws KernelException {
    for (Batch batch : batches) {
      if (batch.namespace().equals(KernelState.HOST) && batch.lines().contains(IP_FORWARD + "=1")) {
        ProcessResult current = programs.run(List.of("sysctl", "-n", IP_FORWARD), "");
        dropPolicyPending |= current.out().strip().equals("0");
        allowedAt = OptionalLong.empty();
      }
    }
  }

  /**
   * Lets routing mesh traffic through the host's iptables rules and firewalld. A check takes two
   * processes, so it is skipped if the rules are those of the last successful check.
   *
   * @param generation changes with the host's rules; empty if their changes cannot be detected
   */
  void allow(OptionalLong generation) {
    if (generation.isPresent() && generation.equals(allowedAt)) {
      return;
    }
    List<String> failures = new ArrayList<>();
    try {
      installRules();
    } catch (KernelException e) {
      failures.add(String.valueOf(e.getMessage()));
    }
    try {
      zone.assign();
    } catch (KernelException e) {
      failures.add(String.valueOf(e.getMessage()));
    }
    if (!failures.isEmpty() && !failures.equals(lastFailures)) {
      LOG.warn(
          "the firewall may block published ports and their tasks' outbound traffic: {}",
          String.join("; ", failures));
    }
    lastFailures = failures;
    allowedAt = failures.isEmpty() ? generation : OptionalLong.empty();
  }

  private void installRules() throws KernelException {
    Optional<IptablesForwardRules> rules = table.list().map(IptablesForwardRules::new);
    if (rules.isEmpty()) {
      return;
    }
    table.apply(rules.get().install());
    // The policy would cut off the containers of an engine that does not use iptables.
    if (dropPolicyPending && rules.get().isEngineActive()) {
      table.apply(List.of("-P FORWARD DROP"));
      dropPolicyPending = false;
    }
  }

  /** Removes the iptables rules and firewalld zone assignment that {@link #allow} added. */
  void forbid() {
    allowedAt = OptionalLong.empty();
    try {
      table.apply(
          table
              .list()
              .map(IptablesForwardRules::new)
              .map(IptablesForwardRules::remove)
              .orElse(List.of()));
      zone.release();
    } catch (KernelException e) {
      LOG.debug(
          "cannot remove the firewall rules for a deleted network interface: {}", e.getMessage());
    }
  }
}
