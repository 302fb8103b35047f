package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestCa;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests routed clients whose addresses are in the ingress subnet or in a task's overlay subnet. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
final class OverlappingClientsIT {
  private static final String PROJECT =
      """
      == compose.yaml
      services:
        web:
          image: shop
          command: [caddy, respond, --listen, ":8000", "{http.request.header.X-Forwarded-For} {http.request.header.X-Real-Ip}"]
          labels: {dev.swarm.domain: shop.example.com}
          deploy: {update_config: {monitor: 1s}}
      networks:
        default: {ipam: {config: [{subnet: 10.0.2.0/24, ip_range: 10.0.2.0/25}]}}
      """;
  private static final String UDP_SERVER =
      """
      import socket
      s = socket.socket(type=socket.SOCK_DGRAM)
      s.bind(("", 8000))
      while True:
          client = s.recvfrom(100)[1]
          s.sendto(client[0].encode() + b"\\n", client)
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("overlapping-clients");
  private final Host first = lab.host("node1");
  private final Host second = lab.host("node2");
  private final List<Host> nodes = List.of(first, second);

  @Test
  void clientsReachPublishedPortsAndTheProxyThroughEveryNode() throws IOException {
    TestCa ca = TestCa.start(lab, first);
    Host office = ca.host();
    second.engine().of(EngineKind.STOCK);
    SwarmDriver swarm = SwarmSetup.start(first, second);
    RealImages.caddy(nodes);
    deploy(ca);
    swarm.awaitReplicas("direct", 1);
    for (String range : List.of("10.0.0.0/16", "250.0.2.0/24", "198.51.100.0/24")) {
      office.run("ip", "route", "add", "local", range, "dev", "lo").ok();
      nodes.forEach(node -> node.run("ip", "route", "add", range, "via", office.address()).ok());
    }

    for (Host node : nodes) {
      // These addresses include those of the bridges, the virtual IPs and the tasks.
      for (String subnet : List.of(".0.0.", ".0.2.")) {
        for (int host = 1; host <= 14; host++) {
          assertSeenAs(ca, node, "10" + subnet + host, "250" + subnet + host, "10" + subnet + host);
        }
      }
      assertSeenAs(ca, node, "10.0.9.7", "10.0.9.7", "10.0.9.7");
      assertSeenAs(ca, node, "198.51.100.7", "240.0.0.1", "198.51.100.7");
      assertSeenAs(ca, node, "250.0.2.7", "240.0.0.1", "240.0.0.1");
    }
    assertTrue(
        first.swarm("exec", "shop_web", "wget", "-O-", "http://swarm-proxy").err().contains("403"));
    udpClientsGetReplies(office);
    ipv6ClientDoesNotPassForTheNode(office);
  }

  private void deploy(TestCa ca) throws IOException {
    ca.enableProxy(first).ok();
    for (Host node : nodes) {
      String container = node.docker("create", "caddy:2.11.2", "caddy").line();
      node.docker("commit", "--change=EXPOSE 8000", container, "shop").ok();
    }
    Path project = ComposeFixture.write(first.disk().resolve("shop"), PROJECT);
    CommandResult up =
        first.run(
            "env",
            "DOCKER_HOST=" + first.engine().url(),
            DaemonProcess.program().toString(),
            "--host=" + first.daemon().url(),
            "compose",
            "--project-directory=" + project,
            "up",
            "--pull=never");
    assertTrue(up.ok().contains("https://shop.example.com"), up.err());
    assertTrue(up.err().contains("uses port 8000"), up.err());
    first.swarm("network", "create", "-d", "overlay", "--subnet=198.51.100.0/24", "public").ok();
    String create =
        "service create -d --name=direct --no-resolve-image --constraint=node.hostname==node2"
            + " --network=shop_default --network=public -p 8080:8000 -p 8080:8000/udp"
            + " shop caddy respond --listen :8000 {http.request.remote.host}";
    first.swarm(create.split(" ", -1)).ok();
    for (Host node : nodes) {
      Poller.await(
          "the port is open",
          SwarmDriver.LIMIT,
          () -> ca.get(node, "http://direct:8080").code() == 0);
    }
  }

  private static void assertSeenAs(
      TestCa ca, Host node, String client, String byTask, String behindProxy) {
    assertEquals(byTask, ca.get(node, "http://direct:8080", "--interface", client).line());
    assertEquals(
        behindProxy + " " + behindProxy,
        ca.get(node, "https://shop.example.com", "--interface", client).line());
  }

  private void udpClientsGetReplies(Host office) {
    String container = second.docker("ps", "-q", "--filter=name=direct").line();
    String pid = second.docker("inspect", "--format={{.State.Pid}}", container).line();
    var _ =
        second.start(
            List.of("nsenter", "-t", pid, "--net", "python3", "-c", UDP_SERVER),
            Map.of(),
            second.log("udp"));
    for (Host node : nodes) {
      for (String client : List.of(".0.0.2", ".0.2.2")) {
        office.run("ip", "address", "replace", "10" + client, "dev", "lo").ok();
        office
            .run("ip", "route", "replace", node.address(), "dev", "eth0", "src", "10" + client)
            .ok();
        awaitUdpReply(office, node.address(), "250" + client);
      }
    }
  }

  private void ipv6ClientDoesNotPassForTheNode(Host office) {
    office.run("ip", "address", "add", "fd89::1/64", "dev", "eth0", "nodad").ok();
    first.run("ip", "address", "add", "fd89::2/64", "dev", "eth0", "nodad").ok();
    first.daemon().stop();
    first.daemon().start("--engine", first.engine().url(), "--publish-ipv6");
    awaitUdpReply(office, "fd89::2", "240.0.0.1");
    assertEquals(
        "240.0.0.1", office.run("curl", "-sS", "--noproxy", "*", "http://[fd89::2]:8080").line());
  }

  private static void awaitUdpReply(Host office, String node, String address) {
    Poller.await(
        "the UDP server sees " + address,
        SwarmDriver.LIMIT,
        () -> EchoClient.from(office).udp(node, 8080).out().strip().equals(address));
  }
}
