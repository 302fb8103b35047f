package dev.swarm.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.network.gossip.TableRow;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.network.DataPlane;
import dev.swarm.worker.network.Hearsay;
import dev.swarm.worker.scripted.ScriptedEngine;
import dev.swarm.worker.scripted.ScriptedManager;
import docker.libnetwork.v1.PeerRow;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a worker with Docker Engine managers, which send tasks but no network updates. */
final class DockerEngineManagersTest {
  private final VirtualTime loop = new VirtualTime();
  private final ScriptedEngine engine = new ScriptedEngine(loop);
  private final ScriptedManager manager = new ScriptedManager(loop);
  private final FakeDataPlane fakeDataPlane = new FakeDataPlane();
  private final FakeGossip fakeGossip = new FakeGossip();

  private static final class FakeDataPlane implements DataPlane {
    private NetworkView wanted = NetworkView.EMPTY;
    private String problem = "";
    private String encryptionUnsupported = "the kernel has no ESP";

    @Override
    public String encryptionUnsupported() {
      return encryptionUnsupported;
    }

    private String unavailable = "";
    private Runnable availabilityChanged = () -> {};

    @Override
    public String unavailable() {
      return unavailable;
    }

    @Override
    public void whenAvailabilityChanges(Runnable changed) {
      availabilityChanged = changed;
    }

    @Override
    public String problem() {
      return problem;
    }

    @Override
    public NetworkView wanted() {
      return wanted;
    }

    @Override
    public CompletionStage<Void> want(NetworkView view) {
      wanted = view;
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean tellsStock() {
      return true;
    }

    private List<String> addresses() {
      return wanted.networks().values().stream()
          .flatMap(state -> state.endpoints().stream())
          .map(NetworkEndpoint::address)
          .sorted()
          .map(Ipv4::toString)
          .toList();
    }
  }

  private static final class FakeGossip implements Hearsay {
    private final List<Collection<String>> partners = new ArrayList<>();
    private Consumer<SortedMap<String, List<TableRow>>> listener = sortedMap -> {};
    private boolean deaf;

    @Override
    public boolean listen(
        Collection<String> hosts, Consumer<SortedMap<String, List<TableRow>>> to) {
      partners.add(hosts);
      listener = to;
      return !deaf;
    }

    @Override
    public void overhear(
        Set<Ipv4> dockerEngineNodes, Consumer<SortedMap<String, List<TableRow>>> to) {}

    @Override
    public void ignore() {}

    private void say(String... addresses) {
      List<TableRow> rows = new ArrayList<>();
      for (String address : addresses) {
        PeerRow row =
            PeerRow.newBuilder()
                .setEndpointIp(address + "/24")
                .setTunnelEndpointIp("192.168.0.2")
                .build();
        rows.add(new TableRow(TableRow.PEERS, address, row.toByteString()));
      }
      listener.accept(new TreeMap<>(Map.of("back", rows)));
    }
  }

  private Worker open() {
    return Worker.builder()
        .nodeId(() -> "n1")
        .hostname("host-1")
        .engine(engine)
        .eventLoop(loop)
        .clock(loop)
        .random(new SplittableRandom(1))
        .links(manager::connect)
        .managers(List.of("m1:2377"))
        .dataPlane(fakeDataPlane)
        .hearsay(fakeGossip, () -> "192.168.0.1")
        .build();
  }

  @BeforeEach
  void plugins() {
    engine.plugins.add(plugin("swarm-overlay"));
  }

  private static PluginDescription plugin(String name) {
    return PluginDescription.newBuilder().setType("Network").setName(name).build();
  }

  private static NetworkAttachment back(String address) {
    Network.Builder network = Network.newBuilder().setId("back");
    network
        .getDriverStateBuilder()
        .setName("overlay")
        .putOptions("com.docker.network.driver.overlay.vxlanid_list", "4097");
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.0.1.0/24");
    return NetworkAttachment.newBuilder().setNetwork(network).addAddresses(address + "/24").build();
  }

  private void register() {
    open().start();
    loop.passMillis(500);
    SessionMessage.Builder message = SessionMessage.newBuilder();
    message.getNodeBuilder().setId("n1").addAttachments(back("10.0.1.2"));
    message.addManagersBuilder().getPeerBuilder().setNodeId("m1").setAddr("192.168.0.9:2377");
    manager.send(message.build());
    loop.passMillis(10);
  }

  private static Task task() {
    Task.Builder task =
        Task.newBuilder()
            .setId("t1")
            .setDesiredState(TaskState.RUNNING)
            .addNetworks(back("10.0.1.5"));
    task.getSpecBuilder().getRestartBuilder().setCondition(RestartCondition.NONE);
    return task.build();
  }

  private TaskState state() {
    return manager.reports("t1").getLast().getState();
  }

  private List<NodeCondition> conditionsAfter(String problem, int seconds) {
    fakeDataPlane.problem = problem;
    loop.passMillis(seconds * 1000L);
    return NodeCondition.of(manager.registrations.getLast().getDescription().getEngine());
  }

  @Test
  void persistentNetworkFailureIsInNodeDescriptionUntilRecovery() {
    register();
    var failed = List.of(new NodeCondition(NodeCondition.Kind.NETWORK_FAILED, "VNI exists"));
    assertEquals(List.of(), conditionsAfter("device busy", 25));
    assertEquals(List.of(), conditionsAfter("", 20));
    assertEquals(failed, conditionsAfter("VNI exists", 45));
    assertEquals(failed, conditionsAfter("another error", 45));
    assertEquals(List.of(), conditionsAfter("", 25));
  }

  private EngineDescription descriptionAfterAvailability(String reason) {
    fakeDataPlane.unavailable = reason;
    fakeDataPlane.availabilityChanged.run();
    loop.passMillis(500);
    return manager.registrations.getLast().getDescription().getEngine();
  }

  @Test
  void unavailableDataPlaneIsReportedImmediatelyAndWithdrawsTheOverlayPlugin() {
    register();

    EngineDescription failed = descriptionAfterAvailability("no nft");
    assertEquals(
        List.of(new NodeCondition(NodeCondition.Kind.NETWORK_FAILED, "no nft")),
        NodeCondition.of(failed));
    assertFalse(failed.getPluginsList().contains(plugin("overlay")));

    EngineDescription recovered = descriptionAfterAvailability("");
    assertEquals(List.of(), NodeCondition.of(recovered));
    assertTrue(recovered.getPluginsList().contains(plugin("overlay")));
  }

  @Test
  void taskThatWaitsForAnUnavailableDataPlaneIsRejected() {
    register();
    manager.assign(task());
    loop.passMillis(500);
    assertEquals(TaskState.PREPARING, state());

    var _ = descriptionAfterAvailability("no nft");
    loop.passMillis(5_000);

    assertEquals(TaskState.REJECTED, state());
    assertEquals(
        "overlay networking is not working on this node: no nft",
        manager.reports("t1").getLast().getErr());
  }

  @Test
  void workerAdvertisesOverlayPluginAndGossipsWithManagers() {
    register();
    assertEquals(2, manager.registrations.size());
    assertTrue(
        manager
            .registrations
            .getLast()
            .getDescription()
            .getEngine()
            .getPluginsList()
            .contains(plugin("overlay")));
    assertEquals(List.of("192.168.0.9"), fakeGossip.partners.getLast());
  }

  @Test
  void taskWaitsForFirstGossipAndOverlayEndpointsFollowLaterGossip() {
    register();
    manager.assign(task());
    loop.passMillis(500);
    assertEquals(TaskState.PREPARING, state());

    fakeGossip.say("10.0.1.3", "10.0.1.7");
    loop.passMillis(500);
    assertEquals(TaskState.RUNNING, state());
    assertEquals(List.of("10.0.1.3", "10.0.1.5", "10.0.1.7"), fakeDataPlane.addresses());

    manager.refusing = true;
    manager.reset();
    fakeGossip.say("10.0.1.3");
    loop.passMillis(500);
    assertEquals(
        List.of("10.0.1.3", "10.0.1.5"), fakeDataPlane.addresses(), "without a manager, too");

    engine.exit("t1", 0);
    loop.passMillis(500);
    assertEquals(List.of("10.0.1.3"), fakeDataPlane.addresses());
  }

  @Test
  void taskStartsAfterTimeoutIfNoGossipArrives() {
    register();
    manager.assign(task());
    loop.passMillis(3000);
    assertEquals(TaskState.RUNNING, state());
  }

  @Test
  void restartedWorkerKeepsRemoteEndpointsUntilGossipArrives() {
    register();
    fakeGossip.say("10.0.1.3");
    loop.passMillis(10);
    register();
    assertEquals(List.of("10.0.1.3"), fakeDataPlane.addresses());
    fakeGossip.say("10.0.1.4");
    loop.passMillis(10);
    assertEquals(List.of("10.0.1.4"), fakeDataPlane.addresses());
  }

  @Test
  void workerWithGossipDisabledConfiguresNoNetworks() {
    fakeGossip.deaf = true;
    register();
    assertTrue(fakeDataPlane.wanted().networks().isEmpty());
  }

  @Test
  void taskOnEncryptedNetworkIsRejectedWithoutKernelSupport() {
    register();
    Task.Builder secret = task().toBuilder();
    Network.Builder network = secret.getNetworksBuilder(0).getNetworkBuilder();
    network.getSpecBuilder().getAnnotationsBuilder().setName("vault");
    network.getSpecBuilder().getDriverConfigBuilder().putOptions("encrypted", "");
    manager.assign(secret.build());
    loop.passMillis(500);
    assertEquals(TaskState.REJECTED, state());
    String why = manager.reports("t1").getLast().getErr();
    assertTrue(why.contains("network vault is encrypted"), why);
    assertTrue(why.contains("the kernel has no ESP"), why);
    assertFalse(engine.boxes.containsKey("t1"));
  }

  @Test
  void taskOnEncryptedNetworkStartsOnlyAfterEncryptionIsSetUp() {
    fakeDataPlane.encryptionUnsupported = "";
    register();
    assertTrue(
        manager
            .registrations
            .getLast()
            .getDescription()
            .getEngine()
            .getPluginsList()
            .contains(plugin("swarm-ipsec")));
    fakeGossip.say();
    Task.Builder secret = task().toBuilder();
    Network.Builder network = secret.getNetworksBuilder(0).getNetworkBuilder();
    network.getSpecBuilder().getDriverConfigBuilder().putOptions("encrypted", "");
    manager.assign(secret.build());
    loop.passMillis(5000);
    assertEquals(TaskState.PREPARING, state(), "the node's copy of the network is not encrypted");

    SessionMessage.Builder message = SessionMessage.newBuilder();
    message
        .getNodeBuilder()
        .setId("n1")
        .addAttachments(back("10.0.1.2").toBuilder().setNetwork(network));
    manager.send(message.build());
    loop.passMillis(5000);
    assertEquals(TaskState.RUNNING, state());
  }
}
