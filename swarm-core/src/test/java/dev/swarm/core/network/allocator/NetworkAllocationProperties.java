package dev.swarm.core.network.allocator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.network.allocator.BootstrapKeyController.ClusterKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Addresses;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class NetworkAllocationProperties {

  @Property(tries = 60)
  void noAddressSubnetOrVxlanIdIsAllocatedTwice(@ForAll @Size(max = 40) List<Integer> numbers) {
    ClusterFixture clusterFixture = new ClusterFixture();
    RandomOperations randomOperations = new RandomOperations(clusterFixture);
    for (int number : numbers) {
      randomOperations.move(new Random(number));
      clusterFixture.settle();
      check(clusterFixture.snapshot());
    }
  }

  /**
   * After a failover, the assignment of addresses depends on the reconcile order, but each still
   * has one owner.
   */
  @Property(tries = 30)
  void failoverNeitherLeaksNorLosesAddresses(@ForAll @Size(max = 25) List<Integer> numbers) {
    ClusterFixture clusterFixture = new ClusterFixture();
    RandomOperations randomOperations = new RandomOperations(clusterFixture);
    for (int number : numbers) {
      randomOperations.move(new Random(number));
      clusterFixture.failOver();
      clusterFixture.settle();
      check(clusterFixture.snapshot());
      Map<String, List<String>> held = held(clusterFixture.snapshot());
      for (String network : clusterFixture.snapshot().addresses().keys()) {
        assertEquals(
            held.getOrDefault(network, List.of()).size(),
            clusterFixture.snapshot().addressesOf(network).taken().size(),
            network);
      }
    }
  }

  @Property(tries = 30)
  void addressesAreReleasedWhenTheirOwnersAreRemoved(
      @ForAll @Size(max = 25) List<Integer> numbers) {
    ClusterFixture clusterFixture = new ClusterFixture();
    RandomOperations randomOperations = new RandomOperations(clusterFixture);
    for (int number : numbers) {
      randomOperations.move(new Random(number));
      clusterFixture.settle();
    }
    for (ServiceId id : List.copyOf(clusterFixture.snapshot().services().keys())) {
      clusterFixture.apply(new Change.RemoveService(id));
    }
    clusterFixture.run();
    Set<String> left = new HashSet<>();
    TaskNetworks.ingress(clusterFixture.snapshot()).map(Network::id).ifPresent(left::add);
    for (String network : clusterFixture.snapshot().addresses().keys()) {
      int taken = clusterFixture.snapshot().addressesOf(network).taken().size();
      assertTrue(taken == 0 || left.contains(network), network + " keeps " + taken);
    }
    clusterFixture
        .snapshot()
        .networks()
        .keys()
        .forEach(id -> clusterFixture.apply(new Change.RemoveNetwork(id)));
    clusterFixture.settle();
    assertTrue(clusterFixture.snapshot().addresses().isEmpty());
  }

  @Property(tries = 40)
  void dockerEngineAndNonGossipingNodesNeverShareANetwork(
      @ForAll @Size(max = 30) List<Integer> numbers) {
    ClusterFixture clusterFixture = new ClusterFixture();
    List<NodeId> nodes = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      NodeId node = clusterFixture.node("n" + i);
      nodes.add(
          i % 2 == 0
              ? clusterFixture.makeNativeNode(node)
              : clusterFixture.makeDockerEngineNode(node));
    }
    RandomOperations randomOperations = new RandomOperations(clusterFixture, nodes);
    for (int number : numbers) {
      randomOperations.move(new Random(number));
      clusterFixture.settle();
      Map<String, Set<Boolean>> kinds = new HashMap<>();
      clusterFixture.tasks().stream()
          .filter(Task::bindsNetworks)
          .forEach(task ->
              task.networks()
                  .forEach(at ->
                      kinds
                          .computeIfAbsent(at.network(), n -> new HashSet<>())
                          .add(clusterFixture.node(task.node()).carriesOverlaysAsTold())));
      kinds.forEach((network, at) -> assertEquals(1, at.size(), network));
    }
  }

  @Property
  void everyUsableAddressOfASubnetIsAllocatedOnce(@ForAll @IntRange(min = 24, max = 31) int bits) {
    ClusterFixture clusterFixture = new ClusterFixture();
    NetworkSpec.Builder spec = NetworkSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("net");
    spec.getIpamBuilder().addConfigs(IPAMConfig.newBuilder().setSubnet("10.9.8.0/" + bits));
    Network network = clusterFixture.network(spec.build()).orElseThrow();
    AddressBook addressBook = new AddressBook(clusterFixture.snapshot());
    Set<String> drawn = new HashSet<>();
    for (Optional<String> next = addressBook.draw(network);
        next.isPresent();
        next = addressBook.draw(network)) {
      assertTrue(drawn.add(next.get()), next.get());
      assertTrue(
          Subnet.parse("10.9.8.0/" + bits)
              .orElseThrow()
              .contains(Subnet.address(Addresses.bare(next.get())).orElseThrow()));
    }
    // Excludes the gateway and, except in a /31, the network and broadcast addresses.
    assertEquals((1 << (32 - bits)) - (bits == 31 ? 1 : 3), drawn.size());
  }

  @Property(tries = 20)
  void gossipAndIpsecKeepThreeKeysWithDistinctLamportTimesAcrossRotations(
      @ForAll @Size(min = 1, max = 12) List<@IntRange(max = 30) Integer> hours) {
    ClusterFixture clusterFixture = new ClusterFixture();
    clusterFixture.historyLimit(5);
    long newest = 0;
    for (int pause : hours) {
      clusterFixture.carryOut(clusterFixture.reconcileKey(new ClusterKey()));
      assertTrue(clusterFixture.reconcileKey(new ClusterKey()).commands().isEmpty());
      var cluster = clusterFixture.snapshot().cluster().orElseThrow().object();
      Set<Long> times = new HashSet<>();
      Map<String, Integer> counts = new HashMap<>();
      for (var key : cluster.getNetworkBootstrapKeysList()) {
        assertTrue(times.add(key.getLamportTime()));
        assertEquals(16, key.getKey().size());
        counts.merge(key.getSubsystem(), 1, Integer::sum);
      }
      assertEquals(Map.of("networking:gossip", 3, "networking:ipsec", 3), counts);
      long last = times.stream().max(Long::compare).orElseThrow();
      assertTrue(last >= newest);
      newest = last;
      clusterFixture.advanceTime(java.time.Duration.ofHours(pause));
    }
  }

  private static final class RandomOperations {
    private final ClusterFixture clusterFixture;
    private final List<NodeId> drained;
    private int names;

    RandomOperations(ClusterFixture clusterFixture, List<NodeId> drained) {
      this.clusterFixture = clusterFixture;
      this.drained = drained;
    }

    RandomOperations(ClusterFixture clusterFixture) {
      this(clusterFixture, List.of());
      for (int i = 0; i < 3; i++) {
        NodeId node = clusterFixture.node("n" + i);
        if (i == 1) {
          clusterFixture.makeDockerEngineNode(node);
        } else if (i == 2) {
          clusterFixture.makeNativeNode(node);
        }
      }
      clusterFixture.network(NetworkPlan.ingress());
    }

    void move(Random dice) {
      List<ServiceId> services =
          clusterFixture.snapshot().services().keys().stream().sorted().toList();
      if (!drained.isEmpty() && dice.nextInt(4) == 0) {
        NodeId node = drained.get(dice.nextInt(drained.size()));
        clusterFixture.availability(
            node, clusterFixture.node(node).isDrained() ? Availability.ACTIVE : Availability.DRAIN);
        return;
      }
      switch (dice.nextInt(6)) {
        case 0 -> clusterFixture.network(network(dice));
        case 1, 2 -> clusterFixture.service(spec(dice));
        case 3 -> {
          if (!services.isEmpty()) {
            ServiceId id = services.get(dice.nextInt(services.size()));
            String name = clusterFixture.service(id).name();
            clusterFixture.update(
                id,
                ServiceSpecFixtures.with(spec(dice), s -> s.getAnnotationsBuilder().setName(name)));
          }
        }
        case 4 -> {
          if (!services.isEmpty()) {
            clusterFixture.apply(
                new Change.RemoveService(services.get(dice.nextInt(services.size()))));
          }
        }
        default -> clusterFixture.simulateAgents();
      }
    }

    private NetworkSpec network(Random dice) {
      NetworkSpec.Builder spec = NetworkSpec.newBuilder();
      spec.getAnnotationsBuilder().setName("net" + ++names);
      if (dice.nextBoolean()) {
        spec.getIpamBuilder()
            .addConfigs(
                IPAMConfig.newBuilder()
                    .setSubnet("10.%d.%d.0/28".formatted(dice.nextInt(2), dice.nextInt(4))));
      }
      return spec.build();
    }

    private ServiceSpec spec(Random dice) {
      ServiceSpec spec = ServiceSpecFixtures.replicated("s" + ++names, dice.nextInt(4));
      List<String> networks =
          clusterFixture.snapshot().networks().stream()
              .filter(network -> !network.isIngress())
              .map(Network::id)
              .sorted()
              .toList();
      for (String network : networks) {
        if (dice.nextInt(3) == 0) {
          spec = ServiceSpecFixtures.network(spec, network);
        }
      }
      return dice.nextInt(3) == 0 ? ServiceSpecFixtures.meshPort(spec, 8000 + names) : spec;
    }
  }

  private static Map<String, List<String>> held(Snapshot snapshot) {
    Map<String, List<String>> held = new HashMap<>();
    snapshot.nodes().values().forEach(node -> collect(node.networks(), held));
    snapshot.tasks().values().stream()
        .filter(Task::holdsAddresses)
        .forEach(task -> collect(task.networks(), held));
    for (Service service : snapshot.services().values()) {
      for (var ip : service.endpoint().getVirtualIpsList()) {
        held.computeIfAbsent(ip.getNetworkId(), n -> new ArrayList<>()).add(ip.getAddr());
      }
    }
    return held;
  }

  private static void check(Snapshot snapshot) {
    for (Node node : snapshot.nodes().values()) {
      assertFalse(!node.carriesOverlays() && !node.networks().isEmpty());
    }
    snapshot.tasks().values().stream()
        .filter(Task::holdsAddresses)
        .forEach(task -> checkNodeIsThere(snapshot, task));
    held(snapshot)
        .forEach((network, all) -> assertEquals(all.size(), Set.copyOf(all).size(), network));
    checkNetworks(List.copyOf(snapshot.networks().values()));
  }

  private static void checkNodeIsThere(Snapshot snapshot, Task task) {
    Node node = snapshot.nodes().find(task.node()).orElseThrow();
    List<String> reached = node.networks().stream().map(Attachment::network).toList();
    task.networks().forEach(attachment -> assertTrue(reached.contains(attachment.network())));
  }

  private static void collect(List<Attachment> attachments, Map<String, List<String>> into) {
    for (Attachment attachment : attachments) {
      into.computeIfAbsent(attachment.network(), n -> new ArrayList<>())
          .addAll(attachment.addresses());
    }
  }

  private static void checkNetworks(List<Network> networks) {
    Set<String> ids = new HashSet<>();
    for (Network network : networks) {
      String id = network.object().getDriverState().getOptionsOrDefault(NetworkPlan.VXLAN_IDS, "");
      assertTrue(ids.add(id), "two networks have VXLAN id " + id);
      assertTrue(Integer.parseInt(id) >= NetworkPlan.VXLAN_ID_MIN);
    }
    List<Subnet> subnets =
        networks.stream()
            .flatMap(network -> network.object().getIpam().getConfigsList().stream())
            .map(config -> Subnet.parse(config.getSubnet()).orElseThrow())
            .toList();
    IntStream.range(0, subnets.size())
        .forEach(i ->
            subnets.subList(0, i).forEach(other -> assertFalse(other.overlaps(subnets.get(i)))));
  }
}
