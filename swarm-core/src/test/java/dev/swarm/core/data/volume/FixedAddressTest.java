package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.fixedAddress;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.network;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkStates;
import dev.swarm.core.orchestration.TaskMoves;
import dev.swarm.core.store.AddressHolders;
import dev.swarm.core.store.Addresses;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A service keeps its fixed address, and two tasks never run with it at once. */
class FixedAddressTest extends DataSafetyScenario {
  private static final String ADDRESS = "10.9.0.2";
  private static final ServiceSpec DNS = fixedAddress(replicated("dns", 1), "back", ADDRESS);
  private static final ServiceSpec WEB = network(replicated("web", 1), "back");
  private static final String DRAIN =
      "make sure that the node is off, and then run 'swarm node update --availability drain a'";

  private final Network back;

  FixedAddressTest() {
    List.of(a, b, c).forEach(cluster::makeNativeNode);
    back = createNetwork("back", "10.9.0.0/24", "");
  }

  private Network createNetwork(String name, String subnet, String range) {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getIpamBuilder().addConfigsBuilder().setSubnet(subnet).setRange(range);
    return cluster.network(spec.build()).orElseThrow();
  }

  private String addressOf(String service) {
    return Addresses.bare(task(service).networks().getFirst().addresses().getFirst());
  }

  private List<Task> holders(String address) {
    return AddressHolders.of(cluster.snapshot(), back.id(), address);
  }

  private List<TaskId> endpoints(String address) {
    return NetworkStates.of(cluster.snapshot())
        .networks()
        .find(back.id())
        .orElseThrow()
        .endpoints()
        .stream()
        .filter(endpoint -> endpoint.address().toString().equals(address))
        .map(NetworkEndpoint::task)
        .toList();
  }

  /** Asserts that the new task pulls its image first, and starts only after the old one's end. */
  private void assertHandsOver(Task old, String service) {
    String address = addressOf(service);
    TaskId next = task(service).id();
    assertNotEquals(old.id(), next);
    assertEquals(2, holders(address).size());

    cluster.report(next, TaskState.READY);
    cluster.advanceTime(Duration.ofHours(1));
    assertFalse(cluster.task(old.id()).isRunnable());
    assertTrue(cluster.task(next).isHeld());
    assertEquals(List.of(old.id()), endpoints(address));

    cluster.run();
    assertEquals(TaskState.RUNNING, cluster.task(next).state());
    assertEquals(List.of(next), endpoints(address));
  }

  @Test
  void updateStopsFirstDespiteTheOrderStartFirst() {
    startOnA(startingFirst(DNS));
    Task old = task("dns");
    request(on(startingFirst(image(DNS, "two")), b));
    assertHandsOver(old, "dns");
    assertEquals(ADDRESS, addressOf("dns"));
  }

  @Test
  void drainRestartAndRebalanceStopFirst() {
    startOnA(startingFirst(DNS));
    List<Runnable> moves =
        List.of(
            () -> drain(a),
            () -> cluster.apply(TaskMoves.restart(task("dns"))),
            () ->
                cluster.apply(
                    TaskMoves.rebalance(task("dns"), task("dns").node().equals(b) ? c : b)));
    for (Runnable move : moves) {
      Task old = task("dns");
      move.run();
      cluster.settle();
      assertHandsOver(old, "dns");
      settle(Duration.ofMinutes(1));
    }
  }

  @Test
  void serviceWithAVolumeKeepsBothItsNodeAndItsAddress() {
    ServiceSpec withData = volume(DNS, "zones");
    startOnA(withData);
    Task old = task("dns");
    request(image(withData, "two"));
    assertHandsOver(old, "dns");
    assertRunOn(a, "dns");
  }

  @Test
  void serviceCanFixTheAddressOfItsTaskOrItsVirtualIp() {
    startOnA(startingFirst(WEB));
    Task old = task("web");
    request(on(startingFirst(fixedAddress(WEB, "back", addressOf("web"))), b));
    assertHandsOver(old, "web");

    cluster.submit(fixedAddress(WEB, "back", ADDRESS));
    assertEquals(ADDRESS, addressOf("web"));
    assertNotEquals(ADDRESS + "/24", service("web").endpoint().getVirtualIps(0).getAddr());
  }

  @Test
  void serviceWaitsUntilItsDownNodeIsDrained() {
    startOnA(allowingWriters(DNS));
    fail(a);
    assertStartsNowhereElse("dns");
    assertAdvises("dns", DRAIN);
    drain(a);
    assertStartsElsewhere("dns", Duration.ZERO);
  }

  @Test
  void taskThatWasGivenUpGetsNoTrafficWhenItsNodeReturns() {
    startOnA(DNS);
    fail(a);
    drain(a);
    assertStartsElsewhere("dns", Duration.ZERO);
    cluster.state(a, Node.State.READY);
    assertEquals(2, holders(ADDRESS).size());
    assertEquals(List.of(task("dns").id()), endpoints(ADDRESS));
  }

  @Test
  void fenceOrOwnDelayEndsTheWait() {
    startOnA(label(DNS, OnDisconnect.LABEL, "stop=30s"));
    startOnA(waiting(fixedAddress(WEB, "back", "10.9.0.3"), "2m"));
    fail(a);
    assertStartsElsewhere("dns", Duration.ofMinutes(1));
    assertEquals(List.of(a), writersOf("web"));
    assertStartsElsewhere("web", Duration.ofMinutes(1));
    assertEquals("10.9.0.3", addressOf("web"));
  }

  @Test
  void scalingToZeroAndBackDoesNotEndTheWait() {
    startOnA(DNS);
    fail(a);
    request(replicas(DNS, 0));
    request(DNS);
    assertStartsNowhereElse("dns");
    assertAdvises("dns", "may still use the address " + ADDRESS);
    drain(a);
    assertStartsElsewhere("dns", Duration.ZERO);
  }

  @Test
  void nextOwnerWaitsForTheTaskOfARemovedService() {
    startOnA(DNS);
    remove("dns");
    request(fixedAddress(WEB, "back", ADDRESS));
    assertContains("service dns still has the address " + ADDRESS, reason("web"));
    cluster.run();
    assertEquals(ADDRESS, addressOf("web"));
  }

  @Test
  void jobRunsOneTaskAfterAnother() {
    request(fixedAddress(job("scan", 2, 1), "back", ADDRESS));
    for (int run = 0; run < 2; run++) {
      cluster.report(cluster.only(holders(ADDRESS)).id(), TaskState.COMPLETE);
      cluster.settle();
    }
    assertEquals(List.of(), holders(ADDRESS));
  }

  @Test
  void fullNetworkLeavesTheAddressOfAStoppedServiceFree() {
    createNetwork("small", "10.8.0.0/28", "");
    ServiceSpec dns = on(fixedAddress(DNS, "small", "10.8.0.9"), a);
    cluster.submit(replicas(dns, 0));
    cluster.submit(on(network(replicated("many", 20), "small"), a));
    // The gateway, two virtual IPs, the node and the fixed address leave nine of fourteen.
    assertEquals(9, writersOf("many").size());
    cluster.submit(dns);
    assertEquals("10.8.0.9", addressOf("dns"));
  }

  @Test
  void lowAndHighAddressesStayFreeForLaterServices() {
    assertEquals("", cluster.submit(DNS));
    cluster.submit(replicas(WEB, 6));
    for (int host : List.of(3, 4, 100, 254)) {
      cluster.submit(fixedAddress(replicated("s" + host, 1), "back", "10.9.0." + host));
      assertEquals("10.9.0." + host, addressOf("s" + host));
    }
  }

  @Test
  void addressMayBeOutsideTheIpRange() {
    createNetwork("ranged", "10.8.0.0/24", "10.8.0.128/25");
    cluster.submit(fixedAddress(DNS, "ranged", "10.8.0.53"));
    assertEquals("10.8.0.53", addressOf("dns"));
  }

  @Test
  void unusableAddressesAreRefused() {
    assertRefused(fixedAddress(DNS, "back", "10.9.1.2"), "not in the subnet 10.9.0.0/24");
    assertRefused(fixedAddress(DNS, "back", "10.9.0.1"), "gateway");
    assertRefused(fixedAddress(DNS, "back", "10.9.0.0"), "network or broadcast");
    assertRefused(fixedAddress(DNS, "back", "10.9.0.255"), "network or broadcast");
    for (String text : List.of("", "10.9.0.02", "10.9.0.2/24", "fd00::2", "dns")) {
      assertRefused(fixedAddress(DNS, "back", text), "must be an IPv4 address");
    }
    assertRefused(fixedAddress(DNS, "host", ADDRESS), "only overlay networks");
  }

  @Test
  void addressesInUseAreRefusedWithTheirUser() {
    startOnA(WEB);
    assertRefused(DNS, "virtual IP of service web");
    assertRefused(fixedAddress(DNS, "back", "10.9.0.3"), "node a has it");
    assertRefused(fixedAddress(DNS, "back", "10.9.0.4"), "swarm service update --force web");
    cluster.submit(replicas(fixedAddress(DNS, "back", "10.9.0.53"), 0));
    assertRefused(fixedAddress(WEB, "back", "10.9.0.53"), "fixed address of service dns");
  }

  @Test
  void secondTaskIsRefused() {
    cluster.submit(DNS);
    assertRefused(replicas(DNS, 2), "only one task at a time");
    assertRefused(fixedAddress(global("all"), "back", "10.9.0.3"), "only one task at a time");
    assertRefused(fixedAddress(job("scan", 2, 2), "back", "10.9.0.3"), "only one task at a time");
    assertRefused(label(DNS, CanaryPolicy.COUNT_LABEL, "1"), "fixed address");
  }

  @Test
  void olderDaemonsGetNoTask() {
    featureLevel(b, FeatureLevel.MINIMUM);
    request(on(DNS, b));
    assertContains("needs a daemon of version 0.5", reason("dns"));
    featureLevel(b, FeatureLevel.known());
    assertRunOn(b, "dns");
  }

  @Test
  void olderManagersRefuseAFixedAddress() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    assertRefused(DNS, "upgrade all managers");
  }
}
