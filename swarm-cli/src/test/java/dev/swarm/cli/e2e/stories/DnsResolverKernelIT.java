package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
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
import dev.swarm.core.store.Table;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.worker.network.dns.Resolver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the DNS resolver on real kernel networking, with queries from container namespaces. One
 * container is on two networks, one of them internal; the others are on one network each.
 */
@NeedsKernel
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@FullSuiteOnly
final class DnsResolverKernelIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String BACK = "backnetwork01";
  private static final String QUIET = "quietnetwork1";
  private static final NodeId ALPHA = new NodeId("alpha000001");
  private static final ServiceId WEB = new ServiceId("web");
  private static final ServiceId STORE = new ServiceId("store");
  private static final String OWN = "10.30.1.200";
  private static final int CROWD = 80;

  @RegisterExtension
  final SharedFixture fixture = new SharedFixture("names-kernel", this::startContainers);

  private ExecutorService workers;
  private ThreadEventLoop loop;
  private OverlayNode node;
  private Resolver resolver;
  private NetworkView view;

  @SharedFixture.Initializer
  private void startContainers(TestEnvironment testEnvironment) throws IOException {
    workers = Executors.newVirtualThreadPerTaskExecutor();
    fixture.onClose(workers::close);
    loop = new ThreadEventLoop("names", fault -> testEnvironment.journal().step("fault: " + fault));
    fixture.onClose(loop::close);
    node = new OverlayNode(testEnvironment.host("alpha"), ALPHA);
    fixture.onClose(node::close);
    node.expect(BACK, Ipv4.of("10.30.1.5"), "oneb");
    node.expect(QUIET, Ipv4.of("10.30.2.5"), "oneq");
    node.expect(BACK, Ipv4.of("10.30.1.6"), "twob");
    node.expect(QUIET, Ipv4.of("10.30.2.7"), "threeq");
    SortedMap<String, NetworkState> networks = new TreeMap<>();
    networks.put(BACK, back());
    networks.put(QUIET, quiet());
    view = new NetworkView(1, networks);
    node.apply(view);
    node.plug("one", "oneb", Ipv4.of("10.30.1.5"), "eth0", 24);
    node.plug("one", "oneq", Ipv4.of("10.30.2.5"), "eth1", 24);
    node.plug("two", "twob", Ipv4.of("10.30.1.6"), "eth0", 24);
    node.plug("three", "threeq", Ipv4.of("10.30.2.7"), "eth0", 24);
    resolver = resolver();
    fixture.onClose(() -> resolver.close());
    resolver.update(view, node.facts());
    awaitListeners();
  }

  private void awaitListeners() {
    Concurrently.forEach(
        List.of(OWN, "10.30.2.200"),
        server ->
            Poller.await(
                server + " answers",
                LIMIT,
                () -> ask("one", server, "udp", 1_000, "A web").equals("NOERROR 10.30.1.100")));
  }

  private Resolver resolver() {
    return new Resolver(
        loop,
        workers,
        node.host().file("/run/netns"),
        Path.of("/dev/null"),
        (_, _) -> List.of(new InetSocketAddress("10.30.1.6", 5353)),
        new SecureRandom());
  }

  private static NetworkState back() {
    Table.Builder<TaskId, NetworkEndpoint> endpoints =
        Table.<TaskId, NetworkEndpoint>empty().edit();
    put(endpoints, endpoint("one", "10.30.1.5", WEB, List.of("www")));
    put(endpoints, endpoint("two", "10.30.1.6", WEB, List.of("www")));
    for (int i = 0; i < CROWD; i++) {
      put(endpoints, endpoint("store" + i, "10.30.1." + (10 + i), STORE, List.of()));
    }
    return network(1, BACK, endpoints.build(), false, Optional.of(Ipv4.of("10.30.1.100")));
  }

  private static NetworkState quiet() {
    Table.Builder<TaskId, NetworkEndpoint> endpoints =
        Table.<TaskId, NetworkEndpoint>empty().edit();
    put(endpoints, endpoint("one", "10.30.2.5", WEB, List.of()));
    // As a service's only task, "one" would resolve the service's name to its own address.
    put(endpoints, endpoint("four", "10.30.2.8", WEB, List.of()));
    put(endpoints, endpoint("three", "10.30.2.7", ServiceId.NONE, List.of()));
    return network(2, QUIET, endpoints.build(), true, Optional.empty());
  }

  private static void put(Table.Builder<TaskId, NetworkEndpoint> into, NetworkEndpoint endpoint) {
    into.put(endpoint.task(), endpoint);
  }

  private static NetworkEndpoint endpoint(
      String task, String address, ServiceId service, List<String> aliases) {
    return new NetworkEndpoint(
        new TaskId(task),
        Ipv4.of(address),
        ALPHA,
        service,
        List.of(task),
        aliases,
        /* draining= */ false,
        /* healthy= */ true);
  }

  private static NetworkState network(
      int number,
      String id,
      Table<TaskId, NetworkEndpoint> endpoints,
      boolean internal,
      Optional<Ipv4> virtualIp) {
    NetworkShape shape =
        new NetworkShape(
            id,
            id.substring(0, id.indexOf("network")),
            List.of(Ipv4Prefix.of("10.30." + number + ".0/24")),
            5100 + number,
            OptionalInt.empty(),
            /* ingress= */ false,
            internal);
    Table.Builder<NodeId, NetworkNode> nodes = Table.<NodeId, NetworkNode>empty().edit();
    Optional<Ipv4> own = Optional.of(Ipv4.of("10.30." + number + ".200"));
    nodes.put(ALPHA, new NetworkNode(ALPHA, Ipv4.of("10.89.0.1"), own));
    Table.Builder<ServiceId, NetworkService> services =
        Table.<ServiceId, NetworkService>empty().edit();
    services.put(WEB, new NetworkService(WEB, "web", virtualIp, List.of()));
    if (!internal) {
      services.put(STORE, new NetworkService(STORE, "store", Optional.empty(), List.of()));
    }
    return new NetworkState(shape, endpoints, services.build(), nodes.build());
  }

  /** Sends DNS queries, each written as "TYPE name", and returns one line per query. */
  private String ask(String container, String... questions) {
    return ask(container, OWN, "udp", 10_000, questions);
  }

  private String ask(
      String container, String server, String transport, int millis, String... questions) {
    List<String> words = new ArrayList<>(DnsLookupProgram.program());
    words.addAll(List.of(server, "53", transport, Integer.toString(millis)));
    for (String question : questions) {
      words.addAll(List.of(question.split(" ", -1)));
    }
    return node.inContainer(container, words.toArray(String[]::new)).ok().strip();
  }

  @Test
  void serviceAndContainerNamesResolveViaUdpAndTcp() {
    String answers =
        """
        NOERROR 10.30.1.100
        NOERROR 10.30.1.100
        NOERROR 10.30.1.5 10.30.1.6
        NOERROR 10.30.1.6
        NOERROR 10.30.2.7
        NOERROR
        NOERROR two.back.
        NOERROR
        SERVFAIL
        SERVFAIL\
        """;
    String[] questions = {
      "A WEB",
      "A www.back",
      "A tasks.web",
      "A two",
      "A three",
      "AAAA web",
      "PTR 6.1.30.10.in-addr.arpa",
      "MX web",
      // These are forwarded, and the upstream server is down.
      "TXT web",
      "PTR 9.1.30.10.in-addr.arpa"
    };

    assertEquals(answers, ask("one", questions));
    assertEquals(answers, ask("one", OWN, "tcp", 10_000, questions));
    assertEquals(answers, ask("one", "10.30.2.200", "udp", 10_000, questions));
  }

  @Test
  void containerResolvesNamesOnlyOnItsNetworks() {
    assertEquals(
        "NOERROR 10.30.2.7\nNOERROR 10.30.2.5 10.30.2.8\nSERVFAIL\nSERVFAIL",
        ask("three", "10.30.2.200", "udp", 10_000, "A three", "A web", "A two", "A example.org"));
  }

  @Test
  void oversizedDnsAnswerIsTruncatedOverUdpAndCompleteOverTcp() {
    String whole = ask("one", OWN, "tcp", 10_000, "A store");
    String part = ask("one", "A store");

    assertEquals(CROWD + 1, whole.split(" ", -1).length);
    assertEquals(74, part.replace("truncated ", "").split(" ", -1).length - 1, part);
  }

  @Test
  void tcpLookupSucceedsAfterResolverRestart() throws Exception {
    resolver.close();
    Poller.await(
        "nobody answers", LIMIT, () -> ask("one", OWN, "udp", 200, "A web").equals("no answer"));
    Path log = node.host().log("waiting");
    List<String> words = new ArrayList<>(List.of("nsenter", "--net=/run/netns/one", "--"));
    words.addAll(DnsLookupProgram.program());
    words.addAll(List.of(OWN, "53", "tcp", "10000", "A", "web"));
    Process waiting = node.host().start(words, Map.of(), log);

    resolver = resolver();
    resolver.update(view, node.facts());

    assertEquals(0, waiting.waitFor());
    assertTrue(Files.readString(log).strip().endsWith("NOERROR 10.30.1.100"));
    awaitListeners();
  }

  @Test
  void dnsWorksAgainAfterNetworkIsRecreated() {
    node.host().run("ip", "netns", "delete", node.namespaceOf(QUIET)).ok();
    node.audit();
    Poller.await("it is there again", LIMIT, () -> node.kernelMatches(view));
    // The resolver's sockets keep the old namespace and its veth pairs alive until it closes them.
    Poller.await(
        "the old interfaces are gone",
        LIMIT,
        () ->
            !node.inContainer("one", "ip", "link").ok().contains("eth1")
                && !node.inContainer("three", "ip", "link").ok().contains("eth0"));
    node.plug("one", "oneq", Ipv4.of("10.30.2.5"), "eth1", 24);
    node.plug("three", "threeq", Ipv4.of("10.30.2.7"), "eth0", 24);

    Poller.await(
        "names are answered",
        LIMIT,
        () -> ask("three", "10.30.2.200", "udp", 300, "A three").equals("NOERROR 10.30.2.7"));
  }

  @Test
  void thousandsOfConsecutiveLookupsAreAllAnswered() {
    assertEquals("NOERROR 10.30.1.100", ask("one", "repeat A web"));
  }
}
