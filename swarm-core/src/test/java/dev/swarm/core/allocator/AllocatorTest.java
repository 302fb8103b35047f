package dev.swarm.core.allocator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.allocator.BootstrapKeyController.ClusterKey;
import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.EncryptionKey;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.EndpointSpec.ResolutionMode;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Scenario tests of task placement on networks, and of allocating and releasing addresses, subnets
 * and keys.
 */
class AllocatorTest {
  private final Stage stage = new Stage();

  @Test
  void overlayTaskWaitsForANodeWithOverlaySupport() {
    stage.node("ours");
    Network net = network("back", "");
    ServiceId web = stage.service(on(net, 2));
    stage.settle();
    assertTrue(stage.wanted(web).stream().allMatch(Task::isUnscheduled));
    assertEquals(
        "no suitable node (missing plugin on 1 node)", stage.wanted(web).getFirst().status().err());

    NodeId stock = stage.stock(stage.node("stock"));
    stage.settle();
    assertEquals(List.of("10.0.0.4/24", "10.0.0.5/24"), addresses(web));
    assertTrue(stage.wanted(web).stream().allMatch(task -> task.node().equals(stock)));
    // The VIP is allocated first, then the node's address, then the tasks' addresses.
    assertEquals("10.0.0.2/24", stage.service(web).endpoint().getVirtualIps(0).getAddr());
    assertEquals(
        List.of(new Attachment(net.id(), List.of("10.0.0.3/24"))), stage.node(stock).networks());
  }

  @Test
  void nodesAttachToIngressAndToTheNetworksOfTheirTasks() {
    NodeId a = stage.ours(stage.node("a"));
    NodeId b = stage.ours(stage.node("b"));
    NodeId idle = stage.ours(stage.node("idle"));
    Network ingress = stage.network(NetworkPlan.ingress()).orElseThrow();
    stage.availability(idle, Availability.PAUSE);
    Network net = network("back", "");
    ServiceId web = stage.service(on(net, 4));
    stage.settle();
    assertEquals(Set.of(a, b), nodes(web));
    assertEquals(Set.of(ingress.id(), net.id()), networksOf(a));
    assertEquals(Set.of(ingress.id()), networksOf(idle), "it answers published ports");
    stage.apply(new Change.RemoveService(web));
    stage.run();
    assertEquals(Set.of(ingress.id()), networksOf(a));
  }

  @Test
  void lastFreeAddressGoesToATaskOnAnAttachedNode() {
    NodeId first = stage.ours(stage.node("a"));
    Network net = network("small", "10.1.0.0/29"); // five: a service, a node and three tasks
    ServiceId web = stage.service(on(net, 2));
    stage.run();
    stage.ours(stage.node("idle"));
    stage.update(web, Specs.replicas(stage.service(web).spec(), 3));
    stage.settle();
    assertEquals(List.of(), waiting(web));
    assertEquals(Set.of(first), nodes(web));
  }

  @Test
  void nodeAttachesToFullIngressNetworkOnceAnAddressIsFree() {
    List<NodeId> nodes = onSmallIngress(5);
    NodeId late = stage.ours(stage.node("late"));
    stage.settle();
    assertEquals(Set.of(), networksOf(late));
    stage.apply(new Change.RemoveNode(nodes.getFirst()));
    stage.pass(NodeAttachments.RETRY_AFTER);
    assertEquals(1, networksOf(late).size());
  }

  @Test
  void addressOfARemovedNodeGoesToAPendingTask() {
    List<NodeId> nodes = onSmallIngress(4);
    ServiceId web = stage.service(Specs.meshPort(Specs.replicated("web", 1), 80));
    stage.settle();
    assertEquals(1, waiting(web).size());
    stage.apply(new Change.RemoveNode(nodes.getFirst()));
    stage.settle();
    assertEquals(List.of(), waiting(web));
  }

  /** Creates {@code count} nodes on an ingress network with five addresses. */
  private List<NodeId> onSmallIngress(int count) {
    NetworkSpec.Builder spec = NetworkPlan.ingress().toBuilder();
    spec.getIpamBuilder().clearConfigs().addConfigsBuilder().setSubnet("10.1.0.0/29");
    assertTrue(stage.network(spec.build()).isPresent());
    List<NodeId> nodes =
        IntStream.range(0, count).mapToObj(i -> stage.ours(stage.node("n" + i))).toList();
    stage.settle();
    return nodes;
  }

  @Test
  void dockerEngineNodeGetsTasksOnceTheNativeNodeGossips() {
    NodeId ours = stage.ours(stage.node("ours"));
    ServiceId web = stage.service(on(network("back", ""), 1));
    stage.run();
    NodeId stock = stage.stock(stage.node("stock"));
    stage.availability(ours, Availability.PAUSE);
    stage.update(web, Specs.replicas(stage.service(web).spec(), 2));
    stage.settle();
    assertEquals(1, waiting(web).size());
    stage.withNetworkPlugin(ours, Node.GOSSIP);
    stage.settle();
    assertEquals(Set.of(ours, stock), nodes(web));
  }

  private Set<String> networksOf(NodeId node) {
    return stage.node(node).networks().stream()
        .map(Attachment::network)
        .collect(Collectors.toSet());
  }

  @Test
  void onlyGossipingNativeNodesShareNetworksWithDockerEngine() {
    NodeId stock = stage.stock(stage.node("a-stock"));
    NodeId ours = stage.withNetworkPlugin(stage.ours(stage.node("ours")), Node.GOSSIP);
    NodeId alone = stage.ours(stage.node("silent"));
    stage.availability(alone, Availability.PAUSE);
    ServiceId web = stage.service(on(network("back", ""), 4));
    stage.settle();
    assertEquals(Set.of(stock, ours), nodes(web));

    stage.availability(alone, Availability.ACTIVE);
    stage.update(web, Specs.replicas(stage.service(web).spec(), 9));
    stage.settle();
    assertEquals(Set.of(stock, ours), nodes(web), "stock engines would not find it there");
    assertEquals(List.of(), waiting(web));
  }

  @Test
  void withoutGossipNetworkPrefersNativeNodesAndNeverMixes() {
    NodeId stock = stage.stock(stage.node("a-stock"));
    NodeId ours = stage.ours(stage.node("ours"));
    Network net = network("back", "");
    ServiceId web = stage.service(on(net, 3));
    stage.settle();
    assertEquals(Set.of(ours), nodes(web));

    stage.availability(ours, Availability.PAUSE);
    stage.update(web, Specs.replicas(on(net, 3), 4));
    ServiceId other = stage.service(on(network("other", ""), 2));
    stage.settle();
    assertEquals(
        "no suitable node (1 node not available for new tasks; the task's networks are in use on"
            + " 'swarm daemon' nodes that run without network gossip, which 1 Docker Engine node"
            + " cannot reach)",
        waiting(web).getFirst().status().err());
    assertEquals(Set.of(stock), nodes(other), "ours can take none now");

    stage.availability(ours, Availability.ACTIVE);
    stage.availability(stock, Availability.PAUSE);
    stage.update(other, Specs.replicas(stage.service(other).spec(), 3));
    stage.settle();
    assertEquals(List.of(), waiting(web));
    assertEquals(
        "no suitable node (1 node not available for new tasks; the task's networks are in use on"
            + " Docker Engine nodes, which 1 'swarm daemon' node without network gossip cannot"
            + " reach)",
        waiting(other).getFirst().status().err());

    ServiceId both =
        stage.service(
            Specs.network(
                on(net, 1),
                stage.snapshot().networks().stream()
                    .filter(n -> n.name().equals("other"))
                    .findAny()
                    .orElseThrow()
                    .id()));
    stage.settle();
    assertTrue(
        waiting(both).getFirst().status().err().contains("1 node cannot reach both"),
        waiting(both).getFirst().status().err());
  }

  private Network encrypted(NetworkSpec plain) {
    NetworkSpec.Builder spec = plain.toBuilder();
    spec.getDriverConfigBuilder().setName("overlay").putOptions("encrypted", "");
    return stage.network(spec.build()).orElseThrow();
  }

  private NodeId encrypting(String name) {
    NodeId node = stage.withNetworkPlugin(stage.ours(stage.node(name)), Node.GOSSIP);
    return stage.withNetworkPlugin(node, Node.OVERLAY_ENCRYPTION);
  }

  @Test
  void tasksOfAnEncryptedNetworkRunOnlyOnNodesThatCanEncrypt() {
    stage.historyLimit(5);
    stage.ours(stage.node("incapable"));
    ServiceId web = stage.service(on(encrypted(named("secret", "")), 2));
    stage.settle();
    assertEquals(
        "no suitable node (the task's networks are encrypted, which 1 node cannot do: run 'swarm"
            + " doctor' there)",
        waiting(web).getFirst().status().err());

    NodeId capable = encrypting("capable");
    stage.settle();
    assertEquals(Set.of(capable), nodes(web));

    NodeId stock = stage.stock(stage.node("stock"));
    stage.update(web, Specs.replicas(stage.service(web).spec(), 4));
    stage.settle();
    assertEquals(Set.of(capable, stock), nodes(web));
  }

  @Test
  void nativeNodesEncryptOnlyAfterAllManagersAreUpgraded() {
    stage.cluster(FeatureLevel.INVITATIONS, 5);
    NodeId capable = encrypting("capable");
    NodeId idle = encrypting("idle");
    stage.availability(idle, Availability.PAUSE);
    Network ingress = encrypted(NetworkPlan.ingress());
    ServiceId web = stage.service(on(encrypted(named("secret", "")), 2));
    stage.settle();
    String reason = waiting(web).getFirst().status().err();
    assertTrue(reason.contains("until all managers are upgraded to feature level 6"), reason);
    assertEquals(Set.of(), networksOf(idle));

    stage.cluster(FeatureLevel.known(), 5);
    stage.settle();
    assertEquals(Set.of(capable), nodes(web));
    assertEquals(Set.of(ingress.id()), networksOf(idle));
  }

  @Test
  void aNodeThatCannotEncryptIsNotAttachedToAnEncryptedIngressNetwork() {
    stage.historyLimit(5);
    NodeId incapable = stage.ours(stage.node("incapable"));
    NodeId capable = encrypting("capable");
    Network ingress = encrypted(NetworkPlan.ingress());
    ServiceId web = stage.service(Specs.meshPort(Specs.replicated("web", 2), 8080));
    stage.settle();
    assertEquals(Set.of(capable), nodes(web));
    assertEquals(Set.of(ingress.id()), networksOf(capable));
    assertEquals(Set.of(), networksOf(incapable));
  }

  @Test
  void withoutGossipGlobalServiceSkipsDockerEngineNodes() {
    stage.stock(stage.node("a-stock"));
    NodeId one = stage.ours(stage.node("one"));
    NodeId two = stage.ours(stage.node("two"));
    Network net = network("back", "");
    ServiceId web = stage.service(Specs.network(Specs.global("web"), net.id()));
    stage.settle();
    assertEquals(
        Set.of(one, two),
        stage.wanted(web).stream()
            .filter(task -> !task.isUnscheduled())
            .map(Task::node)
            .collect(Collectors.toSet()));
    assertEquals(1, waiting(web).size());
  }

  @Test
  void drainMovesAllTasksOfANetworkToTheDockerEngineNode() {
    NodeId ours = stage.ours(stage.node("ours"));
    NodeId stock = stage.stock(stage.node("stock"));
    Network net = network("back", "");
    ServiceId web = stage.service(on(net, 3));
    ServiceId db = stage.service(Specs.network(Specs.replicated("db", 2), net.id()));
    stage.settle();
    assertEquals(Set.of(ours), nodes(web));
    stage.availability(ours, Availability.DRAIN);
    stage.run();
    assertEquals(Set.of(stock), nodes(web));
    assertEquals(Set.of(stock), nodes(db));
  }

  private List<Task> waiting(ServiceId service) {
    return stage.wanted(service).stream().filter(Task::isUnscheduled).toList();
  }

  private Set<NodeId> nodes(ServiceId service) {
    return stage.wanted(service).stream().map(Task::node).collect(Collectors.toSet());
  }

  @Test
  void taskWithoutNetworksGetsNoAttachments() {
    NodeId stock = stage.stock(stage.node("stock"));
    ServiceId web = stage.service(Specs.replicated("web", 2));
    stage.settle();
    assertTrue(stage.wanted(web).stream().allMatch(task -> task.networks().isEmpty()));
    assertTrue(stage.node(stock).networks().isEmpty());
    assertTrue(stage.snapshot().addresses().isEmpty());
  }

  @Test
  void nodeWithoutOverlaysRunsOneTaskPerPublishedPort() {
    Network ingress = stage.network(NetworkPlan.ingress()).orElseThrow();
    NodeId stock = stage.stock(stage.node("stock"));
    NodeId ours = stage.node("ours");
    ServiceId web = stage.service(Specs.meshPort(Specs.replicated("web", 4), 80));
    stage.settle();
    List<Task> there =
        stage.wanted(web).stream().filter(task -> task.node().equals(stock)).toList();
    List<Task> here = stage.wanted(web).stream().filter(task -> task.node().equals(ours)).toList();
    assertEquals(1, here.size());
    assertEquals(3, there.size());
    assertTrue(here.getFirst().networks().isEmpty());
    there.forEach(task -> assertEquals(ingress.id(), task.networks().getFirst().network()));
    assertEquals(ingress.id(), stage.service(web).endpoint().getVirtualIps(0).getNetworkId());
    assertEquals(ingress.id(), stage.node(stock).networks().getFirst().network());
    assertTrue(stage.node(ours).networks().isEmpty());
  }

  @Test
  void serviceKeepsItsVipUntilItSwitchesToDnsRoundRobin() {
    stage.stock(stage.node("stock"));
    Network one = network("one", "");
    Network two = network("two", "");
    ServiceId web = stage.service(on(one, 1));
    Endpoint.VirtualIP first = stage.service(web).endpoint().getVirtualIps(0);
    stage.update(web, Specs.image(on(one, 3), "next"));
    assertEquals(List.of(first), stage.service(web).endpoint().getVirtualIpsList());

    stage.update(web, Specs.network(on(one, 1), two.id()));
    assertEquals(first, stage.service(web).endpoint().getVirtualIps(0));
    assertEquals(two.id(), stage.service(web).endpoint().getVirtualIps(1).getNetworkId());

    stage.update(
        web, Specs.with(on(one, 1), s -> s.getEndpointBuilder().setMode(ResolutionMode.DNSRR)));
    assertEquals(0, stage.service(web).endpoint().getVirtualIpsCount());
    assertTrue(stage.snapshot().addressesOf(one.id()).taken().isEmpty());
  }

  @Test
  void tasksThatExceedAFullNetworkStayPending() {
    stage.stock(stage.node("stock"));
    // Six addresses: the gateway, the service, three tasks and the node.
    Network net = network("small", "10.1.0.0/29");
    ServiceId web = stage.service(on(net, 5));
    stage.settle();
    List<Task> waiting = stage.wanted(web).stream().filter(Task::isUnscheduled).toList();
    assertFalse(waiting.isEmpty());
    assertEquals(
        "no suitable node (no address is left on one of the task's networks)",
        waiting.getFirst().status().err());

    stage.update(web, on(net, 3));
    stage.run();
    assertTrue(stage.wanted(web).stream().noneMatch(Task::isUnscheduled));
  }

  @Test
  void releasedAddressIsNotReusedImmediately() {
    stage.stock(stage.node("stock"));
    ServiceId web = stage.service(on(network("net", ""), 1));
    stage.run();
    String first = addresses(web).getFirst();
    stage.report(stage.only(stage.wanted(web)).id(), TaskState.FAILED);
    stage.run();
    stage.pass(Duration.ofMinutes(1));
    stage.run();
    assertNotEquals(first, addresses(web).getFirst());
  }

  @Test
  void hostNetworkNeedsNoAddressOrOverlaySupport() {
    NodeId ours = stage.node("ours");
    stage.apply(
        new Change.PutNetwork(new Network("host-id", Meta.NONE, NetworkPlan.predefined("host"))));
    ServiceId web = stage.service(Specs.network(Specs.replicated("web", 1), "host"));
    stage.settle();
    Task task = stage.only(stage.wanted(web));
    assertEquals(ours, task.node());
    assertEquals(List.of(new Attachment("host-id", List.of())), task.networks());
    assertEquals(0, stage.service(web).endpoint().getVirtualIpsCount());
  }

  @Test
  void nodeLocalNetworkNeedsItsDriverOnTheNode() {
    stage.node("without");
    NetworkSpec.Builder spec = named("near", "").toBuilder();
    spec.getDriverConfigBuilder().setName("macvlan");
    Network net = stage.network(spec.build()).orElseThrow();
    ServiceId web = stage.service(on(net, 2));
    stage.settle();
    assertEquals(
        "no suitable node (missing plugin on 1 node)", stage.wanted(web).getFirst().status().err());

    NodeId able = stage.withNetworkPlugin(stage.node("able"), "macvlan");
    stage.settle();
    assertEquals(Set.of(able), nodes(web));
    assertEquals(
        List.of(new Attachment(net.id(), List.of())), stage.wanted(web).getFirst().networks());
  }

  @Test
  void aManagedNetworkPluginMatchesWithoutItsDefaultTagOnly() {
    stage.withNetworkPlugin(stage.node("other-tag"), "weave:stable");
    NodeId latest = stage.withNetworkPlugin(stage.node("latest"), "weave:latest");
    NetworkSpec.Builder spec = named("near", "").toBuilder();
    spec.getDriverConfigBuilder().setName("weave");
    ServiceId web = stage.service(on(stage.network(spec.build()).orElseThrow(), 2));
    stage.settle();
    assertEquals(Set.of(latest), nodes(web));
  }

  @Test
  void subnetsComeFromTheClustersPool() {
    stage.apply(
        new Change.PutCluster(
            new Cluster(
                "cluster",
                Meta.NONE,
                docker.swarmkit.v1.Cluster.newBuilder()
                    .addDefaultAddressPool("10.7.0.0/25")
                    .addDefaultAddressPool("10.8.0.0/26")
                    .setSubnetSize(26)
                    .build())));
    assertEquals("10.7.0.0/26", subnet(network("a", "")));
    assertEquals("10.7.0.64/26", subnet(network("b", "")));
    assertEquals("10.8.0.0/26", subnet(network("c", "")));
    assertTrue(stage.network(named("d", "")).isEmpty());
    assertTrue(stage.network(named("e", "10.7.0.32/27")).isEmpty());
    assertEquals("10.9.0.0/24", subnet(network("f", "10.9.0.0/24")));
  }

  /** Models a stack that is removed and redeployed while its old tasks are still stopping. */
  @Test
  void subnetAndVxlanIdOfARemovedNetworkAreNotReusedAutomatically() {
    stage.ours(stage.node("n"));
    Network first = network("stack_default", "");
    ServiceId web = stage.service(on(first, 2));
    stage.run();
    stage.apply(new Change.RemoveService(web), new Change.RemoveNetwork(first.id()));
    stage.settle();
    assertEquals(2, stage.tasks(web).size(), "they are stopping");
    stage.failOver();
    Network second = network("stack_default", "");
    assertNotEquals(subnet(first), subnet(second));
    assertNotEquals(first.vxlanIds(), second.vxlanIds());
    Network asked = network("asked", subnet(first));
    stage.apply(new Change.RemoveNetwork(asked.id()), new Change.RemoveNetwork(second.id()));
    assertTrue(stage.snapshot().removedNetworks().toList().contains(first));
    stage.run();
    assertEquals(0, stage.snapshot().removedNetworks().count(), "all of it is let go of");
    stage.failOver();
    Network third = network("stack_default", "");
    assertNotEquals(subnet(first), subnet(third));
    assertNotEquals(subnet(second), subnet(third));
    assertNotEquals(second.vxlanIds(), third.vxlanIds());
  }

  @Test
  void taskOnAReusedSubnetWaitsUntilOldTasksStop() {
    stage.ours(stage.node("n"));
    Network first = network("net", "10.7.0.0/24");
    ServiceId web = stage.service(on(first, 1));
    stage.run();
    stage.apply(new Change.RemoveService(web), new Change.RemoveNetwork(first.id()));
    stage.settle();
    ServiceId again = stage.service(on(network("net", "10.7.0.0/24"), 1));
    stage.settle();
    assertEquals(
        "no suitable node (tasks of a removed network that conflicts with this task's network have"
            + " not stopped on 1 node)",
        stage.only(stage.wanted(again)).status().err());
    ServiceId other = stage.service(on(network("other", ""), 1));
    stage.settle();
    assertEquals(TaskState.ASSIGNED, stage.only(stage.wanted(other)).state());
    stage.failOver();
    stage.run();
    assertEquals(TaskState.RUNNING, stage.only(stage.wanted(again)).state());
  }

  /**
   * Docker Engine identifies networks by name, and would attach the new tasks to the old network.
   */
  @Test
  void taskAvoidsDockerEngineWithARemovedNetworkOfTheSameName() {
    stage.stock(stage.node("n"));
    Network first = network("stack_default", "");
    ServiceId web = stage.service(on(first, 1));
    stage.run();
    stage.apply(new Change.RemoveService(web), new Change.RemoveNetwork(first.id()));
    stage.settle();
    ServiceId again = stage.service(on(network("stack_default", ""), 1));
    ServiceId other = stage.service(on(network("other", ""), 1));
    stage.settle();
    assertEquals(
        "no suitable node (tasks of a removed network that conflicts with this task's network have"
            + " not stopped on 1 node)",
        stage.only(stage.wanted(again)).status().err());
    assertEquals(TaskState.ASSIGNED, stage.only(stage.wanted(other)).state());
    stage.stock(stage.node("m"));
    stage.settle();
    assertEquals("m", stage.only(stage.wanted(again)).node().value(), "others have none");
  }

  @Test
  void dockerEngineRunsTaskOnRecreatedNetworkAfterOldTasksStop() {
    stage.stock(stage.node("n"));
    Network first = network("stack_default", "");
    ServiceId web = stage.service(on(first, 1));
    stage.run();
    stage.apply(new Change.RemoveService(web), new Change.RemoveNetwork(first.id()));
    stage.settle();
    ServiceId again = stage.service(on(network("stack_default", ""), 1));
    stage.failOver();
    stage.run();
    assertEquals(TaskState.RUNNING, stage.only(stage.wanted(again)).state());
  }

  @Test
  void nativeNodeGetsTaskOnRecreatedNetworkImmediately() {
    stage.ours(stage.node("n"));
    Network first = network("stack_default", "");
    ServiceId web = stage.service(on(first, 1));
    stage.run();
    stage.apply(new Change.RemoveService(web), new Change.RemoveNetwork(first.id()));
    stage.settle();
    ServiceId again = stage.service(on(network("stack_default", ""), 1));
    stage.settle();
    assertEquals(TaskState.ASSIGNED, stage.only(stage.wanted(again)).state());
  }

  @Test
  void subnetAllocationWrapsAroundAndSkipsSubnetsInUse() {
    stage.apply(
        new Change.PutCluster(
            new Cluster(
                "cluster",
                Meta.NONE,
                docker.swarmkit.v1.Cluster.newBuilder()
                    .addDefaultAddressPool("10.7.0.0/25")
                    .addDefaultAddressPool("10.8.0.0/26")
                    .setSubnetSize(26)
                    .build())));
    stage.ours(stage.node("n"));
    Network held = network("held", "");
    ServiceId web = stage.service(on(held, 1));
    stage.run();
    stage.apply(new Change.RemoveService(web), new Change.RemoveNetwork(held.id()));
    for (String subnet : List.of("10.7.0.64/26", "10.8.0.0/26", "10.7.0.64/26", "10.8.0.0/26")) {
      Network made = network("next", "");
      assertEquals(subnet, subnet(made));
      stage.apply(new Change.RemoveNetwork(made.id()));
    }
    stage.settle();
    stage.run();
    assertEquals("10.7.0.0/26", subnet(network("next", "")));
  }

  @Test
  void keyRotationReplacesOnlyTheOldestKeys() {
    stage.historyLimit(5);
    stage.carryOut(stage.look(new ClusterKey()));
    List<EncryptionKey> before = keys();
    stage.pass(BootstrapKeys.ROTATED_EVERY.minusMinutes(1));
    assertTrue(stage.look(new ClusterKey()).commands().isEmpty());
    stage.pass(Duration.ofMinutes(2));
    stage.carryOut(stage.look(new ClusterKey()));
    Set<EncryptionKey> kept = new HashSet<>(before);
    kept.retainAll(keys());
    assertEquals(4, kept.size());
    assertEquals(6, keys().size());
    assertFalse(keys().contains(before.getFirst()));
  }

  private List<EncryptionKey> keys() {
    return stage.snapshot().cluster().orElseThrow().object().getNetworkBootstrapKeysList();
  }

  private static String subnet(Network network) {
    return network.object().getIpam().getConfigs(0).getSubnet();
  }

  private List<String> addresses(ServiceId service) {
    return stage.wanted(service).stream()
        .flatMap(task -> task.networks().stream())
        .flatMap(place -> place.addresses().stream())
        .toList();
  }

  private static ServiceSpec on(Network network, int replicas) {
    return Specs.network(Specs.replicated("web", replicas), network.id());
  }

  private Network network(String name, String subnet) {
    return stage.network(named(name, subnet)).orElseThrow();
  }

  private static NetworkSpec named(String name, String subnet) {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    if (!subnet.isEmpty()) {
      spec.getIpamBuilder().addConfigs(IPAMConfig.newBuilder().setSubnet(subnet));
    }
    return spec.build();
  }
}
