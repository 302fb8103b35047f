package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.KernelCommand.AddBalancingRule;
import dev.swarm.core.network.kernel.KernelCommand.AddChain;
import dev.swarm.core.network.kernel.KernelCommand.AddElement;
import dev.swarm.core.network.kernel.KernelCommand.AddRuleTo;
import dev.swarm.core.network.kernel.KernelCommand.AddSet;
import dev.swarm.core.network.kernel.KernelCommand.AddTable;
import dev.swarm.core.network.kernel.KernelCommand.DeleteChain;
import dev.swarm.core.network.kernel.KernelCommand.DeleteElement;
import dev.swarm.core.network.kernel.KernelCommand.DeleteTable;
import dev.swarm.core.network.kernel.KernelCommand.FlushChain;
import dev.swarm.core.network.kernel.NftTable.NftChain;
import dev.swarm.core.network.kernel.NftTable.NftSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes the commands that update nftables tables in place. Replacing a table or flushing a map
 * would fail some new connections; changing single elements or refilling one chain does not.
 */
final class NftUpdatePlanner {
  private final String namespace;
  private final String table;
  private final Consumer<KernelCommand> into;

  private NftUpdatePlanner(String namespace, String table, Consumer<KernelCommand> into) {
    this.namespace = namespace;
    this.table = table;
    this.into = into;
  }

  static void between(
      String namespace,
      SortedMap<String, NftTable> have,
      SortedMap<String, NftTable> want,
      Consumer<KernelCommand> into) {
    SortedMapDiffer.missing(
        have,
        want,
        (name, wanted) ->
            new NftUpdatePlanner(namespace, name, into).between(have.get(name), wanted));
    SortedMapDiffer.surplus(
        have, want, (name, table) -> into.accept(new DeleteTable(namespace, name)));
  }

  private void between(@Nullable NftTable now, NftTable want) {
    NftTable have = now == null ? NftTable.EMPTY : now;
    if (now == null) {
      into.accept(new AddTable(namespace, table));
    } else if (!canBecome(now, want)) {
      into.accept(new DeleteTable(namespace, table));
      into.accept(new AddTable(namespace, table));
      have = NftTable.EMPTY;
    }
    SortedMap<String, NftSet> sets = have.sets();
    SortedMap<String, NftChain> chains = have.chains();
    want.sets().forEach((name, set) -> declare(name, set, sets));
    want.chains().forEach((name, chain) -> declare(name, chain, chains));
    // Map elements jump to chains, so the chains are created and filled first.
    want.chains().forEach((name, chain) -> fill(name, chain, chains));
    want.sets().forEach((name, set) -> fill(name, set, sets));
    SortedMapDiffer.surplus(
        chains,
        want.chains(),
        (name, chain) -> into.accept(new FlushChain(namespace, table, name)));
    SortedMapDiffer.surplus(
        chains,
        want.chains(),
        (name, chain) -> into.accept(new DeleteChain(namespace, table, name)));
  }

  /**
   * Whether the nftables table can be updated in place: no chain changes its hook, and no set is
   * removed or changes between set and map.
   */
  private static boolean canBecome(NftTable have, NftTable want) {
    boolean sets =
        want.sets().entrySet().stream()
            .allMatch(entry -> {
              NftSet now = have.sets().get(entry.getKey());
              return now == null || now.isMap() == entry.getValue().isMap();
            });
    return sets
        && want.chains().entrySet().stream()
            .allMatch(entry -> {
              NftChain now = have.chains().get(entry.getKey());
              return now == null || now.hook().equals(entry.getValue().hook());
            })
        && want.sets().keySet().containsAll(have.sets().keySet());
  }

  private void declare(String name, NftSet set, SortedMap<String, NftSet> have) {
    if (!have.containsKey(name)) {
      into.accept(new AddSet(namespace, table, name, set));
    }
  }

  private void declare(String name, NftChain chain, SortedMap<String, NftChain> have) {
    if (!have.containsKey(name)) {
      into.accept(new AddChain(namespace, table, name, chain));
    }
  }

  private void fill(String name, NftChain chain, SortedMap<String, NftChain> have) {
    NftChain now = have.get(name);
    if (now != null && now.rules().equals(chain.rules())) {
      return;
    }
    if (now != null && !now.rules().isEmpty()) {
      into.accept(new FlushChain(namespace, table, name));
    }
    if (chain.balancing().isEmpty()) {
      chain.texts().forEach(rule -> into.accept(new AddRuleTo(namespace, table, name, rule)));
    }
    for (BalancingRule rule : chain.balancing()) {
      into.accept(new AddBalancingRule(namespace, table, name, rule));
    }
  }

  private void fill(String name, NftSet set, SortedMap<String, NftSet> have) {
    NftSet now = have.get(name);
    SortedMap<String, String> held = now == null ? new TreeMap<>() : now.elements();
    held.forEach((key, value) -> {
      if (!value.equals(set.elements().get(key))) {
        into.accept(new DeleteElement(namespace, table, name, key));
      }
    });
    SortedMapDiffer.missing(
        held,
        set.elements(),
        (key, value) -> into.accept(new AddElement(namespace, table, name, key, value)));
  }
}
