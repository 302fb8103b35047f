package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Stops a site and maintains it while another one streams, and reads the daemon's metrics. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class ProxyMaintenanceIT {
  private static final String SHOP = "shop.example.test";
  private static final String BLOG = "blog.example.test";

  /** Holds the response to /stream open until the file "end" exists. */
  private static final String SERVER =
      """
      read -r method path version
      while read -r line && [ ${#line} -gt 1 ]; do :; done
      printf 'HTTP/1.1 200 OK\\r\\nConnection: close\\r\\n\\r\\napp '
      if [ $path = /stream ]; then
        touch /shared/open
        until [ -e /shared/end ]; do sleep 1; done
        printf 'whole '
      fi
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("proxy-maintenance");
  private final Host node = lab.host("node1");
  private final Path shared = lab.directory().resolve("shared");
  private final Path chain = lab.directory().resolve("chain.pem");

  @Test
  void unavailableSiteShowsAPageAndDisturbsNoOther() throws IOException {
    Files.writeString(Files.createDirectory(shared).resolve("serve"), SERVER);
    node.daemon().with("SWARM_METRICS_ADDR", ":9323").with("SWARM_METRICS_SERVICE_NAMES", "true");
    SwarmSetup.start(node);
    RealImages.caddy(List.of(node));
    node.swarm("network", "create", "--driver=overlay", "front").ok();
    createSite("shop", SHOP);
    createSite("blog", BLOG);
    enableProxy();
    var stream =
        CompletableFuture.supplyAsync(() -> get(BLOG + "/stream"), Thread::startVirtualThread);
    Poller.await(
        "the stream is open", SwarmDriver.LIMIT, () -> Files.exists(shared.resolve("open")));

    stopAndStart();
    maintain();

    Files.createFile(shared.resolve("end"));
    assertEquals("app whole 200", stream.join());
    countRestarts();
  }

  private void createSite(String name, String domain) {
    create(
        name,
        "--network=front",
        "--init",
        "--update-monitor=1s",
        "--domain=" + domain + ":8000",
        "--mount=type=bind,target=/shared,source=" + shared,
        "--multiple-writers",
        "busybox",
        "sh",
        "-c",
        "exec nc -ll -p 8000 -e sh /shared/serve");
  }

  private void create(String name, String... arguments) {
    List<String> command =
        new ArrayList<>(List.of("service", "create", "-d", "--no-resolve-image", "--name=" + name));
    command.addAll(List.of(arguments));
    node.swarm(command.toArray(String[]::new)).ok();
  }

  private void enableProxy() {
    Path key = lab.directory().resolve("key.pem");
    TestCa.selfSign(node, "DNS:*.example.test", chain, key);
    node.swarm("secret", "create", "chain", chain.toString()).ok();
    node.swarm("secret", "create", "key", key.toString()).ok();
    node.swarm("proxy", "certificate", "*.example.test", "chain", "key").ok();
    node.swarm("proxy", "enable", "--metrics", "--acme-directory=https://127.0.0.1:1/").ok();
    Poller.await("the site is served", SwarmDriver.LIMIT, () -> get(SHOP).equals("app 200"));
  }

  /** Returns the body, followed by the status code. */
  private String get(String url) {
    return node.run(
            "curl",
            "-s",
            "--noproxy",
            "*",
            "-w%{http_code}",
            "--cacert",
            chain.toString(),
            "--connect-to",
            "::" + node.address() + ":",
            "https://" + url)
        .out();
  }

  private void assertPage(String text) {
    String page = get(SHOP);
    assertTrue(page.endsWith("503") && page.contains(text), page);
  }

  private void stopAndStart() {
    lab.journal().step("scale to zero and back");
    String proxy = node.swarm("service", "ps", "-q", "swarm-proxy").ok();
    node.swarm("service", "scale", "shop=0").ok();
    assertPage("not available");
    node.swarm("service", "scale", "shop=1").ok();
    assertEquals("app 200", get(SHOP));
    assertEquals(proxy, node.swarm("service", "ps", "-q", "swarm-proxy").ok());
    awaitMetric("swarm_proxy_requests_total{code=\"5xx\",domain=\"" + SHOP + "\"} 1.0");
  }

  private void maintain() {
    lab.journal().step("deploy during maintenance");
    node.swarm("proxy", "maintenance", SHOP, "--message=Back at noon").ok();
    assertPage("Back at noon");
    String notices =
        node.swarm("service", "update", "--env-add=V=2", "--no-resolve-image", "shop").err();
    assertTrue(notices.contains("visitors get the maintenance page"), notices);
    assertPage("Back at noon");
    assertEquals("app 200", get(BLOG));
    String list = node.swarm("proxy", "ls").ok();
    assertTrue(list.contains(" Maintenance ") && list.contains("Back at noon"), list);
    node.swarm("proxy", "maintenance", SHOP, "--off").ok();
    assertEquals("app 200", get(SHOP));
    awaitMetric("swarm_proxy_requests_total{code=\"5xx\",domain=\"" + SHOP + "\"} 3.0");
  }

  private void countRestarts() {
    lab.journal().step("crash");
    create("crash", "--restart-delay=1ms", "--restart-max-attempts=2", "busybox", "false");
    awaitMetric("swarm_service_restarts_total{service=\"crash\"} 2.0");
    awaitMetric("swarm_service_restarts_total{service=\"shop\"} 0.0");
  }

  private void awaitMetric(String line) {
    Poller.await(
        line,
        SwarmDriver.LIMIT,
        () ->
            node.run("curl", "-s", "--noproxy", "*", "127.0.0.1:9323/metrics").ok().contains(line));
  }
}
