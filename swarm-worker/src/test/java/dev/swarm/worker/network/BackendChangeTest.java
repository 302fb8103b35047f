package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.kernel.Batches;
import dev.swarm.core.network.kernel.DesiredKernel;
import dev.swarm.core.network.kernel.GoneBackends;
import dev.swarm.core.network.kernel.KernelCommand;
import dev.swarm.core.network.kernel.KernelDifference;
import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.core.network.kernel.KernelState;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.kernel.UntranslatedFlows;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.store.Table;
import dev.swarm.host.NodeThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes a load balancer in a real network namespace, between a client's and the tasks'. */
@EnabledForJreRange(min = JRE.JAVA_25)
@Tag("root")
class BackendChangeTest {
  private static final ServiceId WEB = new ServiceId("web");
  private static final Ipv4 VIP = Ipv4.of("10.0.255.1");
  private static final int PORT = 40_000;
  private static final int TIMEOUT_MILLIS = 30_000;

  private final NodeFacts facts =
      new NodeFacts(
          new NodeId(UUID.randomUUID().toString()),
          Ipv4.of("192.0.2.1"),
          4789,
          1500,
          Set.of(),
          new TreeMap<>());
  private final String name = facts.namespaceOf("net");

  /** Every process needs the executor for its pipes. */
  private final AtomicBoolean startedProcess = new AtomicBoolean();

  private final KernelPrograms programs =
      new KernelPrograms(
          List.of(),
          work -> {
            startedProcess.set(true);
            NodeThreads.start(work);
          });
  private final KernelWriter writer = new KernelWriter(programs, Duration.ofMinutes(1));
  private NetworkView view = NetworkView.EMPTY;
  private boolean ingress;

  @BeforeEach
  void createNamespaces() throws IOException {
    assumeTrue(
        shell("nft --version; conntrack --version; ip netns add NS").succeeded(),
        "needs root, iproute2, nftables and conntrack");
    inside(
        """
        sysctl net.ipv4.ip_forward=1
        ip link add vxlan0 type bridge
        connect() {
          ip link add $1 up type veth peer name eth0 netns $2; ip address add $3/16 dev $1
          ip -n $2 link set eth0 up; ip -n $2 address add $4/16 dev eth0
          ip -n $2 route add default via $3
        }
        ip netns add client-NS; connect up0 client-NS 10.1.0.2 10.1.0.1
        ip netns add tasks-NS; connect br0 tasks-NS 10.0.0.2 10.0.0.5
        for host in 6 7; do ip -n tasks-NS address add 10.0.0.$host/16 dev eth0; done
        """);
  }

  @AfterEach
  void deleteNamespaces() throws IOException {
    shell("for name in client-NS tasks-NS NS; do ip netns delete $name || true; done");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void backendsChangeWithoutAProcessAndConnectionsSurvive(boolean mesh) throws IOException {
    ingress = mesh;
    create(List.of(task(5)));
    try (ServerSocket server =
            NamespaceSockets.in(
                Path.of("/run/netns", "tasks-" + name), () -> new ServerSocket(PORT));
        Socket client = connect();
        Socket accepted = server.accept()) {
      server.setSoTimeout(TIMEOUT_MILLIS);
      accepted.setSoTimeout(TIMEOUT_MILLIS);

      changeWithoutProcess(task(5), task(6), task(7));
      Map<String, Integer> shares = shares(server, 900);
      assertEquals(Set.of("10.0.0.5", "10.0.0.6", "10.0.0.7"), shares.keySet());
      // Seven standard deviations.
      shares.values().forEach(share -> assertTrue(Math.abs(share - 300) < 100, shares::toString));

      changeWithoutProcess(task(6), task(7).tombstone());
      assertEquals(Map.of("10.0.0.6", 30), shares(server, 30));

      changeWithoutProcess();
      client.getOutputStream().write(42);
      assertEquals(42, accepted.getInputStream().read());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rulesEqualThoseOfNftAndDriftIsRepaired(boolean mesh) throws IOException {
    ingress = mesh;
    create(List.of(task(5), task(6), task(7)));
    String ofNft = inside("nft --stateless list ruleset");

    changeWithoutProcess(task(8), task(5).tombstone());
    changeWithoutProcess(task(5), task(6), task(7));
    assertEquals(ofNft, inside("nft --stateless list ruleset"));
    assertEquals(List.of(), repairs());

    inside("nft insert rule swarm " + (mesh ? "tcp_8080" : "service_web") + " drop");
    writer.apply(Batches.of(repairs()));
    assertEquals(ofNft, inside("nft --stateless list ruleset"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void rejectedBatchChangesNothingAndNftExplainsIt(int position) throws IOException {
    create(List.of(task(5), task(6)));
    List<KernelCommand> commands =
        new ArrayList<>(
            List.of(new KernelCommand.FlushChain(name, KernelNames.TABLE, "service_web")));
    commands.add(
        position, new KernelCommand.DeleteElement(name, KernelNames.TABLE, "ended", "10.0.0.9"));

    KernelException failure =
        assertThrows(KernelException.class, () -> writer.apply(Batches.of(commands)));

    assertTrue(failure.toString().contains("nft in " + name), failure::toString);
    assertEquals(List.of(), repairs());
  }

  @Test
  void onlyAVeryLargeChangeNeedsNft() throws IOException {
    create(tasks(1999));
    assertFalse(change(tasks(2000)));
    assertTrue(inside("nft list chain swarm service_web").contains("1999 : 10.0.7.212"));
    assertTrue(change(tasks(2500)));
    assertEquals(List.of(), repairs());
  }

  @Test
  void onlyStaleFlowsAreDeleted() throws IOException {
    ingress = true;
    create(List.of(task(5), task(6), task(7)));
    inside(
        """
        flow() { mark=$1; shift; conntrack -I -t 600 -m $mark "$@" --sport $((n+=1)) --dport 80; }
        vip="-s 10.1.0.1 -d 10.0.255.1 --dst-nat"
        for more_than_a_datagram in $(seq 60); do flow 1 -p udp $vip 10.0.0.5; done
        flow 1 -p udp $vip 10.0.0.5 --orig-zone 3
        flow 1 -p udp $vip 10.0.0.5 --zone 4
        flow 1 -p udp -s 10.1.0.1 -d 169.254.66.2
        flow 1 -p tcp --state SYN_SENT $vip 10.0.0.5
        flow 1 -p tcp --state ESTABLISHED $vip 10.0.0.6
        flow 1 -p tcp --state ESTABLISHED -s 10.0.0.6 -d 10.0.0.7
        flow 2 -p tcp --state ESTABLISHED $vip 10.0.0.5
        flow 2 -p tcp --state TIME_WAIT $vip 10.0.0.6
        flow 2 -p udp $vip 10.0.0.7
        flow 2 -p udp -s 10.1.0.1 -d 10.0.0.5
        """);

    changeWithoutProcess(task(6).tombstone(), task(7));

    assertEquals("", inside("conntrack -L -m 1"));
    assertEquals(4, inside("conntrack -L -m 2").lines().count());
  }

  private void create(List<NetworkEndpoint> tasks) throws IOException {
    view = viewOf(tasks);
    writer.apply(Batches.of(rulesAfter(new KernelState(new TreeMap<>()))));
  }

  private List<KernelCommand> repairs() throws IOException {
    return rulesAfter(new KernelReader(programs).read(facts.namespacePrefix()));
  }

  /** Leaves out the devices and the host's rules, so that the host stays unchanged. */
  private List<KernelCommand> rulesAfter(KernelState actual) {
    return KernelDifference.between(actual, new DesiredKernel().of(view, facts)).stream()
        .filter(command -> command instanceof KernelCommand.Nft && command.namespace().equals(name))
        .toList();
  }

  private void changeWithoutProcess(NetworkEndpoint... tasks) throws IOException {
    assertFalse(change(List.of(tasks)), "a process was started");
  }

  /** Returns whether the change started a process. */
  private boolean change(List<NetworkEndpoint> tasks) throws IOException {
    NetworkView next = viewOf(tasks);
    DesiredKernel desired = new DesiredKernel();
    List<KernelCommand> commands =
        new ArrayList<>(KernelDifference.between(desired.of(view, facts), desired.of(next, facts)));
    commands.addAll(GoneBackends.between(view, next, facts));
    commands.addAll(UntranslatedFlows.after(commands, next, facts));
    commands.forEach(command -> assertEquals(name, command.namespace()));
    view = next;
    startedProcess.set(false);
    writer.apply(Batches.of(commands));
    return startedProcess.get();
  }

  private Map<String, Integer> shares(ServerSocket server, int connections) throws IOException {
    Map<String, Integer> shares = new TreeMap<>();
    for (int i = 0; i < connections; i++) {
      connect().close();
      try (Socket accepted = server.accept()) {
        shares.merge(accepted.getLocalAddress().getHostAddress(), 1, Integer::sum);
      }
    }
    return shares;
  }

  private Socket connect() throws IOException {
    Socket socket =
        NamespaceSockets.in(
            Path.of("/run/netns", "client-" + name), () -> SocketChannel.open().socket());
    socket.connect(
        new InetSocketAddress(VIP.toInetAddress(), ingress ? 8080 : PORT), TIMEOUT_MILLIS);
    return socket;
  }

  private List<NetworkEndpoint> tasks(int count) {
    return IntStream.range(5, 5 + count).mapToObj(this::task).toList();
  }

  private NetworkEndpoint task(int host) {
    return new NetworkEndpoint(
        new TaskId("task%04d".formatted(host)),
        new Ipv4(Ipv4.of("10.0.0.0").bits() + host),
        facts.node(),
        WEB,
        List.of(),
        List.of(),
        false,
        true);
  }

  private NetworkView viewOf(List<NetworkEndpoint> tasks) {
    Table.Builder<TaskId, NetworkEndpoint> endpoints =
        Table.<TaskId, NetworkEndpoint>empty().edit();
    tasks.forEach(task -> endpoints.put(task.task(), task));
    List<PublishedPort> ports =
        Stream.of(PublishedPort.Transport.values())
            .map(transport -> new PublishedPort(transport, 8080, PORT))
            .toList();
    Table.Builder<ServiceId, NetworkService> services =
        Table.<ServiceId, NetworkService>empty().edit();
    services.put(WEB, new NetworkService(WEB, "web", Optional.of(VIP), ports));
    Table.Builder<NodeId, NetworkNode> nodes = Table.<NodeId, NetworkNode>empty().edit();
    nodes.put(
        facts.node(),
        new NetworkNode(facts.node(), Ipv4.of("192.0.2.1"), Optional.of(Ipv4.of("10.0.0.2"))));
    NetworkShape shape =
        new NetworkShape(
            "net",
            "net",
            List.of(Ipv4Prefix.of("10.0.0.0/16")),
            4096,
            OptionalInt.empty(),
            ingress,
            false);
    NetworkState state =
        new NetworkState(shape, endpoints.build(), services.build(), nodes.build());
    return new NetworkView(1, new TreeMap<>(Map.of("net", state)));
  }

  private String inside(String script) throws IOException {
    ProcessResult result =
        programs.run(NamespaceCommandBuilder.of(name, "sh", "-ec", script.replace("NS", name)), "");
    assertTrue(result.succeeded(), result::message);
    return result.out();
  }

  private ProcessResult shell(String script) throws IOException {
    return programs.run(List.of("sh", "-ec", script.replace("NS", name)), "");
  }
}
