package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.gossip.OwnRows;
import dev.swarm.core.network.gossip.TableRow;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.sim.VirtualTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class GossipMergerTest {
  private static final NetworkShape SHAPE =
      new NetworkShape(
          "back",
          "back",
          List.of(Ipv4Prefix.of("10.0.1.0/24")),
          4097,
          OptionalInt.empty(),
          /* ingress= */ false,
          /* internal= */ false);
  private static final ServiceId WEB = new ServiceId("web");
  private static final NetworkNode SELF = node(1, "192.168.0.1", false);
  private static final NetworkNode NATIVE = node(2, "192.168.0.2", false);
  private static final NetworkNode DOCKER_ENGINE = node(3, "192.168.0.3", true);

  private final VirtualTime loop = new VirtualTime();
  private final FakeGossip fakeGossip = new FakeGossip();
  private final GossipMerger gossipMerger =
      new GossipMerger(fakeGossip, loop, () -> SELF.id().value(), this::follow);
  private NetworkView managerView = NetworkView.EMPTY;
  private NetworkView wanted = NetworkView.EMPTY;

  private static final class FakeGossip implements Hearsay {
    private Set<Ipv4> partners = Set.of();
    private Consumer<SortedMap<String, List<TableRow>>> listener = sortedMap -> {};

    @Override
    public boolean listen(
        Collection<String> hosts, Consumer<SortedMap<String, List<TableRow>>> to) {
      throw new AssertionError("the managers are ours");
    }

    @Override
    public void overhear(
        Set<Ipv4> dockerEngineNodes, Consumer<SortedMap<String, List<TableRow>>> to) {
      partners = dockerEngineNodes;
      listener = to;
    }

    @Override
    public void ignore() {}
  }

  private static NetworkNode node(int number, String host, boolean dockerEngineNodes) {
    return new NetworkNode(
        new NodeId("n" + number), Ipv4.of(host), Ipv4.parse("10.0.1." + number), dockerEngineNodes);
  }

  /** Task 31 is the first of node 3. */
  private static NetworkEndpoint task(int number, ServiceId service, String... names) {
    return new NetworkEndpoint(
        new TaskId("t" + number),
        Ipv4.of("10.0.1." + number),
        new NodeId("n" + number / 10),
        service,
        List.of(names),
        List.of(),
        /* draining= */ false,
        /* healthy= */ true);
  }

  private static List<NetworkEndpoint> web(int... numbers) {
    return Arrays.stream(numbers).mapToObj(number -> task(number, WEB)).toList();
  }

  private static NetworkView view(List<NetworkEndpoint> tasks, NetworkNode... nodes) {
    NetworkState empty = NetworkState.of(SHAPE);
    var endpoints = empty.endpoints().edit();
    tasks.forEach(task -> endpoints.put(task.task(), task));
    var services = empty.services().edit();
    services.put(WEB, new NetworkService(WEB, "web", Optional.empty(), List.of()));
    var all = empty.nodes().edit();
    List.of(nodes).forEach(node -> all.put(node.id(), node));
    NetworkState state = new NetworkState(SHAPE, endpoints.build(), services.build(), all.build());
    return new NetworkView(1, new TreeMap<>(Map.of(SHAPE.id(), state)));
  }

  private void follow() {
    wanted = gossipMerger.merge(managerView, wanted);
  }

  private void receiveFromManagers(List<NetworkEndpoint> tasks) {
    managerView = view(tasks, SELF, NATIVE, DOCKER_ENGINE);
    gossipMerger.onManagerUpdate(managerView);
    follow();
  }

  private void receiveFromGossip(List<NetworkEndpoint> tasks, NetworkNode... speakers) {
    List<TableRow> rows = new ArrayList<>();
    for (NetworkNode node : speakers) {
      OwnRows.of(view(tasks, speakers), node.id(), node.id().value(), true)
          .values()
          .forEach(rows::addAll);
    }
    fakeGossip.listener.accept(new TreeMap<>(Map.of(SHAPE.id(), rows)));
    loop.passMillis(1);
  }

  private void managersAreLost() {
    gossipMerger.onManagerLost();
    loop.pass(GossipMerger.ALONE_AFTER.plusSeconds(1));
  }

  private NetworkState state() {
    return wanted.networks().firstEntry().getValue();
  }

  private List<Integer> serving() {
    return state().endpoints().stream()
        .filter(NetworkEndpoint::serves)
        .map(task -> task.address().bits() & 0xff)
        .sorted()
        .toList();
  }

  @Test
  void managersStateOverridesGossipEvenDuringAnElection() {
    receiveFromManagers(web(11, 21, 31));
    receiveFromGossip(web(32), NATIVE, DOCKER_ENGINE);
    assertEquals(List.of(11, 21, 31), serving());
    gossipMerger.onManagerLost();
    loop.passMillis(2000);
    receiveFromManagers(web(11, 21, 31));
    loop.passMillis(60_000);
    assertEquals(List.of(11, 21, 31), serving());
  }

  @Test
  void gossipDuringManagerOutageUpdatesEndpointsButRestoresNoRemovedOnes() {
    receiveFromManagers(web(11, 21, 22, 31, 32));
    receiveFromGossip(web(21, 22, 31, 32, 33), NATIVE, DOCKER_ENGINE);
    managersAreLost();
    receiveFromGossip(web(22, 32, 33, 34), NATIVE, DOCKER_ENGINE);
    assertEquals(List.of(11, 22, 32, 34), serving());
    receiveFromManagers(web(11, 21));
    assertEquals(List.of(11, 21), serving());
  }

  @Test
  void endpointsOfANonDockerNodeAreKeptWhenItStopsGossiping() {
    receiveFromManagers(web(11, 21, 31));
    receiveFromGossip(web(21, 31), NATIVE, DOCKER_ENGINE);
    managersAreLost();
    receiveFromGossip(web());
    assertEquals(List.of(11, 21), serving());
  }

  @Test
  void gossipOverridesDataPathAddressOnlyForDockerEngineNodes() {
    NetworkNode elsewhere = node(3, "172.16.0.3", true);
    receiveFromManagers(web());
    receiveFromGossip(web(), node(2, "172.16.0.2", false), elsewhere);
    assertEquals(Set.of(SELF, NATIVE, elsewhere), Set.copyOf(state().nodes().values()));
    assertEquals(Set.of(DOCKER_ENGINE.dataPath()), fakeGossip.partners);
  }

  @Test
  void gossipedDataPathAddressSurvivesARestart() {
    NetworkNode elsewhere = node(3, "172.16.0.3", true);
    wanted = view(web(), SELF, NATIVE, elsewhere);
    receiveFromManagers(web());
    assertEquals(elsewhere, state().nodes().get(DOCKER_ENGINE.id()));
  }

  @Test
  void standaloneContainerOnDockerEngineGetsItsNameFromGossip() {
    receiveFromManagers(List.of(task(31, ServiceId.NONE)));
    List<NetworkEndpoint> named = List.of(task(31, ServiceId.NONE, "proxy"));
    receiveFromGossip(named, DOCKER_ENGINE);
    assertEquals(named, List.copyOf(state().endpoints().values()));
  }

  @Test
  void gossipIsIgnoredAfterClose() {
    receiveFromManagers(web(31));
    gossipMerger.onManagerLost();
    gossipMerger.close();
    wanted = NetworkView.EMPTY;
    receiveFromGossip(web(32), DOCKER_ENGINE);
    loop.passMillis(60_000);
    assertEquals(NetworkView.EMPTY, wanted);
  }
}
