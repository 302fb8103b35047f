package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.KernelNames;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the iptables changes that allow forwarding through the routing mesh's interface. FORWARD
 * jumps to a dedicated chain after DOCKER-USER and the engine's isolation rules, and before any
 * catch-all reject.
 *
 * @param listing the lines that {@code iptables -S} prints
 */
record IptablesForwardRules(List<String> listing) {
  private static final String CHAIN = "SWARM-FORWARD";
  private static final String USER = "DOCKER-USER";
  private static final String FORWARD = "-A FORWARD ";
  private static final String JUMP = FORWARD + "-j " + CHAIN;
  private static final String IN = "-i " + KernelNames.HOST_UPLINK;
  private static final String OUT = "-o " + KernelNames.HOST_UPLINK;

  /** Drops packets to the engine's bridges. Engine 28 and later do that in DOCKER-FORWARD. */
  private static final String BRIDGE_ISOLATION = "DOCKER-ISOLATION-STAGE-2";

  private static final List<String> PRECEDING =
      List.of(USER, "DOCKER-ISOLATION-STAGE-1", "DOCKER-FORWARD");

  /** The iptables commands that add or repair the SWARM-FORWARD chain; empty if it is correct. */
  List<String> install() {
    List<String> commands = new ArrayList<>();
    List<String> wanted = rules();
    if (!rulesOf(CHAIN).equals(wanted)) {
      commands.add((hasChain(CHAIN) ? "-F " : "-N ") + CHAIN);
      commands.addAll(wanted);
    }
    List<String> forward = rulesOf("FORWARD");
    List<String> others = forward.stream().filter(rule -> !rule.equals(JUMP)).toList();
    int position = 0;
    for (String chain : PRECEDING) {
      position = Math.max(position, others.lastIndexOf(FORWARD + "-j " + chain) + 1);
    }
    if (forward.size() != others.size() + 1 || !isWellPlaced(forward, position)) {
      commands.addAll(deleteJumps());
      commands.add("-I FORWARD " + (position + 1) + " -j " + CHAIN);
    }
    commands.addAll(deleteObsoleteRules());
    return commands;
  }

  /**
   * Whether the jump to the swarm's chain is at or after {@code position}, with no {@code -j
   * DOCKER} rule in between, which would bypass bridge isolation. An administrator's rules may be
   * in between.
   */
  private static boolean isWellPlaced(List<String> forward, int position) {
    int actual = forward.indexOf(JUMP);
    return actual >= position
        && forward.subList(position, actual).stream()
            .noneMatch(rule -> rule.endsWith(" -j DOCKER"));
  }

  private List<String> rules() {
    List<String> rules = new ArrayList<>();
    if (hasChain(USER) && !isEngineActive()) {
      // The administrator's rules were restored at boot, and the engine has not started yet.
      rules.add(IN + " -j " + USER);
      rules.add(OUT + " -j " + USER);
    }
    String expected = " -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j ACCEPT";
    rules.add(OUT + expected);
    rules.add(IN + expected);
    if (hasChain(BRIDGE_ISOLATION)) {
      rules.add(IN + " -j " + BRIDGE_ISOLATION);
    }
    rules.add(IN + " -j ACCEPT");
    return rules.stream().map(rule -> "-A " + CHAIN + " " + rule).toList();
  }

  /** The iptables commands that remove the SWARM-FORWARD chain and older releases' rules. */
  List<String> remove() {
    List<String> commands = new ArrayList<>(deleteJumps());
    commands.addAll(deleteObsoleteRules());
    if (hasChain(CHAIN)) {
      commands.add("-F " + CHAIN);
      commands.add("-X " + CHAIN);
    }
    return commands;
  }

  /** Whether Docker Engine uses iptables, judging by a jump from FORWARD to DOCKER-USER. */
  boolean isEngineActive() {
    return listing.contains(FORWARD + "-j " + USER);
  }

  private List<String> deleteJumps() {
    return delete(List.of(JUMP));
  }

  /**
   * The commands that delete an earlier release's ACCEPT rules, which bypassed the administrator's
   * rules.
   */
  private List<String> deleteObsoleteRules() {
    List<String> obsolete = new ArrayList<>();
    for (String chain : List.of(USER, "FORWARD")) {
      obsolete.add("-A " + chain + " " + IN + " -j ACCEPT");
      obsolete.add("-A " + chain + " " + OUT + " -j ACCEPT");
    }
    return delete(obsolete);
  }

  private List<String> delete(List<String> rules) {
    return listing.stream().filter(rules::contains).map(rule -> "-D" + rule.substring(2)).toList();
  }

  private boolean hasChain(String chain) {
    return listing.contains("-N " + chain);
  }

  private List<String> rulesOf(String chain) {
    return listing.stream().filter(line -> line.startsWith("-A " + chain + " ")).toList();
  }
}
