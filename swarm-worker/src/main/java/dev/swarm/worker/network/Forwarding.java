package dev.swarm.worker.network;

import dev.swarm.core.kernel.KernelNames;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the node's firewall let published ports' packets through. Engines have it drop whatever is
 * forwarded and not theirs, and leave a chain for exceptions, which outlives their restarts.
 */
final class Forwarding {
  private static final Logger LOG = LoggerFactory.getLogger(Forwarding.class);
  private static final String EXCEPTIONS = "DOCKER-USER";
  private static final String ALL = "FORWARD";

  private final KernelPrograms programs;
  private String complaint = "";

  Forwarding(KernelPrograms programs) {
    this.programs = programs;
  }

  /** Adds what is missing. A node without iptables has no engine that would be in the way. */
  void allow() {
    try {
      for (String direction : List.of("-i", "-o")) {
        if (!isThere(EXCEPTIONS, direction) && !isThere(ALL, direction)) {
          Ran ran = run(EXCEPTIONS, "-I", direction);
          if (!ran.succeeded()) {
            ran = run(ALL, "-I", direction);
          }
          complain(ran.succeeded() ? "" : ran.message());
        }
      }
    } catch (KernelException e) {
      complain(String.valueOf(e.getMessage()));
    }
  }

  /** Takes it back. */
  void forbid() {
    try {
      for (String direction : List.of("-i", "-o")) {
        for (String chain : List.of(EXCEPTIONS, ALL)) {
          var _ = run(chain, "-D", direction);
        }
      }
    } catch (KernelException e) {
      LOG.debug(
          "cannot remove the firewall rule for a deleted network interface: {}", e.getMessage());
    }
  }

  private boolean isThere(String chain, String direction) throws KernelException {
    return run(chain, "-C", direction).succeeded();
  }

  private Ran run(String chain, String action, String direction) throws KernelException {
    List<String> words = new ArrayList<>(List.of("iptables", "-w", "5", action, chain));
    words.addAll(List.of(direction, KernelNames.HOST_UPLINK, "-j", "ACCEPT"));
    return programs.run(words, "");
  }

  private void complain(String now) {
    if (!now.isEmpty() && !now.equals(complaint)) {
      LOG.warn("the firewall may block access to published ports: {}", now);
    }
    complaint = now;
  }
}
