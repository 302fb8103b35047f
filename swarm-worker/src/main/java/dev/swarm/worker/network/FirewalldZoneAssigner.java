package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.KernelNames;
import java.util.ArrayList;
import java.util.List;

/**
 * Puts the host's interface to the ingress network into firewalld's "docker" zone, or else
 * "trusted". The default zone would reject task traffic to other zones. Changes only the runtime
 * configuration.
 */
final class FirewalldZoneAssigner {
  private static final String INTERFACE = KernelNames.HOST_UPLINK;
  private static final String ENGINE_ZONE = "docker";
  private static final String FALLBACK_ZONE = "trusted";

  private final KernelPrograms programs;
  private String assigned = "";

  FirewalldZoneAssigner(KernelPrograms programs) {
    this.programs = programs;
  }

  /** Assigns the ingress interface a firewalld zone, unless it has one or firewalld is absent. */
  void assign() throws KernelException {
    // firewall-cmd takes too long to run at every audit. With its iptables backend firewalld has no
    // such table, and needs no zone, because IptablesForwardRules run first.
    ProcessResult rules =
        programs.run(List.of("nft", "--terse", "list", "table", "inet", "firewalld"), "");
    if (!rules.succeeded() || rules.out().contains('"' + INTERFACE + '"')) {
      return;
    }
    List<String> zones = List.of(command("--get-zones").strip().split("\\s+", -1));
    String zone = zones.contains(ENGINE_ZONE) ? ENGINE_ZONE : FALLBACK_ZONE;
    var _ = command("--zone=" + zone, "--add-interface=" + INTERFACE);
    assigned = zone;
  }

  /** Removes the ingress interface from its firewalld zone, if {@link #assign} put it there. */
  void release() throws KernelException {
    String zone = assigned;
    assigned = "";
    if (!zone.isEmpty()) {
      var _ = command("--zone=" + zone, "--remove-interface=" + INTERFACE);
    }
  }

  private String command(String... arguments) throws KernelException {
    List<String> words = new ArrayList<>(List.of("firewall-cmd"));
    words.addAll(List.of(arguments));
    ProcessResult processResult = programs.run(words, "");
    if (!processResult.succeeded()) {
      throw new KernelException(
          "'%s' failed with code %d: %s"
              .formatted(String.join(" ", words), processResult.code(), processResult.message()));
    }
    return processResult.out();
  }
}
