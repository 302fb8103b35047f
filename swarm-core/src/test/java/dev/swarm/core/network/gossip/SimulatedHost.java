package dev.swarm.core.network.gossip;

import com.google.protobuf.ByteString;
import docker.libnetwork.v1.ServiceRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A simulated host in {@link GossipSimulation}, with its containers and its gossip member. */
final class SimulatedHost {
  enum Container {
    SERVES,
    DRAINS
  }

  final int host;
  final MemberAddress at;
  final SortedMap<String, SortedMap<Integer, Container>> networks = new TreeMap<>();

  /** The hosts that its member uses as seed peers. */
  List<Integer> partners = List.of();

  Keyring keys;
  String name = "";
  private @Nullable GossipMember member;
  private SortedMap<String, List<TableRow>> told = new TreeMap<>();
  boolean cut;
  boolean leaves;

  SimulatedHost(int host, Keyring keys) {
    this.host = host;
    this.at = GossipSimulation.address(host);
    this.keys = keys;
  }

  void begin(GossipMember next) {
    member = next;
    told = new TreeMap<>();
    leaves = false;
  }

  void end() {
    member = null;
  }

  Optional<GossipMember> member() {
    return Optional.ofNullable(member);
  }

  boolean has(GossipMember one) {
    return member == one;
  }

  /** Returns the entries that the member publishes on each network; none after it has left. */
  SortedMap<String, List<TableRow>> rows() {
    SortedMap<String, List<TableRow>> all = new TreeMap<>();
    if (member != null && !leaves) {
      String owner = member.name();
      networks.forEach((network, containers) -> all.put(network, rows(owner, containers)));
    }
    return all;
  }

  private List<TableRow> rows(String owner, SortedMap<Integer, Container> containers) {
    List<TableRow> rows = new ArrayList<>();
    containers.forEach((container, how) -> {
      String key = owner + "." + container;
      rows.add(new TableRow(TableRow.PEERS, key, ByteString.copyFromUtf8(at.toString())));
      ServiceRow named =
          ServiceRow.newBuilder().setName(key).setServiceDisabled(how == Container.DRAINS).build();
      rows.add(new TableRow(TableRow.SERVICES, key, named.toByteString()));
    });
    return rows;
  }

  /** Whether the member holds exactly the expected entries, and has reported the remote ones. */
  boolean knows(Map<String, Set<TableRow>> truth) {
    if (member == null || leaves) {
      return true;
    }
    for (String network : networks.keySet()) {
      if (!member.rowsOn(network).equals(truth.get(network))) {
        return false;
      }
    }
    member.news().ifPresent(news -> told = news);
    Map<String, Set<TableRow>> others = new TreeMap<>();
    rows()
        .forEach((network, own) -> {
          Set<TableRow> rows = new HashSet<>(truth.getOrDefault(network, Set.of()));
          own.forEach(rows::remove);
          others.put(network, rows);
        });
    Map<String, Set<TableRow>> received = new TreeMap<>();
    told.forEach((network, rows) -> received.put(network, new HashSet<>(rows)));
    return received.equals(others);
  }
}
