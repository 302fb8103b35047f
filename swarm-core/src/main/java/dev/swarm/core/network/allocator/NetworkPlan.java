package dev.swarm.core.network.allocator;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.NodeHosts;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.network.view.DataPathRule;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.IPAMOptions;
import docker.swarmkit.v1.NetworkSpec;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of allocating subnets, gateways and VXLAN IDs for a new network.
 *
 * @param object the network with its allocations; without any if the request was rejected
 * @param refused the error message, if the request was rejected
 */
public record NetworkPlan(docker.swarmkit.v1.Network object, Optional<String> refused) {
  public static final String OVERLAY = "overlay";
  public static final List<String> POOL_DEFAULT = List.of("10.0.0.0/8");
  public static final int SUBNET_BITS_DEFAULT = 24;

  static final String VXLAN_IDS = Network.VXLAN_IDS;

  /** The lowest VXLAN ID to allocate. Lower IDs are left for manual configuration. */
  static final int VXLAN_ID_MIN = 4096;

  static final int VXLAN_ID_MAX = (1 << 24) - 1;
  private static final String IPAM_DEFAULT = "default";

  /**
   * The IPAM option for round-robin address allocation. SwarmKit adds it if other IPAM options are
   * set.
   */
  private static final String IPAM_SERIAL = "com.docker.network.ipam.serial";

  public static NetworkSpec ingress() {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder().setIngress(true);
    spec.getAnnotationsBuilder().setName("ingress");
    spec.getDriverConfigBuilder().setName(OVERLAY);
    spec.getIpamBuilder().getDriverBuilder().setName(IPAM_DEFAULT);
    return spec.build();
  }

  /**
   * Returns the swarm object that represents a built-in Docker network, such as {@code host}, so
   * that services can refer to it.
   */
  public static docker.swarmkit.v1.Network predefined(String name) {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name).putLabels(Network.PREDEFINED_LABEL, "true");
    spec.getDriverConfigBuilder().setName(name);
    return nodeLocal(spec.build());
  }

  /**
   * Allocates a new network's subnets and VXLAN IDs. If the spec has no subnet, prefers one that
   * overlaps no network of the nodes' hosts.
   */
  public static NetworkPlan of(NetworkSpec spec, Snapshot snapshot) {
    return of(
        spec,
        snapshot,
        snapshot.nodes().stream().flatMap(node -> NodeHosts.networksOf(node).stream()).toList());
  }

  /**
   * Allocates a new network's subnets and VXLAN IDs. If the spec has no subnet, prefers one that
   * does not overlap {@code hostNetworks}, then one that contains no host's address, then any free
   * one.
   *
   * @param hostNetworks in CIDR notation with the host's address, such as {@code 10.0.0.7/24}
   */
  public static NetworkPlan of(NetworkSpec spec, Snapshot snapshot, List<String> hostNetworks) {
    String driver = spec.getDriverConfig().getName();
    if (!driver.isEmpty() && !driver.equals(OVERLAY)) {
      return new NetworkPlan(nodeLocal(spec), Optional.empty());
    }
    return new Planner(spec, snapshot).make(hostNetworks);
  }

  static Stream<Subnet> subnets(Network network) {
    return network.object().getIpam().getConfigsList().stream()
        .flatMap(config -> Subnet.parse(config.getSubnet()).stream());
  }

  private static docker.swarmkit.v1.Network nodeLocal(NetworkSpec spec) {
    docker.swarmkit.v1.Network.Builder made = docker.swarmkit.v1.Network.newBuilder().setSpec(spec);
    made.getDriverStateBuilder().setName(spec.getDriverConfig().getName());
    // Docker Engine dereferences the IPAM driver without a null check.
    made.getIpamBuilder().setDriver(Driver.getDefaultInstance());
    return made.build();
  }

  private static final class Planner {
    private final NetworkSpec spec;
    private final Snapshot snapshot;
    private final List<Subnet> subnetsTaken = new ArrayList<>();
    private final Set<Integer> idsTaken = new HashSet<>();
    // These also include removed networks that still have tasks on some node.
    private final List<Subnet> subnetsHeld = new ArrayList<>();
    private final Set<Integer> idsHeld = new HashSet<>();

    Planner(NetworkSpec spec, Snapshot snapshot) {
      this.spec = spec;
      this.snapshot = snapshot;
      for (Network network : snapshot.networks().values()) {
        subnets(network).forEach(subnetsTaken::add);
        idsTaken.addAll(network.vxlanIds());
      }
      subnetsHeld.addAll(subnetsTaken);
      idsHeld.addAll(idsTaken);
      snapshot
          .removedNetworks()
          .filter(this::isStillUsed)
          .sorted(Comparator.comparing(Network::id))
          .forEach(network -> {
            subnets(network).forEach(subnetsHeld::add);
            idsHeld.addAll(network.vxlanIds());
          });
    }

    /** Whether a removed network still has users other than the proxy's tasks. */
    private boolean isStillUsed(Network removed) {
      var nodes = snapshot.addressesOf(removed.id()).present().keys();
      return nodes.isEmpty()
          || nodes.stream()
              .anyMatch(node -> TaskNetworks.isStillUsed(snapshot, node, removed.id()));
    }

    NetworkPlan make(List<String> hostNetworks) {
      List<IPAMConfig> configs = new ArrayList<>();
      for (IPAMConfig config : spec.getIpam().getConfigsList()) {
        Optional<Subnet> subnet = Subnet.parse(config.getSubnet());
        if (subnet.isEmpty() || subnetsTaken.stream().anyMatch(subnet.get()::overlaps)) {
          return refuse(
              "invalid pool request: Pool overlaps with other one on this address space: another"
                  + " network overlaps "
                  + config.getSubnet());
        }
        configs.add(withGateway(subnet.get(), config));
      }
      if (configs.isEmpty()) {
        Optional<Subnet> free =
            freeSubnet(hostNetworks.stream().flatMap(text -> Subnet.parse(text).stream()))
                .or(() -> freeSubnet(hostNetworks.stream().flatMap(Planner::hostAddress)))
                .or(() -> freeSubnet(Stream.empty()));
        if (free.isEmpty()) {
          return refuse(
              "could not find an available, non-overlapping address pool for the network");
        }
        configs.add(
            withGateway(free.get(), IPAMConfig.newBuilder().setSubnet(free.get().text()).build()));
      }
      Optional<String> vxlanIds = vxlanIds(configs.size());
      if (vxlanIds.isEmpty()) {
        return refuse("a requested VXLAN ID is in use or out of range");
      }
      return new NetworkPlan(allocated(configs, vxlanIds.get()), Optional.empty());
    }

    private static Stream<Subnet> hostAddress(String network) {
      return Subnet.single(network.split("/", 2)[0]).stream();
    }

    private docker.swarmkit.v1.Network allocated(List<IPAMConfig> configs, String vxlanIds) {
      docker.swarmkit.v1.Network.Builder made =
          docker.swarmkit.v1.Network.newBuilder().setSpec(spec);
      made.getDriverStateBuilder()
          .setName(OVERLAY)
          .putAllOptions(spec.getDriverConfig().getOptionsMap())
          .putOptions(VXLAN_IDS, vxlanIds);
      Driver.Builder ipam = spec.getIpam().getDriver().toBuilder().setName(IPAM_DEFAULT);
      if (ipam.getOptionsCount() > 0) {
        ipam.putOptions(IPAM_SERIAL, "true");
      }
      made.setIpam(IPAMOptions.newBuilder().setDriver(ipam).addAllConfigs(configs));
      return new Network("", Meta.NONE, made.build())
          .withSwarmEncryption(DataPathRule.of(snapshot).encrypts())
          .object();
    }

    private NetworkPlan refuse(String why) {
      return new NetworkPlan(
          docker.swarmkit.v1.Network.newBuilder().setSpec(spec).build(), Optional.of(why));
    }

    private static IPAMConfig withGateway(Subnet subnet, IPAMConfig config) {
      IPAMConfig.Builder made =
          config.toBuilder()
              .setSubnet(subnet.prefix())
              .setFamily(
                  subnet.isIpv4() ? IPAMConfig.AddressFamily.IPV4 : IPAMConfig.AddressFamily.IPV6);
      if (config.getGateway().isEmpty()) {
        Subnet range = Subnet.parse(config.getRange()).filter(subnet::contains).orElse(subnet);
        BigInteger gateway = AddressPool.usableFirst(subnet, range);
        Set<String> reserved = Set.copyOf(config.getReservedMap().values());
        while (reserved.contains(subnet.text(gateway))) {
          gateway = gateway.add(BigInteger.ONE);
        }
        made.setGateway(subnet.text(gateway));
      }
      return made.build();
    }

    /**
     * Returns the next free subnet of the cluster's address pools, after the last allocated one.
     */
    private Optional<Subnet> freeSubnet(Stream<Subnet> avoided) {
      List<Subnet> used = Stream.concat(subnetsHeld.stream(), avoided).toList();
      List<Subnet> pools =
          snapshot
              .cluster()
              .map(cluster -> List.<String>copyOf(cluster.object().getDefaultAddressPoolList()))
              .filter(list -> !list.isEmpty())
              .orElse(POOL_DEFAULT)
              .stream()
              .flatMap(text -> Subnet.parse(text).stream())
              .toList();
      int size = snapshot.cluster().map(Cluster::object).map(c -> c.getSubnetSize()).orElse(0);
      int bits = size == 0 ? SUBNET_BITS_DEFAULT : size;
      Optional<Subnet> last = Subnet.parse(snapshot.rotation().subnet());
      int begin = last.map(subnet -> poolOf(pools, subnet)).orElse(0);
      BigInteger behind =
          last.filter(subnet -> !pools.isEmpty() && pools.get(begin).contains(subnet))
              .map(subnet -> subnet.last().add(BigInteger.ONE))
              .orElse(BigInteger.ZERO);
      // Wrap around: the last iteration searches the first pool from its start.
      for (int i = 0; i <= pools.size() && !pools.isEmpty(); i++) {
        Subnet pool = pools.get((begin + i) % pools.size());
        Optional<Subnet> found =
            freeIn(pool, bits, i == 0 ? behind.max(pool.first()) : pool.first(), used);
        if (found.isPresent()) {
          return found;
        }
      }
      return Optional.empty();
    }

    private static int poolOf(List<Subnet> pools, Subnet subnet) {
      for (int i = 0; i < pools.size(); i++) {
        if (pools.get(i).contains(subnet)) {
          return i;
        }
      }
      return 0;
    }

    private static Optional<Subnet> freeIn(
        Subnet pool, int bits, BigInteger from, List<Subnet> used) {
      BigInteger size = BigInteger.ONE.shiftLeft(pool.width() - bits);
      BigInteger at = nextMultiple(from, size);
      // Each iteration skips a whole used subnet, so there are few iterations.
      while (at.add(size).subtract(BigInteger.ONE).compareTo(pool.last()) <= 0) {
        Subnet candidate = Subnet.parse(pool.text(at) + "/" + bits).orElseThrow();
        Optional<Subnet> overlapping = used.stream().filter(candidate::overlaps).findFirst();
        if (overlapping.isEmpty()) {
          return Optional.of(candidate);
        }
        at = nextMultiple(overlapping.get().last().max(candidate.last()).add(BigInteger.ONE), size);
      }
      return Optional.empty();
    }

    private static BigInteger nextMultiple(BigInteger from, BigInteger size) {
      return from.add(size).subtract(BigInteger.ONE).divide(size).multiply(size);
    }

    /**
     * Returns a VXLAN ID for each subnet: the requested IDs, then the next free ones. Empty if a
     * requested ID is unusable.
     */
    private Optional<String> vxlanIds(int count) {
      String asked = spec.getDriverConfig().getOptionsOrDefault(VXLAN_IDS, "");
      List<Integer> ids = new ArrayList<>(Network.vxlanIds(asked));
      if (!asked.isEmpty()
          && (ids.size() != asked.split(",", -1).length
              || ids.stream().anyMatch(id -> idsTaken.contains(id) || id > VXLAN_ID_MAX))) {
        return Optional.empty();
      }
      int id = Math.max(snapshot.rotation().vxlanId(), VXLAN_ID_MIN - 1);
      for (int tried = VXLAN_ID_MIN; ids.size() < count && tried <= VXLAN_ID_MAX; tried++) {
        id = id >= VXLAN_ID_MAX ? VXLAN_ID_MIN : id + 1;
        if (!idsHeld.contains(id) && !ids.contains(id)) {
          ids.add(id);
        }
      }
      return Optional.of(ids.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }
  }
}
