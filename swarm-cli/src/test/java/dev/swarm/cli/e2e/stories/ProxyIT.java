package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Serves a Compose project's domain from three managers, with certificates from Pebble. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ProxyIT {
  private static final String SHOP =
      """
      == compose.yaml
      services:
        web:
          image: caddy:2.11.2
          # Reads the body, because curl reports a stream error for a reply that precedes its upload.
          command: [caddy, respond, --listen, ":8000", "$VERSION {http.request.header.X-Forwarded-For} {http.request.header.X-Forwarded-Proto}{http.request.body}"]
          deploy:
            labels: {dev.swarm.domain: "shop.example.com:8000"}
            update_config: {monitor: 1s}
        chat:
          image: busybox
          init: true
          command: [nc, -ll, -p, "9000", -e, sh, /echo.sh]
          volumes: ["./echo.sh:/echo.sh:ro"]
          deploy:
            labels: {dev.swarm.domain: "shop.example.com/chat:9000"}
            update_config: {monitor: 1s}
      == echo.sh
      while read -r line && [ ${#line} -gt 1 ]; do :; done
      printf 'HTTP/1.1 101 Switching Protocols\\r\\nConnection: Upgrade\\r\\nUpgrade: websocket\\r\\n\\r\\n'
      cat
      """;

  private static final String WEBSOCKET =
      """
      import socket, ssl, sys
      tls = ssl.create_default_context(cafile=sys.argv[1])
      s = tls.wrap_socket(socket.create_connection((sys.argv[2], 443), 10), server_hostname="shop.example.com")
      s.send(b"GET /chat/1 HTTP/1.1\\r\\nHost: shop.example.com\\r\\nConnection: Upgrade\\r\\nUpgrade: websocket\\r\\n\\r\\n")
      print(s.recv(4096).split()[1].decode())
      s.send(b"ping")
      print(s.makefile().read(4))
      """;

  private static final String SITE = "https://shop.example.com/";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("proxy");
  private final List<Host> nodes = Stream.of("node1", "node2", "node3").map(lab::host).toList();
  private final Host first = nodes.getFirst();
  private final Host second = nodes.get(1);

  @Test
  void domainIsServedThroughUpdatesAnElectionAndARestore() throws IOException {
    TestCa ca = TestCa.start(lab, second);
    SwarmSetup.start(first, second, nodes.get(2));
    first.swarm("node", "promote", "node2", "node3").ok();
    RealImages.caddy(nodes);
    first
        .swarm(
            "service",
            "create",
            "-d",
            "--name=old",
            "--replicas=0",
            "--no-resolve-image",
            "-p",
            "443:443",
            "busybox")
        .ok();
    ca.enableProxy(first).assertRejected("443", "old");
    first.swarm("service", "rm", "old").ok();
    ca.enableProxy(first).ok();

    lab.journal().step("deploy");
    Path project = ComposeFixture.write(first.disk().resolve("shop"), SHOP);
    assertTrue(
        compose(project, "v1", "up", "--pull=never")
            .lines()
            .anyMatch("https://shop.example.com"::equals));
    for (Host node : nodes) {
      assertEquals(
          "v1 " + ca.host().address() + " https",
          ca.get(node, SITE, "-H", "X-Forwarded-For: 192.0.2.1").line());
    }
    assertEquals(
        SITE + "a?b", ca.get(first, "http://shop.example.com/a?b", "-w", "%{redirect_url}").line());
    assertEquals(
        "101\nping",
        ca.host()
            .run("python3", "-c", WEBSOCKET, ca.root().toString(), first.address())
            .ok()
            .strip());
    assertTrue(
        first
            .swarm("exec", "shop_chat", "wget", "-O-", "http://swarm-proxy")
            .err()
            .contains("403"));

    changeUnderLoad(ca, project);
    supplyACertificate(ca);
    String certificate = certificate(ca, first);
    loseTheLeaderDuringAnOrder(ca);
    Host restored = restore(ca);
    assertEquals(certificate, certificate(ca, restored));

    lab.journal().step("remove the project");
    restored.swarm("stack", "rm", "shop").ok();
    restored.swarm("proxy", "disable").ok();
    Poller.await(
        "the proxy's configs are removed",
        SwarmDriver.LIMIT,
        () -> !restored.swarm("config", "ls").ok().contains("swarm-proxy"));
  }

  private String compose(Path project, String version, String... words) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "VERSION=" + version,
                "DOCKER_HOST=" + first.engine().url(),
                DaemonProcess.program().toString(),
                "--host=" + first.daemon().url(),
                "compose",
                "--project-directory=" + project));
    command.addAll(List.of(words));
    return first.run(command.toArray(String[]::new)).ok();
  }

  private static String certificate(TestCa ca, Host node) {
    return ca.get(node, SITE, "-o", "/dev/null", "-w", "%{certs}").ok();
  }

  private void changeUnderLoad(TestCa ca, Path project) throws IOException {
    lab.journal().step("update, add domains and renew under load");
    Path results = ca.host().log("requests");
    String loop =
        "while :; do for node; do for body in '' -dx=1; do curl $body -sS -m 30 --noproxy '*' --cacert %s --connect-to ::$node: -o /dev/null -w '%%{http_code}\\n' %s; done; done; done"
            .formatted(ca.root(), SITE);
    Process client =
        ca.host()
            .start(
                Stream.concat(Stream.of("sh", "-c", loop, "sh"), nodes.stream().map(Host::address))
                    .toList(),
                Map.of(),
                results);
    compose(project, "v2", "up", "--pull=never");
    ca.point("elsewhere.example.com", ca.host());
    CommandResult added =
        first.swarm(
            "service",
            "update",
            "--domain-add=www.example.com:8000",
            "--domain-add=elsewhere.example.com",
            "shop_web");
    assertTrue(
        added.ok().contains("https://www.example.com")
            && !added.out().contains("https://elsewhere"));
    assertTrue(added.err().contains("elsewhere.example.com: the CA says"), added.err());
    assertTrue(first.swarm("health").out().contains("DomainFailed"));
    first.swarm("service", "update", "-d", "--domain-rm=elsewhere.example.com", "shop_web").ok();
    String before = certificate(ca, first);
    first.swarm("node", "update", "--availability=pause", "node3").ok();
    first.swarm("proxy", "renew", "shop.example.com").ok();
    nodes.forEach(node -> assertNotEquals(before, certificate(ca, node)));
    first.swarm("node", "update", "--availability=active", "node3").ok();
    client.children().forEach(ProcessHandle::destroy);
    assertEquals(Set.of("200"), Set.copyOf(Files.readAllLines(results)));
    assertTrue(ca.get(second, "https://www.example.com").line().startsWith("v2"));
  }

  private void supplyACertificate(TestCa ca) {
    lab.journal().step("supply a certificate");
    Path certificate = first.disk().resolve("own.pem");
    Path key = first.disk().resolve("own.key");
    TestCa.selfSign(first, "DNS:own.example.com", certificate, key);
    first.swarm("secret", "create", "own-cert", certificate.toString()).ok();
    first.swarm("secret", "create", "own-key", key.toString()).ok();
    first
        .swarm("proxy", "certificate", "shop.example.com", "own-cert", "own-key")
        .assertRejected("not valid for shop.example.com");
    first.swarm("proxy", "certificate", "own.example.com", "own-cert", "own-key").ok();
    first.swarm("service", "update", "-d", "--domain-add=own.example.com:8000", "shop_web").ok();
    Poller.await(
        "the certificate is served",
        SwarmDriver.LIMIT,
        () ->
            ca.get(first, "https://own.example.com", "--cacert", certificate.toString())
                .out()
                .startsWith("v2"));
  }

  private void loseTheLeaderDuringAnOrder(TestCa ca) {
    lab.journal().step("lose the leader during an order");
    String leading = first.swarm("node", "ls", "--format={{.Hostname}} {{.ManagerStatus}}").ok();
    Host leader =
        nodes.stream()
            .filter(node -> leading.contains(node.name() + " Leader"))
            .findFirst()
            .orElseThrow();
    Host survivor = leader == second ? first : second;
    ca.point("new.example.com", survivor);
    ca.freeze();
    first.swarm("service", "update", "-d", "--domain-add=new.example.com:8000", "shop_web").ok();
    Poller.await(
        "the order has started",
        SwarmDriver.LIMIT,
        () ->
            first
                .swarm("proxy", "ls")
                .ok()
                .matches("(?s).*new.example.com +\\S+ +Pending +- +- .*"));
    leader.powerOff();
    ca.thaw();
    Poller.await(
        "the domain is served",
        Duration.ofMinutes(2),
        () -> ca.get(survivor, "https://new.example.com").out().startsWith("v2"));
    survivor
        .swarm(
            "backup",
            "--key-file=" + lab.directory().resolve("key"),
            lab.directory().resolve("state").toString())
        .ok();
    nodes.stream().filter(node -> node != leader).forEach(Host::powerOff);
  }

  private Host restore(TestCa ca) {
    lab.journal().step("restore without the CA");
    ca.pebble().children().forEach(ProcessHandle::destroyForcibly);
    Host fresh = lab.host("fresh");
    fresh.engine().start();
    fresh.daemon().start();
    RealImages.caddy(List.of(fresh));
    fresh
        .swarm(
            "restore",
            lab.directory().resolve("state").toString(),
            "--key-file=" + lab.directory().resolve("key"),
            "--advertise-addr=" + fresh.address())
        .ok();
    fresh.swarm("restore", "--finish", "--force").ok();
    Poller.await(
        "the site is served",
        Duration.ofMinutes(3),
        () -> ca.get(fresh, SITE).out().startsWith("v2"));
    return fresh;
  }
}
