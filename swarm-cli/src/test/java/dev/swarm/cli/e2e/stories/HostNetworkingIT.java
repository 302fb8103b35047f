package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Overlay networks on hosts with IPv6 addresses, NAT, another MTU or a broken nftables. */
@NeedsHosts
@FullSuiteOnly
final class HostNetworkingIT {
  private static final int PORT = 8080;
  private static final int ECHO_PORT = 81;
  private static final int ICMP_HEADERS = 28;
  private static final String NFT = "/usr/sbin/nft";
  private static final String REQUEST =
      "exec 3<>/dev/tcp/$0/$1 && printf 'GET / HTTP/1.0\\r\\n\\r\\n' >&3 && cat <&3";

  private final TestEnvironment testEnvironment = TestEnvironment.open("host-networking");
  private final Host manager = testEnvironment.host("manager0");
  private final Host worker = testEnvironment.host("worker0");
  private final Host third = testEnvironment.host("third");
  private final List<Host> nodes = List.of(manager, worker);
  private final SwarmDriver swarm = SwarmDriver.of(manager);

  @AfterEach
  void end() {
    testEnvironment.close();
  }

  private static String ipv6(Host host) {
    return host.address().replace("10.89.0.", "fd89::");
  }

  private static String publicAddress(Host host) {
    return host.address().replace("10.89.0.", "198.51.100.");
  }

  @Test
  void overlaysWorkOverIpv6AlsoWithDockerEngine() {
    for (Host host : List.of(manager, worker, third)) {
      host.run("ip", "address", "add", ipv6(host) + "/64", "dev", "eth0", "nodad").ok();
    }
    formSwarm(host -> "[" + ipv6(host) + "]:2377");
    cli("network", "create", "-d", "overlay", "back");
    createWeb();
    assertFullSizePacketsPass(1430);
    assertPublishedPortReachesBothTasks();
    String filter = worker.run("nft", "list", "table", "ip6", "swarm").ok();
    assertTrue(filter.contains(ipv6(manager)), filter);

    // Older versions of Docker Engine have no VXLAN over IPv6.
    third.engine().start();
    String endpoint = "[" + ipv6(manager) + "]:2377";
    third.docker("swarm", "join", "--token", swarm.workerToken(), endpoint).ok();
    swarm.awaitReplicas("web", 3);
    awaitPing(third, worker, 1430);
    awaitPing(manager, third, 1430);
  }

  @Test
  void overlaysWorkBehindNatAndSurviveFirewallFailures() throws IOException {
    translateAddressesAtTheGateway();
    formSwarm(host -> publicAddress(host) + ":2377");
    cli("network", "create", "-d", "overlay", "-o", "com.docker.network.driver.mtu=1400", "back");
    createWeb();
    assertFullSizePacketsPass(1350);
    assertPublishedPortReachesBothTasks();

    aTaskWithTheMtuOfAnEarlierReleaseStaysConnected();
    aNodeWhoseNftCrashesGetsNoOverlayTasks();
    // Last, because the engine cannot start containers without its own iptables chains.
    portsReturnAfterAFlush();
  }

  @Test
  void largePacketsPassBetweenContainersWithDifferentMtus() {
    List<Host> all = List.of(manager, worker, third);
    all.forEach(host -> host.mtu(9001));
    formSwarm(host -> host.address() + ":2377");
    cli("network", "create", "-d", "overlay", "back");
    createWeb();
    assertFullSizePacketsPass(8951);

    testEnvironment.journal().step("a Docker Engine node joins on jumbo frames");
    swarm.joinDockerEngine(third);
    swarm.awaitReplicas("web", 3);
    Concurrently.forEach(all, HostNetworkingIT::startEchoServer);
    assertLargePacketsPass(manager, third);
    replaceTask(manager, 1450);
    assertLargePacketsPass(manager, worker);
    String format = "{{(index .Endpoint.VirtualIPs 1).Addr}}";
    String vip = cli("service", "inspect", "-f", format, "web").split("/", -1)[0];
    EchoClient client = EchoClient.from(manager, Long.parseLong(pid(manager)));
    awaitPing(third, manager, 1450);
    for (int i = 0; i < 10; i++) {
      client.udp(vip, ECHO_PORT, 5000).ok();
    }

    testEnvironment.journal().step("the MTU falls while tasks run");
    all.forEach(host -> host.mtu(1400));
    replaceTask(manager, 1350);
    assertLargePacketsPass(manager, third);
    assertLargePacketsPass(manager, worker);
    assertLargePacketsPass(worker, third);
    assertLargeDatagramsReachEveryTask(vip);

    testEnvironment.journal().step("the MTU rises again, and a daemon restarts");
    all.forEach(host -> host.mtu(9001));
    manager.daemon().stop();
    manager.daemon().start();
    replaceTask(worker, 1450);
    assertLargePacketsPass(manager, worker);
    assertLargeDatagramsReachEveryTask(vip);
  }

  private void assertLargeDatagramsReachEveryTask(String vip) {
    for (Host from : nodes) {
      EchoClient client = EchoClient.from(from, Long.parseLong(pid(from)));
      // The larger size goes first, because the smaller one can teach the sender the path's MTU.
      for (int bytes : List.of(20_000, 1400)) {
        Set<String> answered = new HashSet<>();
        Poller.await(
            "datagrams of %d bytes get from %s to each task of the VIP".formatted(bytes, from),
            SwarmDriver.LIMIT,
            () -> {
              answered.add(client.udp(vip, ECHO_PORT, bytes).out().split(" ", -1)[0]);
              return answered.containsAll(Set.of(manager.name(), worker.name(), third.name()));
            });
      }
    }
  }

  private void replaceTask(Host node, int mtu) {
    node.docker("kill", container(node)).ok();
    Poller.await("the task is replaced", SwarmDriver.LIMIT, () -> !container(node).isEmpty());
    String link = inTask(node, "ip", "link", "show", device(node)).ok();
    assertTrue(link.contains(" mtu " + mtu + " "), link);
    startEchoServer(node);
  }

  private static void startEchoServer(Host node) {
    List<String> command = new ArrayList<>(List.of("nsenter", "-t", pid(node), "--net", "--"));
    command.addAll(ExternalCommands.java(AddressEchoServer.class));
    command.addAll(List.of(node.name(), Integer.toString(ECHO_PORT)));
    node.start(command, Map.of(), node.log("echo"));
    EchoClient local = EchoClient.from(node, Long.parseLong(pid(node)));
    Poller.await(
        "the server listens",
        SwarmDriver.LIMIT,
        () -> local.udp("127.0.0.1", ECHO_PORT).succeeded());
  }

  private static void assertLargePacketsPass(Host one, Host other) {
    Concurrently.run(() -> sendLargePackets(one, other), () -> sendLargePackets(other, one));
  }

  private static void sendLargePackets(Host from, Host to) {
    awaitPing(from, to, 20_000);
    EchoClient client = EchoClient.from(from, Long.parseLong(pid(from)));
    String target = address(to);
    for (int bytes : List.of(1400, 3000)) {
      // A sender can lose one datagram while it learns the path's MTU.
      Poller.await(
          "a datagram of %d bytes gets from %s to %s".formatted(bytes, from, to),
          SwarmDriver.LIMIT,
          () -> client.udp(target, ECHO_PORT, bytes).succeeded());
      assertEquals(bytes, client.bulk(target, ECHO_PORT, bytes));
    }
    assertEquals(1 << 20, client.bulk(target, ECHO_PORT, 1 << 20));
  }

  /** The third host becomes the default gateway and maps one public address to each node. */
  private void translateAddressesAtTheGateway() {
    third.run("ip", "address", "add", "10.89.0.254/24", "dev", "eth0").ok();
    third.run("sysctl", "net.ipv4.ip_forward=1").ok();
    StringBuilder rules =
        new StringBuilder(
            "add table ip nat; add chain ip nat pre { type nat hook prerouting priority -100; };"
                + " add chain ip nat post { type nat hook postrouting priority 100; };");
    for (Host node : nodes) {
      rules.append(
          " add rule ip nat pre ip daddr %1$s dnat to %2$s; add rule ip nat post ip saddr %2$s snat to %1$s;"
              .formatted(publicAddress(node), node.address()));
    }
    third.run("nft", rules.toString()).ok();
  }

  private void aTaskWithTheMtuOfAnEarlierReleaseStaysConnected() {
    String oldDevice = device(manager);
    inTask(manager, "ip", "link", "set", oldDevice, "mtu", "1400").ok();

    for (int bytes : List.of(1351, 1400, 5000)) {
      awaitPing(manager, worker, bytes);
      awaitPing(worker, manager, bytes);
    }
  }

  private void portsReturnAfterAFlush() {
    worker.run("nft", "flush", "ruleset").ok();

    // A request that arrives before the rules are back hangs, so each attempt is short.
    Poller.await(
        "the published port answers",
        SwarmDriver.LIMIT,
        () ->
            third
                .run(
                    "timeout",
                    "0.5",
                    "bash",
                    "-c",
                    REQUEST,
                    worker.address(),
                    Integer.toString(PORT))
                .out()
                .contains("200 OK"));
  }

  private void aNodeWhoseNftCrashesGetsNoOverlayTasks() throws IOException {
    String running = container(worker);
    Path crash = Files.writeString(worker.disk().resolve("nft"), "#!/bin/sh\nkill -SEGV $$\n");
    worker.run("chmod", "+x", crash.toString()).ok();
    worker.run("mount", "--bind", crash.toString(), NFT).ok();

    // The managers do not know yet: the worker must reject its task, which then moves.
    createIdle("early", "--replicas=2");
    swarm.awaitReplicas("early", 2);
    assertEquals(2, swarm.count("early", manager));
    Poller.await(
        "health names the cause",
        SwarmDriver.LIMIT,
        () -> manager.swarm("health").toString().contains("nft crashed with signal 11"));

    createIdle("pinned", "--constraint=node.hostname==" + worker.name());
    Poller.await(
        "the task is pending with the reason",
        SwarmDriver.LIMIT,
        () ->
            cli("service", "ps", "--no-trunc", "pinned")
                .contains("overlay networking is not working on 1 node"));

    worker.run("umount", "--lazy", NFT).ok();
    swarm.awaitReplicas("pinned", 1);
    assertEquals(running, container(worker));
  }

  private String cli(String... words) {
    return manager.daemon().docker(words).ok();
  }

  private void formSwarm(Function<Host, String> advertised) {
    for (Host node : nodes) {
      node.engine().start();
      node.daemon().start();
    }
    String endpoint = advertised.apply(manager);
    cli("swarm", "init", "--advertise-addr", endpoint);
    // The test's kernel may lack ESP. EncryptedOverlayIT covers encryption on public addresses.
    manager.swarm("update", "--data-path-encryption", "off").ok();
    String token = swarm.workerToken();
    worker
        .daemon()
        .docker(
            "swarm",
            "join",
            "--advertise-addr",
            advertised.apply(worker),
            "--token",
            token,
            endpoint)
        .ok();
    swarm.awaitReady(worker);
  }

  private void createService(String name, String command, String... options) {
    List<String> words = new ArrayList<>(List.of("service", "create", "-d", "--no-resolve-image"));
    words.addAll(List.of("--name", name, "--network=back", "--restart-delay=1s"));
    words.addAll(List.of(options));
    words.addAll(List.of("busybox", "sh", "-c", command));
    cli(words.toArray(String[]::new));
  }

  private void createIdle(String name, String option) {
    createService(name, "sleep 100000", option);
  }

  private void createWeb() {
    createService(
        "web",
        "busybox mkdir -p /tmp/www; echo $NODE > /tmp/www/index.html; httpd -f -p 80 -h /tmp/www",
        "--mode=global",
        "--env=NODE={{.Node.Hostname}}",
        "--publish=" + PORT + ":80");
    swarm.awaitReplicas("web", nodes.size());
  }

  private static String container(Host node) {
    return node.docker("ps", "-q", "--filter", "name=web").line();
  }

  private static String pid(Host node) {
    return node.docker("inspect", "-f", "{{.State.Pid}}", container(node)).line();
  }

  private static CommandResult inTask(Host node, String... command) {
    List<String> words = new ArrayList<>(List.of("nsenter", "-t", pid(node), "--net", "--"));
    words.addAll(List.of(command));
    return node.run(words.toArray(String[]::new));
  }

  private static String address(Host node) {
    String format = "{{.NetworkSettings.Networks.back.IPAddress}}";
    return node.docker("inspect", "-f", format, container(node)).line();
  }

  private static String device(Host node) {
    return inTask(node, "ip", "-o", "address", "show", "to", address(node))
        .line()
        .split("\\s+", -1)[1];
  }

  private static void awaitPing(Host from, Host to, int packetBytes) {
    String size = Integer.toString(packetBytes - ICMP_HEADERS);
    String target = address(to);
    Poller.await(
        "a packet of %d bytes gets from %s to %s and back".formatted(packetBytes, from, to),
        SwarmDriver.LIMIT,
        () ->
            inTask(from, "busybox", "ping", "-c", "1", "-W", "2", "-s", size, target).succeeded());
  }

  private void assertFullSizePacketsPass(int mtu) {
    for (Host node : nodes) {
      String link = inTask(node, "ip", "link", "show", device(node)).ok();
      assertTrue(link.contains(" mtu " + mtu + " "), link);
    }
    awaitPing(manager, worker, mtu);
  }

  private void assertPublishedPortReachesBothTasks() {
    for (Host client : List.of(third, manager)) {
      Set<String> answers = new HashSet<>();
      Poller.await(
          "both tasks answer " + client,
          SwarmDriver.LIMIT,
          () -> {
            answers.add(client.page(manager, PORT).strip());
            return answers.equals(Set.of(manager.name(), worker.name()));
          });
    }
  }
}
