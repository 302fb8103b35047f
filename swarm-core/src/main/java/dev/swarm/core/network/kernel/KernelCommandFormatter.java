package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.Namespace.Route;
import dev.swarm.core.network.kernel.Namespace.RouteKey;
import dev.swarm.core.network.kernel.NftTable.Hook;
import dev.swarm.core.network.kernel.NftTable.NftSet;
import java.util.List;

/**
 * Formats kernel commands in the syntax of {@code ip}, {@code bridge}, {@code nft}, {@code sysctl}
 * and {@code conntrack}.
 */
final class KernelCommandFormatter {
  private KernelCommandFormatter() {}

  static void write(KernelCommand command, List<String> lines) {
    switch (command) {
      case KernelCommand.AddLink add -> addLink(add, lines);
      case KernelCommand.Nft nft -> lines.add(nft(nft));
      case KernelCommand.Conntrack flows -> lines.addAll(conntrack(flows));
      case KernelCommand.PutRoute put when put.route().link().equals(KernelNames.LOOPBACK) -> {
        lines.add("link set dev " + KernelNames.LOOPBACK + " up"); // down in a new namespace
        lines.add(line(put));
      }
      case KernelCommand other -> lines.add(line(other));
    }
  }

  private static List<String> conntrack(KernelCommand.Conntrack command) {
    return switch (command) {
      case KernelCommand.ForgetFlows flows ->
          List.of(
              "-D -p udp --dst-nat --reply-src " + flows.backend(),
              "-D -p tcp --state SYN_SENT --dst-nat --reply-src " + flows.backend());
      case KernelCommand.DeleteEstablishedFlows flows ->
          List.of(
              "-D -p tcp --state ESTABLISHED --reply-src " + flows.task(),
              "-D -p tcp --state ESTABLISHED --orig-src " + flows.task());
      case KernelCommand.DeleteUntranslatedFlows flows ->
          List.of("-D -p udp --orig-dst " + flows.local() + " --reply-src " + flows.local());
      case KernelCommand.DeleteFlows flows -> List.of("-D " + flows.filter());
    };
  }

  private static String line(KernelCommand command) {
    return switch (command) {
      case KernelCommand.AddNamespace add -> "netns add " + add.namespace();
      case KernelCommand.DeleteNamespace delete -> "netns delete " + delete.namespace();
      case KernelCommand.PutSetting put -> put.key() + "=" + put.value();
      case KernelCommand.SetLink set -> setLink(set);
      case KernelCommand.DeleteLink delete -> "link delete " + delete.name();
      case KernelCommand.AddAddress add ->
          "address add " + add.address().address() + " dev " + add.address().link();
      case KernelCommand.DeleteAddress delete ->
          "address delete " + delete.address().address() + " dev " + delete.address().link();
      case KernelCommand.PutNeighbour put ->
          "neighbour replace "
              + put.neighbour().address()
              + " lladdr "
              + put.mac()
              + " dev "
              + put.neighbour().link()
              + " nud permanent";
      case KernelCommand.DeleteNeighbour delete ->
          "neighbour delete " + delete.neighbour().address() + " dev " + delete.neighbour().link();
      case KernelCommand.PutRoute put -> "route replace " + route(put.key(), put.route());
      case KernelCommand.DeleteRoute delete ->
          "route delete " + delete.key().destination() + " table " + delete.key().table();
      case KernelCommand.AddRule add ->
          "rule add fwmark "
              + add.rule().mark()
              + " lookup "
              + add.rule().table()
              + " priority "
              + KernelNames.RULE_PRIORITY;
      case KernelCommand.DeleteRule delete ->
          "rule delete fwmark "
              + delete.rule().mark()
              + " lookup "
              + delete.rule().table()
              + " priority "
              + KernelNames.RULE_PRIORITY;
      case KernelCommand.SetPort set ->
          "link set dev "
              + set.name()
              + " learning "
              + onOff(set.port().learning())
              + " flood "
              + onOff(set.port().flood())
              + " hairpin "
              + onOff(set.port().hairpin());
      case KernelCommand.PutBridgeRow put ->
          "fdb replace " + put.mac() + " dev " + put.port() + " master static";
      case KernelCommand.DeleteBridgeRow delete ->
          "fdb delete " + delete.mac() + " dev " + delete.port() + " master";
      case KernelCommand.PutTunnelRow put ->
          "fdb replace " + put.mac() + " dev vxlan0 dst " + put.node() + " self static";
      case KernelCommand.DeleteTunnelRow delete ->
          "fdb delete " + delete.mac() + " dev vxlan0 dst " + delete.node() + " self";
      case KernelCommand.Conntrack flows -> throw new IllegalStateException("written elsewhere");
      case KernelCommand.AddLink link -> throw new IllegalStateException("written elsewhere");
      case KernelCommand.Nft nft -> throw new IllegalStateException("written elsewhere");
    };
  }

  private static String onOff(boolean on) {
    return on ? "on" : "off";
  }

  private static String route(RouteKey key, Route route) {
    return key.destination()
        + " via "
        + route.gateway()
        + " dev "
        + route.link()
        + " table "
        + key.table();
  }

  private static void addLink(KernelCommand.AddLink add, List<String> lines) {
    Link link = add.link();
    String start = "link add " + add.name() + " mtu " + link.mtu();
    String inNamespace =
        add.namespace().equals(KernelState.HOST) ? "" : " netns " + add.namespace();
    switch (link.kind()) {
      case Link.Bridge bridge ->
          lines.add(
              start
                  + link.mac().map(mac -> " address " + mac).orElse("")
                  + inNamespace
                  + " type bridge");
      case Link.Vxlan vxlan ->
          lines.add(
              start
                  + inNamespace
                  + " type vxlan id "
                  + vxlan.id()
                  + " local "
                  + vxlan.local()
                  + " dstport "
                  + vxlan.port()
                  + " nolearning proxy");
      case Link.Veth veth ->
          lines.add(
              start
                  + inNamespace
                  + " type veth peer name "
                  + veth.peer()
                  + " mtu "
                  + veth.peerMtu().orElse(link.mtu())
                  + (veth.peerNamespace().isEmpty() ? "" : " netns " + veth.peerNamespace()));
      case Link.Uplink uplink ->
          lines.add(
              start
                  + inNamespace
                  + " type veth peer name "
                  + uplink.peer()
                  + " mtu "
                  + link.mtu()
                  + (uplink.peerNamespace().equals(KernelState.HOST)
                      ? ""
                      : " netns " + uplink.peerNamespace()));
      case Link.Other other -> throw new IllegalStateException("nobody wants " + add.name());
    }
  }

  private static String setLink(KernelCommand.SetLink set) {
    StringBuilder line = new StringBuilder("link set dev ").append(set.name());
    Link now = set.before();
    Link as = set.link();
    if (now.mtu() != as.mtu()) {
      line.append(" mtu ").append(as.mtu());
    }
    if (as.mac().isPresent() && !as.mac().equals(now.mac())) {
      line.append(" address ").append(as.mac().get());
    }
    if (!now.master().equals(as.master())) {
      line.append(as.master().isEmpty() ? " nomaster" : " master " + as.master());
    }
    return line.append(as.up() ? " up" : " down").toString();
  }

  private static String nft(KernelCommand.Nft command) {
    String table = command.table().contains(" ") ? command.table() : "ip " + command.table();
    String of = " " + table + " ";
    return switch (command) {
      case KernelCommand.AddTable addTable -> "add table " + table;
      case KernelCommand.DeleteTable deleteTable -> "delete table " + table;
      case KernelCommand.AddSet add -> "add " + set(add.declared(), of + add.set());
      case KernelCommand.AddChain add ->
          "add chain"
              + of
              + add.chain()
              + add.declared().hook().map(KernelCommandFormatter::hook).orElse("");
      case KernelCommand.FlushChain flush -> "flush chain" + of + flush.chain();
      case KernelCommand.DeleteChain delete -> "delete chain" + of + delete.chain();
      case KernelCommand.AddRuleTo add -> addRule(of + add.chain(), add.rule());
      case KernelCommand.AddBalancingRule add -> addRule(of + add.chain(), add.rule().text());
      case KernelCommand.AddElement add ->
          "add element"
              + of
              + add.set()
              + " { "
              + add.key()
              + (add.value().isEmpty() ? "" : " : " + add.value())
              + " }";
      case KernelCommand.DeleteElement delete ->
          "delete element" + of + delete.set() + " { " + delete.key() + " }";
    };
  }

  private static String addRule(String chain, String rule) {
    return "add rule" + chain + " " + rule + " comment \"" + NftRuleHasher.of(rule) + "\"";
  }

  private static String set(NftSet declared, String named) {
    return (declared.isMap() ? "map" : "set") + named + " { " + declared.type() + "; }";
  }

  private static String hook(Hook hook) {
    return " { type "
        + hook.type()
        + " hook "
        + hook.point()
        + " priority "
        + hook.priority()
        + "; policy accept; }";
  }
}
