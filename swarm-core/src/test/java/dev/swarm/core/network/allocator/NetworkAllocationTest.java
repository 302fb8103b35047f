package dev.swarm.core.network.allocator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.network.allocator.BootstrapKeyController.ClusterKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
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

class NetworkAllocationTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  @Test
  void overlayTaskStaysPendingUntilANodeSupportsOverlays() {
    clusterFixture.node("ours");
    Network net = network("back", "");
    ServiceId web = clusterFixture.service(on(net, 2));
    clusterFixture.settle();
    assertTrue(clusterFixture.liveTasks(web).stream().allMatch(Task::isUnscheduled));
    assertEquals(
        "no suitable node (missing plugin on 1 node)",
        clusterFixture.liveTasks(web).getFirst().status().err());

    NodeId dockerEngine = clusterFixture.makeDockerEngineNode(clusterFixture.node("stock"));
    clusterFixture.settle();
    assertEquals(List.of("10.0.0.4/24", "10.0.0.5/24"), addresses(web));
    assertTrue(
        clusterFixture.liveTasks(web).stream().allMatch(task -> task.node().equals(dockerEngine)));
    // The VIP is allocated first, then the node's address, then the tasks' addresses.
    assertEquals("10.0.0.2/24", clusterFixture.service(web).endpoint().getVirtualIps(0).getAddr());
    assertEquals(
        List.of(new Attachment(net.id(), List.of("10.0.0.3/24"))),
        clusterFixture.node(dockerEngine).networks());
  }

  @Test
  void nodesAttachToIngressAndToTheNetworksOfTheirTasks() {
    NodeId a = clusterFixture.makeNativeNode(clusterFixture.node("a"));
    NodeId b = clusterFixture.makeNativeNode(clusterFixture.node("b"));
    NodeId idle = clusterFixture.makeNativeNode(clusterFixture.node("idle"));
    Network ingress = clusterFixture.network(NetworkPlan.ingress()).orElseThrow();
    clusterFixture.availability(idle, Availability.PAUSE);
    Network net = network("back", "");
    ServiceId web = clusterFixture.service(on(net, 4));
    clusterFixture.settle();
    assertEquals(Set.of(a, b), nodes(web));
    assertEquals(Set.of(ingress.id(), net.id()), networksOf(a));
    assertEquals(Set.of(ingress.id()), networksOf(idle), "it answers published ports");
    clusterFixture.apply(new Change.RemoveService(web));
    clusterFixture.run();
    assertEquals(Set.of(ingress.id()), networksOf(a));
  }

  @Test
  void withOneFreeAddressTaskIsPlacedOnANodeAlreadyOnTheNetwork() {
    NodeId first = clusterFixture.makeNativeNode(clusterFixture.node("a"));
    Network net = network("small", "10.1.0.0/29"); // five: a service, a node and three tasks
    ServiceId web = clusterFixture.service(on(net, 2));
    clusterFixture.run();
    clusterFixture.makeNativeNode(clusterFixture.node("idle"));
    clusterFixture.update(web, ServiceSpecFixtures.replicas(clusterFixture.service(web).spec(), 3));
    clusterFixture.settle();
    assertEquals(List.of(), waiting(web));
    assertEquals(Set.of(first), nodes(web));
  }

  @Test
  void taskOnAFullIpv4SubnetWaitsInsteadOfGettingAnIpv6Address() {
    clusterFixture.makeNativeNode(clusterFixture.node("a"));
    NetworkSpec.Builder dualStack = named("small", "10.1.0.0/29").toBuilder();
    dualStack.getIpamBuilder().addConfigsBuilder().setSubnet("fd00::/64");
    Network net = clusterFixture.network(dualStack.build()).orElseThrow();
    ServiceId web = clusterFixture.service(on(net, 4)); // the subnet has room for three
    clusterFixture.settle();
    assertEquals(1, waiting(web).size());
  }

  @Test
  void nodeAttachesToFullIngressNetworkOnceAnAddressIsFree() {
    List<NodeId> nodes = onSmallIngress(5);
    NodeId late = clusterFixture.makeNativeNode(clusterFixture.node("late"));
    clusterFixture.settle();
    assertEquals(Set.of(), networksOf(late));
    clusterFixture.apply(new Change.RemoveNode(nodes.getFirst()));
    clusterFixture.advanceTime(NodeAttachments.RETRY_AFTER);
    assertEquals(1, networksOf(late).size());
  }

  @Test
  void addressOfARemovedNodeGoesToAPendingTask() {
    List<NodeId> nodes = onSmallIngress(4);
    ServiceId web =
        clusterFixture.service(
            ServiceSpecFixtures.meshPort(ServiceSpecFixtures.replicated("web", 1), 80));
    clusterFixture.settle();
    assertEquals(1, waiting(web).size());
    clusterFixture.apply(new Change.RemoveNode(nodes.getFirst()));
    clusterFixture.settle();
    assertEquals(List.of(), waiting(web));
  }

  /** Creates {@code count} nodes on an ingress network with five addresses. */
  private List<NodeId> onSmallIngress(int count) {
    NetworkSpec.Builder spec = NetworkPlan.ingress().toBuilder();
    spec.getIpamBuilder().clearConfigs().addConfigsBuilder().setSubnet("10.1.0.0/29");
    assertTrue(clusterFixture.network(spec.build()).isPresent());
    List<NodeId> nodes =
        IntStream.range(0, count)
            .mapToObj(i -> clusterFixture.makeNativeNode(clusterFixture.node("n" + i)))
            .toList();
    clusterFixture.settle();
    return nodes;
  }

  @Test
  void dockerEngineNodeGetsOverlayTaskOnlyAfterJavaPeerEnablesGossip() {
    NodeId nativeNode = clusterFixture.makeNativeNode(clusterFixture.node("ours"));
    ServiceId web = clusterFixture.service(on(network("back", ""), 1));
    clusterFixture.run();
    NodeId dockerEngine = clusterFixture.makeDockerEngineNode(clusterFixture.node("stock"));
    clusterFixture.availability(nativeNode, Availability.PAUSE);
    clusterFixture.update(web, ServiceSpecFixtures.replicas(clusterFixture.service(web).spec(), 2));
    clusterFixture.settle();
    assertEquals(1, waiting(web).size());
    clusterFixture.withNetworkPlugin(nativeNode, Node.GOSSIP);
    clusterFixture.settle();
    assertEquals(Set.of(nativeNode, dockerEngine), nodes(web));
  }

  private Set<String> networksOf(NodeId node) {
    return clusterFixture.node(node).networks().stream()
        .map(Attachment::network)
        .collect(Collectors.toSet());
  }

  @Test
  void onlyNodesWithGossipEnabledShareAnOverlayWithDockerEngineNodes() {
    NodeId dockerEngine = clusterFixture.makeDockerEngineNode(clusterFixture.node("a-stock"));
    NodeId nativeNode =
        clusterFixture.withNetworkPlugin(
            clusterFixture.makeNativeNode(clusterFixture.node("ours")), Node.GOSSIP);
    NodeId alone = clusterFixture.makeNativeNode(clusterFixture.node("silent"));
    clusterFixture.availability(alone, Availability.PAUSE);
    ServiceId web = clusterFixture.service(on(network("back", ""), 4));
    clusterFixture.settle();
    assertEquals(Set.of(dockerEngine, nativeNode), nodes(web));

    clusterFixture.availability(alone, Availability.ACTIVE);
    clusterFixture.update(web, ServiceSpecFixtures.replicas(clusterFixture.service(web).spec(), 9));
    clusterFixture.settle();
    assertEquals(
        Set.of(dockerEngine, nativeNode), nodes(web), "stock engines would not find it there");
    assertEquals(List.of(), waiting(web));
  }

  @Test
  void nodesWithoutGossipArePreferredAndShareNoOverlayWithDockerEngineNodes() {
    NodeId dockerEngine = clusterFixture.makeDockerEngineNode(clusterFixture.node("a-stock"));
    NodeId nativeNode = clusterFixture.makeNativeNode(clusterFixture.node("ours"));
    Network net = network("back", "");
    ServiceId web = clusterFixture.service(on(net, 3));
    clusterFixture.settle();
    assertEquals(Set.of(nativeNode), nodes(web));

    clusterFixture.availability(nativeNode, Availability.PAUSE);
    clusterFixture.update(web, ServiceSpecFixtures.replicas(on(net, 3), 4));
    ServiceId other = clusterFixture.service(on(network("other", ""), 2));
    clusterFixture.settle();
    assertEquals(
        "no suitable node (1 node not available for new tasks; 1 Docker Engine node"
            + " cannot join the task's networks, because 'swarm daemon' nodes with gossip"
            + " disabled use those networks)",
        waiting(web).getFirst().status().err());
    assertEquals(Set.of(dockerEngine), nodes(other), "ours can take none now");

    clusterFixture.availability(nativeNode, Availability.ACTIVE);
    clusterFixture.availability(dockerEngine, Availability.PAUSE);
    clusterFixture.update(
        other, ServiceSpecFixtures.replicas(clusterFixture.service(other).spec(), 3));
    clusterFixture.settle();
    assertEquals(List.of(), waiting(web));
    assertEquals(
        "no suitable node (1 node not available for new tasks; 1 'swarm daemon' node"
            + " with gossip disabled cannot join the task's networks, because Docker Engine"
            + " nodes use those networks)",
        waiting(other).getFirst().status().err());

    ServiceId both =
        clusterFixture.service(
            ServiceSpecFixtures.network(
                on(net, 1),
                clusterFixture.snapshot().networks().stream()
                    .filter(n -> n.name().equals("other"))
                    .findAny()
                    .orElseThrow()
                    .id()));
    clusterFixture.settle();
    assertTrue(
        waiting(both)
            .getFirst()
            .status()
            .err()
            .contains(
                "1 node cannot join the task's networks, because two incompatible kinds of node"),
        waiting(both).getFirst().status().err());
  }

  private Network encrypted(NetworkSpec plain) {
    NetworkSpec.Builder spec = plain.toBuilder();
    spec.getDriverConfigBuilder().setName("overlay").putOptions("encrypted", "");
    return clusterFixture.network(spec.build()).orElseThrow();
  }

  private NodeId encrypting(String name) {
    NodeId node =
        clusterFixture.withNetworkPlugin(
            clusterFixture.makeNativeNode(clusterFixture.node(name)), Node.GOSSIP);
    return clusterFixture.withNetworkPlugin(node, Node.OVERLAY_ENCRYPTION);
  }

  @Test
  void tasksOfAnEncryptedNetworkRunOnlyOnNodesThatCanEncrypt() {
    clusterFixture.historyLimit(5);
    clusterFixture.makeNativeNode(clusterFixture.node("incapable"));
    ServiceId web = clusterFixture.service(on(encrypted(named("secret", "")), 2));
    clusterFixture.settle();
    assertEquals(
        "no suitable node (the task needs an encrypted network, but 1 node cannot"
            + " encrypt traffic: run 'swarm doctor' on each for the reason)",
        waiting(web).getFirst().status().err());

    NodeId capable = encrypting("capable");
    clusterFixture.settle();
    assertEquals(Set.of(capable), nodes(web));

    NodeId dockerEngine = clusterFixture.makeDockerEngineNode(clusterFixture.node("stock"));
    clusterFixture.update(web, ServiceSpecFixtures.replicas(clusterFixture.service(web).spec(), 4));
    clusterFixture.settle();
    assertEquals(Set.of(capable, dockerEngine), nodes(web));
  }

  @Test
  void aNodeThatCannotEncryptIsNotAttachedToAnEncryptedIngressNetwork() {
    clusterFixture.historyLimit(5);
    NodeId incapable = clusterFixture.makeNativeNode(clusterFixture.node("incapable"));
    NodeId capable = encrypting("capable");
    Network ingress = encrypted(NetworkPlan.ingress());
    ServiceId web =
        clusterFixture.service(
            ServiceSpecFixtures.meshPort(ServiceSpecFixtures.replicated("web", 2), 8080));
    clusterFixture.settle();
    assertEquals(Set.of(capable), nodes(web));
    assertEquals(Set.of(ingress.id()), networksOf(capable));
    assertEquals(Set.of(), networksOf(incapable));
  }

  @Test
  void withoutGossipGlobalServiceSkipsDockerEngineNodes() {
    clusterFixture.makeDockerEngineNode(clusterFixture.node("a-stock"));
    NodeId one = clusterFixture.makeNativeNode(clusterFixture.node("one"));
    NodeId two = clusterFixture.makeNativeNode(clusterFixture.node("two"));
    Network net = network("back", "");
    ServiceId web =
        clusterFixture.service(
            ServiceSpecFixtures.network(ServiceSpecFixtures.global("web"), net.id()));
    clusterFixture.settle();
    assertEquals(
        Set.of(one, two),
        clusterFixture.liveTasks(web).stream()
            .filter(task -> !task.isUnscheduled())
            .map(Task::node)
            .collect(Collectors.toSet()));
    assertEquals(1, waiting(web).size());
  }

  @Test
  void overlayTasksMoveToDockerEngineNodeWhenTheOnlyOtherNodeIsDrained() {
    NodeId nativeNode = clusterFixture.makeNativeNode(clusterFixture.node("ours"));
    NodeId dockerEngine = clusterFixture.makeDockerEngineNode(clusterFixture.node("stock"));
    Network net = network("back", "");
    ServiceId web = clusterFixture.service(on(net, 3));
    ServiceId db =
        clusterFixture.service(
            ServiceSpecFixtures.network(ServiceSpecFixtures.replicated("db", 2), net.id()));
    clusterFixture.settle();
    assertEquals(Set.of(nativeNode), nodes(web));
    clusterFixture.availability(nativeNode, Availability.DRAIN);
    clusterFixture.run();
    assertEquals(Set.of(dockerEngine), nodes(web));
    assertEquals(Set.of(dockerEngine), nodes(db));
  }

  private List<Task> waiting(ServiceId service) {
    return clusterFixture.liveTasks(service).stream().filter(Task::isUnscheduled).toList();
  }

  private Set<NodeId> nodes(ServiceId service) {
    return clusterFixture.liveTasks(service).stream().map(Task::node).collect(Collectors.toSet());
  }

  @Test
  void taskWithoutNetworksGetsNoAttachments() {
    NodeId dockerEngine = clusterFixture.makeDockerEngineNode(clusterFixture.node("stock"));
    ServiceId web = clusterFixture.service(ServiceSpecFixtures.replicated("web", 2));
    clusterFixture.settle();
    assertTrue(clusterFixture.liveTasks(web).stream().allMatch(task -> task.networks().isEmpty()));
    assertTrue(clusterFixture.node(dockerEngine).networks().isEmpty());
    assertTrue(clusterFixture.snapshot().addresses().isEmpty());
  }

  @Test
  void nodeWithoutOverlaySupportRunsOnlyOneReplicaOfAServiceWithAnIngressPort() {
    Network ingress = clusterFixture.network(NetworkPlan.ingress()).orElseThrow();
    NodeId dockerEngine = clusterFixture.makeDockerEngineNode(clusterFixture.node("stock"));
    NodeId nativeNode = clusterFixture.node("ours");
    ServiceId web =
        clusterFixture.service(
            ServiceSpecFixtures.meshPort(ServiceSpecFixtures.replicated("web", 4), 80));
    clusterFixture.settle();
    List<Task> there =
        clusterFixture.liveTasks(web).stream()
            .filter(task -> task.node().equals(dockerEngine))
            .toList();
    List<Task> here =
        clusterFixture.liveTasks(web).stream()
            .filter(task -> task.node().equals(nativeNode))
            .toList();
    assertEquals(1, here.size());
    assertEquals(3, there.size());
    assertTrue(here.getFirst().networks().isEmpty());
    there.forEach(task -> assertEquals(ingress.id(), task.networks().getFirst().network()));
    assertEquals(
        ingress.id(), clusterFixture.service(web).endpoint().getVirtualIps(0).getNetworkId());
    assertEquals(ingress.id(), clusterFixture.node(dockerEngine).networks().getFirst().network());
    assertTrue(clusterFixture.node(nativeNode).networks().isEmpty());
  }

  @Test
  void serviceKeepsItsVipUntilItSwitchesToDnsRoundRobin() {
    clusterFixture.makeDockerEngineNode(clusterFixture.node("stock"));
    Network one = network("one", "");
    Network two = network("two", "");
    ServiceId web = clusterFixture.service(on(one, 1));
    Endpoint.VirtualIP first = clusterFixture.service(web).endpoint().getVirtualIps(0);
    clusterFixture.update(web, ServiceSpecFixtures.image(on(one, 3), "next"));
    assertEquals(List.of(first), clusterFixture.service(web).endpoint().getVirtualIpsList());

    clusterFixture.update(web, ServiceSpecFixtures.network(on(one, 1), two.id()));
    assertEquals(first, clusterFixture.service(web).endpoint().getVirtualIps(0));
    assertEquals(two.id(), clusterFixture.service(web).endpoint().getVirtualIps(1).getNetworkId());

    clusterFixture.update(
        web,
        ServiceSpecFixtures.with(
            on(one, 1), s -> s.getEndpointBuilder().setMode(ResolutionMode.DNSRR)));
    assertEquals(0, clusterFixture.service(web).endpoint().getVirtualIpsCount());
    assertTrue(clusterFixture.snapshot().addressesOf(one.id()).taken().isEmpty());
  }

  @Test
  void tasksStayPendingWhenTheirNetworkHasNoFreeAddress() {
    clusterFixture.makeDockerEngineNode(clusterFixture.node("stock"));
    // Six addresses: the gateway, the service, three tasks and the node.
    Network net = network("small", "10.1.0.0/29");
    ServiceId web = clusterFixture.service(on(net, 5));
    clusterFixture.settle();
    List<Task> waiting =
        clusterFixture.liveTasks(web).stream().filter(Task::isUnscheduled).toList();
    assertFalse(waiting.isEmpty());
    assertEquals(
        "no suitable node (no address is left on one of the task's networks)",
        waiting.getFirst().status().err());

    clusterFixture.update(web, on(net, 3));
    clusterFixture.run();
    assertTrue(clusterFixture.liveTasks(web).stream().noneMatch(Task::isUnscheduled));
  }

  @Test
  void releasedAddressIsNotReusedImmediately() {
    clusterFixture.makeDockerEngineNode(clusterFixture.node("stock"));
    ServiceId web = clusterFixture.service(on(network("net", ""), 1));
    clusterFixture.run();
    String first = addresses(web).getFirst();
    clusterFixture.report(
        clusterFixture.only(clusterFixture.liveTasks(web)).id(), TaskState.FAILED);
    clusterFixture.run();
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    clusterFixture.run();
    assertNotEquals(first, addresses(web).getFirst());
  }

  @Test
  void hostNetworkNeedsNoAddressOrOverlaySupport() {
    NodeId nativeNode = clusterFixture.node("ours");
    clusterFixture.apply(
        new Change.PutNetwork(new Network("host-id", Meta.NONE, NetworkPlan.predefined("host"))));
    ServiceId web =
        clusterFixture.service(
            ServiceSpecFixtures.network(ServiceSpecFixtures.replicated("web", 1), "host"));
    clusterFixture.settle();
    Task task = clusterFixture.only(clusterFixture.liveTasks(web));
    assertEquals(nativeNode, task.node());
    assertEquals(List.of(new Attachment("host-id", List.of())), task.networks());
    assertEquals(0, clusterFixture.service(web).endpoint().getVirtualIpsCount());
  }

  @Test
  void macvlanTaskStaysPendingUntilANodeHasTheDriver() {
    clusterFixture.node("without");
    NetworkSpec.Builder spec = named("near", "").toBuilder();
    spec.getDriverConfigBuilder().setName("macvlan");
    Network net = clusterFixture.network(spec.build()).orElseThrow();
    ServiceId web = clusterFixture.service(on(net, 2));
    clusterFixture.settle();
    assertEquals(
        "no suitable node (missing plugin on 1 node)",
        clusterFixture.liveTasks(web).getFirst().status().err());

    NodeId able = clusterFixture.withNetworkPlugin(clusterFixture.node("able"), "macvlan");
    clusterFixture.settle();
    assertEquals(Set.of(able), nodes(web));
    assertEquals(
        List.of(new Attachment(net.id(), List.of())),
        clusterFixture.liveTasks(web).getFirst().networks());
  }

  @Test
  void untaggedDriverNameMatchesOnlyThePluginTaggedLatest() {
    clusterFixture.withNetworkPlugin(clusterFixture.node("other-tag"), "weave:stable");
    NodeId latest = clusterFixture.withNetworkPlugin(clusterFixture.node("latest"), "weave:latest");
    NetworkSpec.Builder spec = named("near", "").toBuilder();
    spec.getDriverConfigBuilder().setName("weave");
    ServiceId web =
        clusterFixture.service(on(clusterFixture.network(spec.build()).orElseThrow(), 2));
    clusterFixture.settle();
    assertEquals(Set.of(latest), nodes(web));
  }

  @Test
  void subnetsAreAllocatedFromTheClustersAddressPool() {
    clusterFixture.apply(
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
    assertTrue(clusterFixture.network(named("d", "")).isEmpty());
    assertTrue(clusterFixture.network(named("e", "10.7.0.32/27")).isEmpty());
    assertEquals("10.9.0.0/24", subnet(network("f", "10.9.0.0/24")));
  }

  /** Models a stack that is removed and redeployed while its old tasks are still stopping. */
  @Test
  void subnetAndVxlanIdOfARemovedNetworkAreNotReusedAutomatically() {
    clusterFixture.makeNativeNode(clusterFixture.node("n"));
    Network first = network("stack_default", "");
    ServiceId web = clusterFixture.service(on(first, 2));
    clusterFixture.run();
    clusterFixture.apply(new Change.RemoveService(web), new Change.RemoveNetwork(first.id()));
    clusterFixture.settle();
    assertEquals(2, clusterFixture.tasks(web).size(), "they are stopping");
    clusterFixture.failOver();
    Network second = network("stack_default", "");
    assertNotEquals(subnet(first), subnet(second));
    assertNotEquals(first.vxlanIds(), second.vxlanIds());
    Network asked = network("asked", subnet(first));
    clusterFixture.apply(
        new Change.RemoveNetwork(asked.id()), new Change.RemoveNetwork(second.id()));
    assertTrue(clusterFixture.snapshot().removedNetworks().toList().contains(first));
    clusterFixture.run();
    assertEquals(0, clusterFixture.snapshot().removedNetworks().count(), "all of it is let go of");
    clusterFixture.failOver();
    Network third = network("stack_default", "");
    assertNotEquals(subnet(first), subnet(third));
    assertNotEquals(subnet(second), subnet(third));
    assertNotEquals(second.vxlanIds(), third.vxlanIds());
  }

  @Test
  void taskOnAReusedSubnetWaitsUntilOldTasksStop() {
    clusterFixture.makeNativeNode(clusterFixture.node("n"));
    Network first = network("net", "10.7.0.0/24");
    ServiceId web = clusterFixture.service(on(first, 1));
    clusterFixture.run();
    clusterFixture.apply(new Change.RemoveService(web), new Change.RemoveNetwork(first.id()));
    clusterFixture.settle();
    ServiceId again = clusterFixture.service(on(network("net", "10.7.0.0/24"), 1));
    clusterFixture.settle();
    assertEquals(
        "no suitable node (the task's network conflicts with a removed network, whose"
            + " tasks are still stopping on 1 node)",
        clusterFixture.only(clusterFixture.liveTasks(again)).status().err());
    ServiceId other = clusterFixture.service(on(network("other", ""), 1));
    clusterFixture.settle();
    assertEquals(TaskState.ASSIGNED, clusterFixture.only(clusterFixture.liveTasks(other)).state());
    clusterFixture.failOver();
    clusterFixture.run();
    assertEquals(TaskState.RUNNING, clusterFixture.only(clusterFixture.liveTasks(again)).state());
  }

  /**
   * Docker Engine identifies networks by name, and would attach the new tasks to the old network.
   */
  @Test
  void taskOnRecreatedNetworkAvoidsDockerNodeThatStillHasTheOldNetwork() {
    clusterFixture.makeDockerEngineNode(clusterFixture.node("n"));
    Network first = network("stack_default", "");
    ServiceId web = clusterFixture.service(on(first, 1));
    clusterFixture.run();
    clusterFixture.apply(new Change.RemoveService(web), new Change.RemoveNetwork(first.id()));
    clusterFixture.settle();
    ServiceId again = clusterFixture.service(on(network("stack_default", ""), 1));
    ServiceId other = clusterFixture.service(on(network("other", ""), 1));
    clusterFixture.settle();
    assertEquals(
        "no suitable node (the task's network conflicts with a removed network, whose"
            + " tasks are still stopping on 1 node)",
        clusterFixture.only(clusterFixture.liveTasks(again)).status().err());
    assertEquals(TaskState.ASSIGNED, clusterFixture.only(clusterFixture.liveTasks(other)).state());
    clusterFixture.makeDockerEngineNode(clusterFixture.node("m"));
    clusterFixture.settle();
    assertEquals(
        "m",
        clusterFixture.only(clusterFixture.liveTasks(again)).node().value(),
        "others have none");
  }

  @Test
  void dockerEngineRunsTaskOnRecreatedNetworkAfterOldTasksStop() {
    clusterFixture.makeDockerEngineNode(clusterFixture.node("n"));
    Network first = network("stack_default", "");
    ServiceId web = clusterFixture.service(on(first, 1));
    clusterFixture.run();
    clusterFixture.apply(new Change.RemoveService(web), new Change.RemoveNetwork(first.id()));
    clusterFixture.settle();
    ServiceId again = clusterFixture.service(on(network("stack_default", ""), 1));
    clusterFixture.failOver();
    clusterFixture.run();
    assertEquals(TaskState.RUNNING, clusterFixture.only(clusterFixture.liveTasks(again)).state());
  }

  @Test
  void taskOnRecreatedNetworkIsAssignedToASwarmDaemonNodeImmediately() {
    clusterFixture.makeNativeNode(clusterFixture.node("n"));
    Network first = network("stack_default", "");
    ServiceId web = clusterFixture.service(on(first, 1));
    clusterFixture.run();
    clusterFixture.apply(new Change.RemoveService(web), new Change.RemoveNetwork(first.id()));
    clusterFixture.settle();
    ServiceId again = clusterFixture.service(on(network("stack_default", ""), 1));
    clusterFixture.settle();
    assertEquals(TaskState.ASSIGNED, clusterFixture.only(clusterFixture.liveTasks(again)).state());
  }

  @Test
  void subnetAllocationWrapsAroundAndSkipsSubnetsInUse() {
    clusterFixture.apply(
        new Change.PutCluster(
            new Cluster(
                "cluster",
                Meta.NONE,
                docker.swarmkit.v1.Cluster.newBuilder()
                    .addDefaultAddressPool("10.7.0.0/25")
                    .addDefaultAddressPool("10.8.0.0/26")
                    .setSubnetSize(26)
                    .build())));
    clusterFixture.makeNativeNode(clusterFixture.node("n"));
    Network held = network("held", "");
    ServiceId web = clusterFixture.service(on(held, 1));
    clusterFixture.run();
    clusterFixture.apply(new Change.RemoveService(web), new Change.RemoveNetwork(held.id()));
    for (String subnet : List.of("10.7.0.64/26", "10.8.0.0/26", "10.7.0.64/26", "10.8.0.0/26")) {
      Network made = network("next", "");
      assertEquals(subnet, subnet(made));
      clusterFixture.apply(new Change.RemoveNetwork(made.id()));
    }
    clusterFixture.settle();
    clusterFixture.run();
    assertEquals("10.7.0.0/26", subnet(network("next", "")));
  }

  @Test
  void keyRotationReplacesOnlyTheOldestKeys() {
    clusterFixture.historyLimit(5);
    clusterFixture.carryOut(clusterFixture.reconcileKey(new ClusterKey()));
    List<EncryptionKey> before = keys();
    clusterFixture.advanceTime(BootstrapKeys.ROTATED_EVERY.minusMinutes(1));
    assertTrue(clusterFixture.reconcileKey(new ClusterKey()).commands().isEmpty());
    clusterFixture.advanceTime(Duration.ofMinutes(2));
    clusterFixture.carryOut(clusterFixture.reconcileKey(new ClusterKey()));
    Set<EncryptionKey> kept = new HashSet<>(before);
    kept.retainAll(keys());
    assertEquals(4, kept.size());
    assertEquals(6, keys().size());
    assertFalse(keys().contains(before.getFirst()));
  }

  private List<EncryptionKey> keys() {
    return clusterFixture.snapshot().cluster().orElseThrow().object().getNetworkBootstrapKeysList();
  }

  private static String subnet(Network network) {
    return network.object().getIpam().getConfigs(0).getSubnet();
  }

  private List<String> addresses(ServiceId service) {
    return clusterFixture.liveTasks(service).stream()
        .flatMap(task -> task.networks().stream())
        .flatMap(attachment -> attachment.addresses().stream())
        .toList();
  }

  private static ServiceSpec on(Network network, int replicas) {
    return ServiceSpecFixtures.network(
        ServiceSpecFixtures.replicated("web", replicas), network.id());
  }

  private Network network(String name, String subnet) {
    return clusterFixture.network(named(name, subnet)).orElseThrow();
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
