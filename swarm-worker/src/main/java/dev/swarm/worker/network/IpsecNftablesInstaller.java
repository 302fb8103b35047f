package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.IpsecRules;
import dev.swarm.core.network.kernel.KernelState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Installs the nftables tables of encrypted networks. To detect external changes, it compares a
 * table's {@code nft} listing with the listing taken at installation.
 */
final class IpsecNftablesInstaller {
  private record Installed(IpsecRules.Table table, String listing) {}

  private final KernelPrograms programs;
  private final Map<String, Installed> byNamespace = new HashMap<>();

  /** The overlay namespaces that are known to have no table. */
  private final Set<String> cleared = new HashSet<>();

  IpsecNftablesInstaller(KernelPrograms programs) {
    this.programs = programs;
  }

  void putOnHost(IpsecRules.Table table, boolean audit) throws KernelException {
    put(KernelState.HOST, table, audit);
  }

  /**
   * Installs the IPsec nftables table in these overlay namespaces, and stops tracking any others.
   */
  void putInNamespaces(Set<String> namespaces, boolean audit) throws KernelException {
    byNamespace
        .keySet()
        .removeIf(name -> !name.equals(KernelState.HOST) && !namespaces.contains(name));
    for (String namespace : namespaces) {
      cleared.remove(namespace);
      put(namespace, IpsecRules.overlay(), audit);
    }
  }

  /** Deletes the table from the namespaces of plain networks, which may have been encrypted. */
  void removeFromNamespaces(Set<String> namespaces) throws KernelException {
    cleared.retainAll(namespaces);
    String table = "table " + IpsecRules.overlay().family() + " " + IpsecRules.TABLE + "\n";
    for (String namespace : namespaces) {
      if (!cleared.contains(namespace)) {
        require(run(namespace, "add " + table + "delete " + table));
        cleared.add(namespace);
      }
    }
  }

  boolean isOnHost() throws KernelException {
    return list(KernelState.HOST, IpsecRules.HOST_FAMILY).succeeded();
  }

  /** Deletes the host's IPsec nftables table, and returns whether it is gone. */
  boolean removeFromHost() throws KernelException {
    byNamespace.remove(KernelState.HOST);
    if (!isOnHost()) {
      return true;
    }
    String script = "delete table " + IpsecRules.HOST_FAMILY + " " + IpsecRules.TABLE + "\n";
    return run(KernelState.HOST, script).succeeded();
  }

  private void put(String namespace, IpsecRules.Table table, boolean audit) throws KernelException {
    Installed known = byNamespace.get(namespace);
    if (known != null
        && known.table().equals(table)
        && (!audit || list(namespace, table.family()).out().equals(known.listing()))) {
      return;
    }
    byNamespace.remove(namespace);
    require(run(namespace, table.script()));
    byNamespace.put(
        namespace, new Installed(table, require(list(namespace, table.family())).out()));
  }

  private ProcessResult run(String namespace, String script) throws KernelException {
    return programs.run(NamespaceCommandBuilder.of(namespace, "nft", "-f", "-"), script);
  }

  private ProcessResult list(String namespace, String family) throws KernelException {
    return programs.run(
        NamespaceCommandBuilder.of(
            namespace, "nft", "--stateless", "list", "table", family, IpsecRules.TABLE),
        "");
  }

  private static ProcessResult require(ProcessResult processResult) throws KernelException {
    if (!processResult.succeeded()) {
      throw new KernelException(
          "cannot install the nftables rules for encrypted networks: nft failed with code "
              + processResult.code()
              + ": "
              + processResult.message());
    }
    return processResult;
  }
}
