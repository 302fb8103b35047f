package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Keeps one site's streams open while other sites come and go, on the oldest and newest engine. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class ProxyStreamsIT {
  private static final int OTHER_SITES = Integer.getInteger("proxy.sites", 9);
  private static final int VISITORS = 20;
  private static final int WEBSOCKETS = 4;

  private static final String SHOP =
      """
      == compose.yaml
      services:
        web:
          image: caddy:2.11.2
          command: [caddy, respond, --listen, ":8000", shop]
          deploy:
            labels: {dev.swarm.domain: "shop.example.com:8000"}
            update_config: {monitor: 1s}
        streams:
          image: busybox
          init: true
          command: [nc, -ll, -p, "9000", -e, sh, /streams.sh]
          configs: [streams.sh]
          deploy:
            labels: {dev.swarm.domain: "shop.example.com/stream:9000"}
            update_config: {monitor: 1s}
      configs:
        streams.sh: {file: streams.sh}
      == streams.sh
      read -r method path version
      while read -r line && [ ${#line} -gt 1 ]; do :; done
      ok() { printf 'HTTP/1.1 200 OK\\r\\nConnection: close\\r\\nContent-Type: %s\\r\\n\\r\\n' "$1"; }
      case $path in
        */download) ok application/octet-stream; head -c 30000000 /dev/zero ;;
        */upload) size=$(head -c 30000000 | wc -c); ok text/plain; echo "$size" ;;
        */events) ok text/event-stream; while printf 'data: tick\\n\\n'; do sleep 1; done ;;
        */websocket)
          printf 'HTTP/1.1 101 Switching Protocols\\r\\nConnection: Upgrade\\r\\nUpgrade: websocket\\r\\n\\r\\n'
          cat ;;
        *) ok text/plain ;;
      esac
      """;

  private static final String OTHER_SITE =
      """
      == compose.yaml
      services:
        web:
          image: caddy:2.11.2
          command: [caddy, respond, --listen, ":8000", siteNUMBER]
          deploy:
            labels: {dev.swarm.domain: "siteNUMBER.example.com:8000"}
            update_config: {monitor: 1s}
      networks:
        default:
          ipam: {config: [{subnet: 10.77.NUMBER.0/24}]}
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("proxy-streams");
  private final Host manager = lab.host("manager");
  private final Host worker = lab.host("worker");
  private final List<Host> nodes = List.of(manager, worker);

  @Test
  void streamsStayOpenWhileOtherSitesAreDeployedRenewedAndRemoved() throws IOException {
    TestCa ca = TestCa.start(lab, manager);
    worker.engine().of(EngineKind.STOCK);
    SwarmSetup.start(manager, worker);
    // A busy machine must not reschedule the backends.
    manager.swarm("update", "--dispatcher-heartbeat=10s").ok();
    RealImages.caddy(nodes);
    ca.enableProxy(manager).ok();
    deploy("shop", SHOP);
    deploySite(ca, 1);
    Path visit = startVisitors(ca, "first");

    lab.journal().step("reuse the name and subnet of a draining proxy's network");
    manager.swarm("stack", "rm", "site1").ok();
    for (Host node : nodes) {
      Poller.await(
          "the network has left the engine",
          SwarmDriver.LIMIT,
          () -> !node.docker("network", "ls").ok().contains("site1"));
    }
    for (int site = 1; site <= OTHER_SITES; site++) {
      lab.journal().step("deploy and renew site " + site);
      deploySite(ca, site);
      manager.swarm("proxy", "renew", "site" + site + ".example.com").ok();
      awaitVisitors(visit, "open", VISITORS);
    }

    lab.journal().step("restart the daemons");
    for (Host node : nodes.reversed()) {
      node.daemon().stop();
      node.daemon().start();
    }
    Poller.await(
        "the manager leads", SwarmDriver.LIMIT, () -> manager.swarm("node", "ls").code() == 0);
    for (int site = 1; site <= OTHER_SITES; site++) {
      lab.journal().step("remove site " + site);
      manager.swarm("stack", "rm", "site" + site).ok();
    }
    String health = manager.swarm("health").out();
    assertFalse(health.contains("swarm-proxy"), health);

    lab.journal().step("leave only the WebSockets open");
    Files.createFile(visit.resolve("end-http"));
    awaitVisitors(visit, "done", VISITORS - WEBSOCKETS);
    manager.swarm("proxy", "renew", "shop.example.com").ok();
    Files.createFile(visit.resolve("end-websocket"));
    awaitVisitors(visit, "done", VISITORS);
    awaitOneProxyPerNode();

    lab.journal().step("disable and enable the proxy while tasks drain");
    Path second = startVisitors(ca, "second");
    manager.swarm("service", "update", "--read-only", "swarm-proxy").ok();
    // The visitors would otherwise hang up as soon as a short request fails.
    Files.createFile(second.resolve("end-http"));
    awaitVisitors(second, "done", VISITORS - WEBSOCKETS);
    manager.swarm("proxy", "disable").ok();
    ca.enableProxy(manager).ok();
    awaitOneProxyPerNode();
  }

  private void deploy(String stack, String files) throws IOException {
    Path file = ComposeFixture.write(manager.disk().resolve(stack), files).resolve("compose.yaml");
    String out =
        manager
            .swarm(
                "stack",
                "deploy",
                "--detach=false",
                "--resolve-image=never",
                "-c",
                file.toString(),
                stack)
            .ok();
    assertTrue(out.contains("https://" + stack + ".example.com"), out);
  }

  private void deploySite(TestCa ca, int number) throws IOException {
    String name = "site" + number;
    deploy(name, OTHER_SITE.replace("NUMBER", Integer.toString(number)));
    for (Host node : nodes) {
      // The deploy checks one node, and another may update its load balancer a moment later.
      Poller.await(
          name + " is served",
          SwarmDriver.LIMIT,
          () -> ca.get(node, "https://" + name + ".example.com").out().equals(name));
    }
  }

  /** Returns the directory of the visitors' log and signals. */
  private Path startVisitors(TestCa ca, String name) throws IOException {
    Path visit = Files.createDirectory(ca.host().disk().resolve(name));
    String script = Files.readString(Path.of("src/test/resources/proxy/visitors.py"));
    var _ =
        ca.host()
            .start(
                List.of(
                    "python3",
                    "-c",
                    script,
                    ca.root().toString(),
                    visit.toString(),
                    manager.address(),
                    worker.address()),
                Map.of(),
                visit.resolve("log"));
    awaitVisitors(visit, "open", VISITORS);
    return visit;
  }

  private static void awaitVisitors(Path visit, String state, int count) throws IOException {
    Path log = visit.resolve("log");
    Poller.await(
        count + " visitors are " + state,
        SwarmDriver.LIMIT,
        () ->
            Collections.frequency(Files.readAllLines(log), state) == count
                || Files.readString(log).contains("failed"));
    String text = Files.readString(log);
    assertFalse(text.contains("failed"), text);
  }

  private void awaitOneProxyPerNode() {
    for (Host node : nodes) {
      Poller.await(
          "the old proxies have ended",
          Duration.ofMinutes(2),
          () -> node.docker("ps", "-q", "--filter=name=swarm-proxy").ok().lines().count() == 1);
    }
  }
}
