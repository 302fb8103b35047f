package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsKernel;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SharedFixture;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
import dev.swarm.core.network.view.Tombstones;
import dev.swarm.core.network.view.UnreachableNodes.Target;
import dev.swarm.core.store.Table;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.worker.network.PathProbe;
import dev.swarm.worker.network.TcpPathProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests existing TCP and UDP flows while backends are added and removed, on real kernel networking
 * without an engine. Node alpha runs a client container and the task "local"; node beta runs the
 * task "remote".
 */
@NeedsKernel
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@FullSuiteOnly
final class BackendChangeKernelIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final List<String> NETWORKS = List.of("ingressnet001", "backnetwork01");
  private static final ServiceId WEB = new ServiceId("web");
  private static final String VIP = "10.20.1.100";
  private static final Ipv4 CLIENT = Ipv4.of("10.20.1.9");
  private static final int PUBLISHED = 8080;
  private static final NodeId ALPHA = new NodeId("alpha000001");
  private static final NodeId BETA = new NodeId("beta000001");
  private static final Task LOCAL = new Task("local", ALPHA, 5);
  private static final Task REMOTE = new Task("remote", BETA, 6);
  private static final List<String> IN_CLIENT = List.of("nsenter", "--net=/run/netns/client", "--");

  /** Sends datagrams from one socket, and prints "sent" for each and the answers. */
  private static final String SENDER =
      """
      exec 3<>/dev/udp/$0/$1 2>/dev/null
      while :; do echo x >&3; echo sent; timeout 0.1 head -n 1 <&3; sleep 0.02; done
      """;

  /** Connects, and sends the word N when the file with suffix N appears. Prints the answers. */
  private static final String CONNECTION =
      """
      exec 3<>/dev/tcp/$0/$1 && read -r line <&3 && echo "$line"
      for word in partition replaced; do
        until [ -e "$2.$word" ]; do sleep 0.1; done
        echo $word >&3 && echo sent && LC_ALL=C head -n 1 <&3
      done
      """;

  /** Both tasks have the same slot, so one replaces the other. */
  private record Task(String name, NodeId node, int host) {
    Ipv4 address(int network) {
      return Ipv4.of("10.20." + network + "." + host);
    }
  }

  @RegisterExtension
  final SharedFixture fixture = new SharedFixture("connections-kernel", this::startHosts);

  private final List<Process> clients = new ArrayList<>();
  private Tombstones tombstones = new Tombstones(NetworkView.EMPTY);
  private OverlayNode alpha;
  private OverlayNode beta;
  private Host outside;
  private long index;

  @SharedFixture.Initializer
  private void startHosts(TestEnvironment testEnvironment) throws IOException {
    alpha = new OverlayNode(testEnvironment.host("alpha"), ALPHA);
    fixture.onClose(alpha::close);
    beta = new OverlayNode(testEnvironment.host("beta"), BETA);
    fixture.onClose(beta::close);
    outside = testEnvironment.host("outside");
    alpha.expect(NETWORKS.get(1), CLIENT, "client");
    for (int network = 0; network < 2; network++) {
      alpha.expect(NETWORKS.get(network), LOCAL.address(network), LOCAL.name() + network);
      beta.expect(NETWORKS.get(network), REMOTE.address(network), REMOTE.name() + network);
    }
    applyOnBoth(view(true, LOCAL, REMOTE));
    alpha.plug("client", "client", CLIENT, "eth0", 24);
    Concurrently.run(() -> start(alpha, LOCAL), () -> start(beta, REMOTE));
  }

  private static void start(OverlayNode node, Task task) {
    for (int network = 0; network < 2; network++) {
      node.plug(task.name(), task.name() + network, task.address(network), "eth" + network, 24);
    }
    String gateway = ownAddress(node.id(), 0).toString();
    node.inContainer(task.name(), "ip", "route", "add", "default", "via", gateway).ok();
    node.serve(task.name());
  }

  @AfterEach
  void stopClientsAndHeal() {
    for (Process client : clients) {
      client.descendants().forEach(ProcessHandle::destroyForcibly);
      client.destroyForcibly();
    }
    clients.clear();
    tombstones = new Tombstones(NetworkView.EMPTY);
    beta.host().heal();
    // An ARP request that the partition left unanswered would delay the next test's first packets.
    alpha.host().run("ip", "neighbour", "flush", "dev", "eth0").ok();
  }

  private static Ipv4 ownAddress(NodeId node, int network) {
    return Ipv4.of("10.20." + network + (node.equals(ALPHA) ? ".201" : ".202"));
  }

  private NetworkView view(boolean published, Task... tasks) {
    TreeMap<String, NetworkState> networks = new TreeMap<>();
    List<PublishedPort> ports =
        List.of(
            new PublishedPort(Transport.TCP, PUBLISHED, OverlayNode.PORT),
            new PublishedPort(Transport.UDP, PUBLISHED, OverlayNode.PORT));
    networks.put(
        NETWORKS.get(0),
        network(
            0,
            new NetworkService(WEB, "web", Optional.empty(), published ? ports : List.of()),
            tasks));
    networks.put(
        NETWORKS.get(1),
        network(1, new NetworkService(WEB, "web", Optional.of(Ipv4.of(VIP)), List.of()), tasks));
    return tombstones.addTo(new NetworkView(++index, networks));
  }

  private NetworkState network(int number, NetworkService service, Task... tasks) {
    Table.Builder<NodeId, NetworkNode> nodes = Table.<NodeId, NetworkNode>empty().edit();
    for (OverlayNode node : List.of(alpha, beta)) {
      nodes.put(
          node.id(),
          new NetworkNode(
              node.id(),
              Ipv4.of(node.host().address()),
              Optional.of(ownAddress(node.id(), number))));
    }
    Table.Builder<TaskId, NetworkEndpoint> endpoints =
        Table.<TaskId, NetworkEndpoint>empty().edit();
    for (Task task : tasks) {
      TaskId id = new TaskId(task.name());
      List<String> names = List.of("web.1." + task.name());
      endpoints.put(
          id,
          new NetworkEndpoint(
              id, task.address(number), task.node(), WEB, names, List.of(), false, true));
    }
    if (number == 1) {
      TaskId id = new TaskId("client");
      endpoints.put(
          id,
          new NetworkEndpoint(
              id, CLIENT, ALPHA, ServiceId.NONE, List.of(), List.of(), false, true));
    }
    Table.Builder<ServiceId, NetworkService> services =
        Table.<ServiceId, NetworkService>empty().edit();
    services.put(WEB, service);
    String id = NETWORKS.get(number);
    List<Ipv4Prefix> subnets = List.of(Ipv4Prefix.of("10.20." + number + ".0/24"));
    NetworkShape shape =
        new NetworkShape(id, id, subnets, 5000 + number, OptionalInt.empty(), number == 0, false);
    return new NetworkState(shape, endpoints.build(), services.build(), nodes.build());
  }

  private void applyOnBoth(NetworkView view) {
    Concurrently.forEach(List.of(alpha, beta), node -> node.apply(view));
  }

  private Path client(
      String name, Host host, List<String> prefix, String script, String address, int port) {
    Path log = host.log(name);
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of("bash", "-c", script, address, Integer.toString(port), log.toString()));
    clients.add(host.start(command, Map.of(), log));
    return log;
  }

  private static long count(Path log, String text) throws IOException {
    return Files.readString(log).lines().filter(line -> line.contains(text)).count();
  }

  private static void awaitMore(List<Path> logs, String text, int more) throws IOException {
    List<Long> before = new ArrayList<>();
    for (Path log : logs) {
      before.add(count(log, text));
    }
    for (int i = 0; i < logs.size(); i++) {
      await(List.of(logs.get(i)), text, before.get(i) + more);
    }
  }

  private static void await(List<Path> logs, String text, long lines) {
    logs.forEach(log ->
        Poller.await(log.getFileName() + " has " + text, LIMIT, () -> count(log, text) >= lines));
  }

  private static void send(List<Path> logs, String word) throws IOException {
    for (Path log : logs) {
      Files.writeString(Path.of(log + "." + word), "");
    }
  }

  @Test
  void aUdpSenderResumesWhenTheServiceHasABackendAgain() throws IOException {
    applyOnBoth(view(false));
    List<Path> senders =
        List.of(
            client("udp-vip", alpha.host(), IN_CLIENT, SENDER, VIP, OverlayNode.PORT),
            client("udp-published", outside, List.of(), SENDER, alpha.host().address(), PUBLISHED));
    awaitMore(senders, "sent", 3);
    applyOnBoth(view(true, LOCAL));
    awaitMore(senders, "local ", 1);

    applyOnBoth(view(true));
    awaitMore(senders, "sent", 5);
    applyOnBoth(view(true, REMOTE));

    awaitMore(senders, "remote ", 1);
  }

  @Test
  void connectionsSurviveAPartitionAndAreResetOnceTheTaskIsReplaced() throws IOException {
    applyOnBoth(view(true, REMOTE));
    String direct = REMOTE.address(1).toString();
    List<Path> connections =
        List.of(
            client("tcp-vip", alpha.host(), IN_CLIENT, CONNECTION, VIP, OverlayNode.PORT),
            client("tcp-direct", alpha.host(), IN_CLIENT, CONNECTION, direct, OverlayNode.PORT),
            client(
                "tcp-published",
                outside,
                List.of(),
                CONNECTION,
                alpha.host().address(),
                PUBLISHED));
    await(connections, "remote ", 1);

    beta.host().partition();
    alpha.apply(view(true));
    send(connections, "partition");
    await(connections, "sent", 1);
    beta.host().heal();
    alpha.apply(view(true, REMOTE));
    await(connections, "partition", 1);

    beta.host().partition();
    alpha.apply(view(true));
    alpha.apply(view(true, LOCAL));
    alpha.inContainer("client", "ip", "neighbour", "flush", "all").ok();
    send(connections, "replaced");
    await(connections, "Connection reset by peer", 1);
  }

  @Test
  void aProbeIsAnsweredByTheKernelOfAReachableNodeOnly() throws Exception {
    applyOnBoth(view(true, LOCAL, REMOTE));
    try (ThreadEventLoop loop = new ThreadEventLoop("probe", Throwable::printStackTrace)) {
      PathProbe probe =
          new TcpPathProbe(loop, id -> alpha.host().file("/run/netns/" + alpha.namespaceOf(id)));
      Target overIngress = new Target(BETA, NETWORKS.get(0), List.of(ownAddress(BETA, 0)));
      Target overBack = new Target(BETA, NETWORKS.get(1), List.of(ownAddress(BETA, 1)));
      Target toTask = new Target(BETA, NETWORKS.get(1), List.of(REMOTE.address(1)));
      for (Target target : List.of(overIngress, overBack, toTask)) {
        Poller.await(target + " answers", LIMIT, () -> unanswered(probe, target).isEmpty());
      }

      beta.host().partition();

      assertEquals(Set.of(BETA), unanswered(probe, overIngress));
      assertEquals(Set.of(BETA), unanswered(probe, overBack));
    }
  }

  private static Set<NodeId> unanswered(PathProbe probe, Target target) throws Exception {
    return probe
        .unanswered(List.of(target))
        .toCompletableFuture()
        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }
}
