package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.BalancingRule.Target;
import dev.swarm.core.network.kernel.NftTable.Hook;
import dev.swarm.core.network.kernel.NftTable.NftChain;
import dev.swarm.core.network.kernel.NftTable.NftSet;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds an nftables table from sets and chains. */
final class NftTableBuilder {
  static final Hook RAW = new Hook("filter", "prerouting", -300);
  static final Hook MANGLE = new Hook("filter", "prerouting", -150);
  static final Hook DESTINATION = new Hook("nat", "prerouting", -100);
  static final Hook FORWARD = new Hook("filter", "forward", 0);
  static final Hook SOURCE = new Hook("nat", "postrouting", 100);

  private final SortedMap<String, NftSet> sets = new TreeMap<>();
  private final SortedMap<String, NftChain> chains = new TreeMap<>();

  void set(String name, String type, SortedMap<String, String> elements) {
    sets.put(name, new NftSet(false, "type " + type, elements));
  }

  void setOf(String name, String expression, SortedMap<String, String> elements) {
    sets.put(name, new NftSet(false, "typeof " + expression, elements));
  }

  void map(String name, String declared, SortedMap<String, String> elements) {
    sets.put(name, new NftSet(true, declared, elements));
  }

  void chain(String name, Hook hook, List<String> rules) {
    chains.put(name, NftChain.of(Optional.of(hook), rules));
  }

  void chain(String name, List<String> rules) {
    chains.put(name, NftChain.of(Optional.empty(), rules));
  }

  void balancer(String name, Optional<Transport> protocol, List<Target> targets) {
    List<BalancingRule> rules = BalancingRule.chain(protocol, targets);
    NftChain plain =
        NftChain.of(Optional.empty(), rules.stream().map(BalancingRule::text).toList());
    chains.put(name, new NftChain(plain.hook(), plain.rules(), plain.texts(), rules));
  }

  NftTable build() {
    return new NftTable(sets, chains);
  }

  /** A port's protocol and number, as an element of a set or the key of a map. */
  static String key(PublishedPort port) {
    return port.transport().word() + " . " + port.published();
  }
}
