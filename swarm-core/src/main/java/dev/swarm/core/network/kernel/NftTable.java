package dev.swarm.core.network.kernel;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An nftables table.
 *
 * @param sets the sets and maps by name
 * @param chains the chains by name
 */
public record NftTable(SortedMap<String, NftSet> sets, SortedMap<String, NftChain> chains) {
  public static final NftTable EMPTY = new NftTable(new TreeMap<>(), new TreeMap<>());

  public NftTable {
    sets = Collections.unmodifiableSortedMap(sets);
    chains = Collections.unmodifiableSortedMap(chains);
  }

  /**
   * An nftables set or map.
   *
   * @param type the declaration, such as {@code type ipv4_addr : verdict}; not compared, because
   *     listings use another form
   * @param elements the keys and values; a set's values are empty
   */
  public record NftSet(boolean isMap, String type, SortedMap<String, String> elements) {
    public NftSet {
      elements = Collections.unmodifiableSortedMap(elements);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof NftSet set && set.isMap == isMap && set.elements.equals(elements);
    }

    @Override
    public int hashCode() {
      return elements.hashCode();
    }
  }

  /**
   * An nftables chain.
   *
   * @param hook absent for a chain that is only a jump target
   * @param rules the fingerprints of its rules, in order
   * @param texts the rules' texts; empty if read from the kernel, and not compared
   * @param balancing the same rules as values, if the chain is a load balancer's; not compared
   */
  public record NftChain(
      Optional<Hook> hook, List<String> rules, List<String> texts, List<BalancingRule> balancing) {
    public NftChain {
      rules = List.copyOf(rules);
      texts = List.copyOf(texts);
      balancing = List.copyOf(balancing);
    }

    public NftChain(Optional<Hook> hook, List<String> rules, List<String> texts) {
      this(hook, rules, texts, List.of());
    }

    public static NftChain of(Optional<Hook> hook, List<String> texts) {
      return new NftChain(hook, texts.stream().map(NftRuleHasher::of).toList(), texts);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof NftChain chain
          && chain.hook.equals(hook)
          && chain.rules.equals(rules);
    }

    @Override
    public int hashCode() {
      return rules.hashCode();
    }
  }

  /**
   * The netfilter hook of a base chain.
   *
   * @param type {@code nat} or {@code filter}
   * @param point the hook's name, such as {@code prerouting}
   */
  public record Hook(String type, String point, int priority) {}

  NftTable union(NftTable other) {
    SortedMap<String, NftSet> allSets = new TreeMap<>(sets);
    allSets.putAll(other.sets);
    SortedMap<String, NftChain> allChains = new TreeMap<>(chains);
    allChains.putAll(other.chains);
    return new NftTable(allSets, allChains);
  }
}
