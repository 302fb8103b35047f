package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.HttpLoadController;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.store.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Benchmarks overlay networking for docs/reference/performance.md. It fails only if something does
 * not work at all. The regular build skips it; run it by name.
 */
@NeedsHosts
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class NetworkBenchmark {
  private static final int REQUESTS = 20_000;
  private static final int MANY = 40;
  private static final long BYTES = 400_000_000;
  private static final Duration PLUGIN_TIMEOUT = Duration.ofSeconds(15);
  private static final List<String> NETWORKS = List.of("lan", "second");
  private static final List<String> BRIDGES = List.of("bridge1", "bridge2");

  private final TestEnvironment testEnvironment = TestEnvironment.open("network-figures");
  private final Host manager = testEnvironment.host("manager0");
  private final Host worker = testEnvironment.host("worker0");
  private final Host newer = testEnvironment.host("worker1");
  private final Host clients = testEnvironment.host("clients");
  private final List<Host> workers =
      List.of(worker, newer, testEnvironment.host("worker2"), testEnvironment.host("worker3"));
  private final List<Host> nodes = Stream.concat(Stream.of(manager), workers.stream()).toList();
  private SwarmDriver swarm = SwarmDriver.of(manager);

  @BeforeAll
  void fiveNodes() {
    worker.engine().of(EngineKind.STOCK);
    swarm = SwarmDriver.init(manager);
    workers.forEach(swarm::join);
    for (String network : NETWORKS) {
      swarm("network", "create", "-d", "overlay", "--attachable", network);
    }
    for (String bridge : BRIDGES) {
      nodes.forEach(node -> node.docker("network", "create", bridge).ok());
    }
    service("shell", "--mode", "global", "--network", "lan", "busybox", "sleep", "100000");
    swarm.awaitReplicas("shell", nodes.size());
  }

  @AfterAll
  void end() {
    testEnvironment.close();
  }

  private String swarm(String... words) {
    return manager.daemon().docker(words).ok();
  }

  private void service(String name, String... words) {
    List<String> create = new ArrayList<>(List.of("service", "create", "-d", "--name", name));
    create.addAll(List.of("--stop-signal", "KILL", "--restart-delay", "0s"));
    create.addAll(List.of(words));
    swarm(create.toArray(String[]::new));
  }

  private static String pid(Host node, String container) {
    return node.docker("inspect", "-f", "{{.State.Pid}}", container).line();
  }

  private static String container(Host node, String service) {
    return node.docker("ps", "-q", "--filter", "name=" + service + ".").line();
  }

  private static String address(Host node, String container) {
    String format = "{{(index .NetworkSettings.Networks \"lan\").IPAddress}}";
    return node.docker("inspect", "-f", format, container).line();
  }

  private String virtualIp(String service) {
    String network = swarm("network", "inspect", "-f", "{{.Id}}", "lan").strip();
    String format = "{{range .Endpoint.VirtualIPs}}{{.NetworkID}} {{.Addr}}\n{{end}}";
    return swarm("service", "inspect", "-f", format, service)
        .lines()
        .filter(line -> line.startsWith(network))
        .map(line -> line.replaceFirst(".* (.*)/.*", "$1"))
        .findFirst()
        .orElseThrow();
  }

  private Process startIn(Host node, String container, List<String> command, String log) {
    List<String> words =
        new ArrayList<>(List.of("nsenter", "-t", pid(node, container), "--net", "--"));
    words.addAll(command);
    return node.start(words, Map.of(), node.log(log));
  }

  private static void end(Process process) {
    process.children().forEach(ProcessHandle::destroyForcibly);
  }

  private Process serve(Host node, String container, String name) {
    List<String> words = new ArrayList<>(ExternalCommands.java(AddressEchoServer.class));
    words.addAll(List.of(name, "80"));
    Process server = startIn(node, container, words, name);
    Poller.await(name, LIMIT, () -> Files.readString(node.log(name)).contains("ready"));
    return server;
  }

  private static Duration at(List<Duration> times, int percent) {
    List<Duration> sorted = times.stream().sorted().toList();
    return sorted.get(Math.min(sorted.size() - 1, sorted.size() * percent / 100));
  }

  private void figures(String what, List<Duration> times, Duration p50, Duration p99) {
    String of = what + ", of " + times.size() + " ";
    testEnvironment.journal().measurement(of + "the median", at(times, 50), p50);
    testEnvironment.journal().measurement(of + "p99", at(times, 99), p99);
  }

  @Test
  void measuresDnsAndVipPropagationUnderTaskChurn() throws IOException {
    TaskChurnBenchmark.PropagationDelays ours =
        new TaskChurnBenchmark(
                manager, workers, words -> manager.daemon().docker(words.toArray(String[]::new)))
            .run(true);
    Duration soon = Duration.ofMillis(300);
    Duration second = Duration.ofSeconds(1);
    Duration atOnce = Duration.ofMillis(200);
    Duration half = Duration.ofMillis(500);
    figures("a task runs, its name is known on another node", ours.named(), soon, second);
    figures("a task runs, its virtual address leads to it", ours.called(), soon, second);
    figures("a task is killed, its name is told last", ours.stillNamed(), atOnce, half);
    figures("a task is killed, a call fails last", ours.stillCalled(), atOnce, half);
  }

  /** The baseline with Docker Engine only. Skips VIPs, which need IPVS; not every kernel has it. */
  @Test
  void measuresDnsPropagationUnderTaskChurnInDockerSwarm() throws IOException {
    List<Host> dockerEngine =
        Stream.of("stock0", "stock1", "stock2", "stock3", "stock4")
            .map(testEnvironment::host)
            .toList();
    Host first = dockerEngine.getFirst();
    dockerEngine.get(1).engine().of(EngineKind.STOCK);
    dockerEngine.forEach(host -> host.engine().start());
    first.docker("swarm", "init", "--advertise-addr", first.address()).ok();
    String token = first.docker("swarm", "join-token", "-q", "worker").line();
    List<Host> others = dockerEngine.subList(1, dockerEngine.size());
    others.forEach(
        host -> host.docker("swarm", "join", "--token", token, first.address() + ":2377").ok());
    first.docker("network", "create", "-d", "overlay", "--attachable", "lan").ok();
    TaskChurnBenchmark.PropagationDelays theirs =
        new TaskChurnBenchmark(first, others, words -> first.docker(words.toArray(String[]::new)))
            .run(false);
    dockerEngine.forEach(Host::powerOff);

    reference("a task runs, its name is known", theirs.named());
    reference("a killed task's name is told last", theirs.stillNamed());
  }

  private void reference(String what, List<Duration> times) {
    testEnvironment
        .journal()
        .step(
            "stock: %s: median %d ms, p99 %d ms"
                .formatted(what, at(times, 50).toMillis(), at(times, 99).toMillis()));
  }

  @Test
  void measuresFailedRequestsDuringUpdatesAndDrains() throws IOException {
    String server =
        "mkdir /www; hostname >/www/index.html; trap 'exit 0' TERM; httpd -f -p 80 -h /www & wait";
    List<String> create = new ArrayList<>(List.of("service", "create", "-d", "--name", "front"));
    create.addAll(List.of("--replicas", "10", "--network", "lan", "--publish", "7100:80"));
    create.addAll(List.of("--constraint", "node.role==worker", "--update-parallelism", "2"));
    create.addAll(List.of("--update-monitor", "1s", "busybox", "sh", "-c", server));
    swarm(create.toArray(String[]::new));
    swarm.awaitReplicas("front", 10);
    String shell = pid(manager, container(manager, "shell"));
    int served = 0;
    int failed = 0;
    try (HttpLoadController mesh = new HttpLoadController(clients);
        HttpLoadController virtual =
            new HttpLoadController(manager, List.of("nsenter", "-t", shell, "--net", "--"))) {
      mesh.to(nodes.stream().map(node -> node.address() + ":7100").toList());
      virtual.to(List.of(virtualIp("front") + ":80"));
      for (int turn = 0; served < REQUESTS; turn++) {
        String order = turn % 2 == 0 ? "stop-first" : "start-first";
        swarm("service", "update", "-d", "--force", "--update-order", order, "front");
        Poller.await(
            "it is updated",
            LIMIT.multipliedBy(2),
            () ->
                swarm("service", "inspect", "-f", "{{.UpdateStatus.State}}", "front")
                    .strip()
                    .equals("completed"));
        Host rests = workers.get(turn % workers.size());
        swarm.availability(rests, "drain");
        Poller.await("nothing runs there", LIMIT, () -> container(rests, "front").isEmpty());
        swarm.awaitReplicas("front", 10);
        swarm.availability(rests, "active");
        for (HttpLoadController httpLoadController : List.of(mesh, virtual)) {
          HttpLoadController.RequestTotals requestTotals = httpLoadController.tally();
          served += requestTotals.served();
          failed += requestTotals.failed();
        }
      }
    }
    swarm("service", "rm", "front");
    testEnvironment
        .journal()
        .atMost("requests that failed in updates and drains, of " + served, failed, 0);
  }

  @Test
  void measuresThroughputWithAndWithoutFirewallRules() throws IOException {
    Path script = worker.disk().resolve("sink");
    Files.writeString(script, "#!/bin/sh\nhead -c " + BYTES + " >/dev/null; echo done\n");
    script.toFile().setExecutable(true);
    String target = container(worker, "shell");
    List<String> sink = List.of("busybox", "nc", "-ll", "-p", "81", "-e", script.toString());
    Process server = startIn(worker, target, sink, "sink");
    EchoClient from =
        EchoClient.from(manager, Long.parseLong(pid(manager, container(manager, "shell"))));
    String to = address(worker, target);
    // Stop the daemons, which would restore the removed rules.
    List<Host> both = List.of(manager, worker);
    both.forEach(node -> node.daemon().stop());
    both.forEach(node -> rules(node, "save"));
    List<Duration> with = new ArrayList<>();
    List<Duration> without = new ArrayList<>();
    for (int i = 0; i < 11; i++) {
      with.add(time(() -> from.send(to, 81, BYTES)));
      both.forEach(node -> rules(node, "drop"));
      without.add(time(() -> from.send(to, 81, BYTES)));
      both.forEach(node -> rules(node, "load"));
    }
    both.forEach(node -> node.daemon().start());
    end(server);
    swarm.awaitReady(worker);
    testEnvironment
        .journal()
        .atLeast(
            "throughput between tasks on two nodes, %d MB/s, against the same without rules"
                .formatted(BYTES / at(with, 50).toMillis() / 1_000),
            (double) at(without, 50).toNanos() / at(with, 50).toNanos(),
            0.95);
  }

  private static Duration time(Supplier<String> work) {
    long start = System.nanoTime();
    assertTrue(work.get().contains("done"));
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** Saves, drops or reloads the nftables rules and bridge filtering of a node and its overlays. */
  private static void rules(Host node, String what) {
    String script =
        """
        file=$0/rules
        filter=net.bridge.bridge-nf-call-iptables
        for n in $(ls /run/netns); do
          in="nsenter --net=/run/netns/$n"
          case $1 in
            save) $in nft list ruleset >$file.$n; $in sysctl $filter | tr -d ' ' >$file.$n.set ;;
            drop) $in nft flush ruleset; $in sysctl -qw $filter=0 ;;
            load) $in nft -f $file.$n; $in sysctl -qw $(cat $file.$n.set) ;;
          esac || exit 1
        done
        case $1 in
          save) nft list chain ip swarm frames >$file ;;
          drop) nft flush chain ip swarm frames ;;
          load) nft -f $file ;;
        esac
        """;
    node.run("bash", "-c", script, node.disk().toString(), what).ok();
  }

  @Test
  void measuresLatencyAddedByVipAndRoutingMesh() {
    service(
        "echo",
        "--network",
        "lan",
        "--constraint",
        "node.hostname==worker0",
        "--publish",
        "7000:80",
        "busybox",
        "sleep",
        "100000");
    swarm.awaitReplicas("echo", 1);
    worker.docker("run", "-d", "--name", "plain", "-p", "7001:80", "busybox", "sleep", "1000").ok();
    String task = container(worker, "echo");
    List<Process> servers =
        List.of(serve(worker, task, "task"), serve(worker, "plain", "published"));
    List<String> inside = ExternalCommands.java(RoundTripTimer.class);
    EchoClient caller =
        EchoClient.from(manager, Long.parseLong(pid(manager, container(manager, "shell"))));
    List<Long> direct =
        medians(caller, inside, address(worker, task) + ":80", virtualIp("echo") + ":80");
    List<Long> outside =
        medians(
            EchoClient.from(clients),
            inside,
            worker.address() + ":7001",
            worker.address() + ":7000",
            manager.address() + ":7000");
    servers.forEach(NetworkBenchmark::end);
    worker.docker("rm", "-f", "plain").ok();
    swarm("service", "rm", "echo");
    Duration little = Duration.ofNanos(50_000);
    added("a virtual address adds to a round trip of", direct.get(0), direct.get(1), little);
    added("the mesh adds to one to the engine's port of", outside.get(0), outside.get(1), little);
    added("the mesh by way of another node adds to that", outside.get(0), outside.get(2), little);
  }

  private void added(String what, long without, long with, Duration wanted) {
    testEnvironment
        .journal()
        .measurement(
            what + " " + without + " us", Duration.of(with - without, ChronoUnit.MICROS), wanted);
  }

  private static List<Long> medians(EchoClient from, List<String> program, String... servers) {
    List<String> words = new ArrayList<>(program);
    Collections.addAll(words, servers);
    return from.place().apply(words).ok().lines().map(Long::parseLong).toList();
  }

  @Test
  void measuresKernelUpdatesWith1000Services() throws IOException {
    Host host = testEnvironment.host("large");
    try (OverlayNode node = new OverlayNode(host, new NodeId("large000001"))) {
      var members = Table.<NodeId, NetworkNode>empty().edit();
      List.of(
              member(node.id(), host.address(), "10.30.0.1"),
              member(new NodeId("alpha000001"), "10.89.0.201", "10.30.0.2"),
              member(new NodeId("beta000001"), "10.89.0.202", "10.30.0.3"))
          .forEach(member -> members.put(member.id(), member));
      NetworkState large = LargeNetwork.of(members.build());
      NetworkState less = LargeNetwork.withoutOneTask(large);
      node.apply(NetworkView.EMPTY);

      Duration full = timeToApply(node, large);
      List<Duration> removals = new ArrayList<>();
      List<Duration> additions = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        removals.add(timeToApply(node, less));
        additions.add(timeToApply(node, large));
      }

      ScenarioLog log = testEnvironment.journal();
      log.measurement("installing 1,000 services of 10 tasks", full, Duration.ofSeconds(1));
      log.measurement("removing one of their tasks", at(removals, 50), Duration.ofMillis(20));
      log.measurement("adding one of their tasks", at(additions, 50), Duration.ofMillis(20));
    }
    host.powerOff();
  }

  private static NetworkNode member(NodeId id, String address, String onOverlay) {
    return new NetworkNode(id, Ipv4.of(address), Optional.of(Ipv4.of(onOverlay)));
  }

  private static Duration timeToApply(OverlayNode node, NetworkState network) {
    NetworkView view = new NetworkView(1, new TreeMap<>(Map.of(network.shape().id(), network)));
    long start = System.nanoTime();
    node.applyUnchecked(view);
    return Duration.ofNanos(System.nanoTime() - start);
  }

  @Test
  void measuresContainerStartTimeOnOverlayAndBridgeNetworks() {
    List<Duration> ours = new ArrayList<>();
    List<Duration> bridged = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      ours.add(start(NETWORKS));
      bridged.add(start(BRIDGES));
    }
    testEnvironment
        .journal()
        .atMost(
            "start of a container on two overlay networks, %d ms, against two of the engine's own"
                .formatted(at(ours, 50).toMillis()),
            (double) at(ours, 50).toNanos() / at(bridged, 50).toNanos(),
            1.15);
  }

  private Duration start(List<String> networks) {
    manager
        .daemon()
        .docker("create", "--name", "one", "--network", networks.get(0), "busybox", "sleep", "100")
        .ok();
    manager.daemon().docker("network", "connect", networks.get(1), "one").ok();
    long start = System.nanoTime();
    manager.docker("start", "one").ok();
    Duration took = Duration.ofNanos(System.nanoTime() - start);
    manager.daemon().docker("rm", "-f", "one").ok();
    return took;
  }

  @Test
  void measuresEngineStartTimeAfterPowerLossWithManyTasks() {
    for (Host node : List.of(worker, newer)) {
      for (int i = 0; i < MANY; i++) {
        String name = "bridged" + i;
        node.docker("create", "--name", name, "--network", "bridge1", "busybox", "sleep", "1000")
            .ok();
        node.docker("network", "connect", "bridge2", name).ok();
        node.docker("start", name).ok();
      }
      Duration without = loseAndRestorePower(node);
      node.run(
              "sh",
              "-c",
              "docker -H $0 ps -aq --filter name=bridged | xargs docker -H $0 rm -f",
              node.engine().url())
          .ok();
      List<String> words = new ArrayList<>(List.of("--replicas", Integer.toString(MANY)));
      NETWORKS.forEach(network -> words.addAll(List.of("--network", network)));
      words.addAll(List.of("--constraint", "node.hostname==" + node.name()));
      words.addAll(List.of("busybox", "sleep", "100000"));
      service("many", words.toArray(String[]::new));
      Poller.await("they run", LIMIT.multipliedBy(3), () -> swarm.replicas("many").equals("40/40"));

      Duration with = loseAndRestorePower(node);

      testEnvironment
          .journal()
          .measurement(
              "the engine of %s starts after a loss of power, with %d tasks on two networks"
                  .formatted(node, MANY),
              with,
              without.plusSeconds(2));
      assertTrue(with.compareTo(without.plus(PLUGIN_TIMEOUT)) < 0, "it waited for its plugin");
      Poller.await("all run", LIMIT.multipliedBy(3), () -> swarm.replicas("many").equals("40/40"));
      swarm("service", "rm", "many");
      Poller.await("they are gone", LIMIT.multipliedBy(2), () -> container(node, "many").isEmpty());
    }
  }

  /** Returns the time until the engine responds again. */
  private static Duration loseAndRestorePower(Host node) {
    node.powerOff();
    node.powerOn();
    node.daemon().start();
    return node.engine().start();
  }
}
