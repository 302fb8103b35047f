package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertFalse;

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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Compares the proxy with the same Caddy in a plain container, with a handwritten configuration.
 */
@NeedsHosts
@NeedsRealPrograms
final class ProxyBenchmark {
  private static final int ROUNDS = 5;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("proxy-benchmark");

  @Test
  void throughput() throws IOException {
    Host node = lab.host("node");
    TestCa ca = TestCa.start(lab, node);
    SwarmSetup.start(node);
    RealImages.caddy(List.of(node));
    ca.enableProxy(node).ok();
    node.swarm("network", "create", "--attachable", "back").ok();
    node.swarm(
            "service",
            "create",
            "--name=web",
            "--no-resolve-image",
            "--network=back",
            "--domain=shop.example.com:8000",
            "caddy:2.11.2",
            "caddy",
            "respond",
            "--listen=:8000",
            "hello")
        .ok();
    Path files = Files.createDirectory(node.disk().resolve("static"));
    Files.writeString(
        files.resolve("Caddyfile"),
        "{\n"
            + "admin off\n"
            + "skip_install_trust\n"
            + "}\n"
            + "shop.example.com:8443 {\n"
            + "tls internal\n"
            + "reverse_proxy web:8000\n"
            + "}\n");
    node.daemon()
        .docker(
            "run",
            "-d",
            "--network=back",
            "-p",
            "8443:8443",
            "-v",
            files + ":/static",
            "caddy:2.11.2",
            "caddy",
            "run",
            "--config=/static/Caddyfile")
        .ok();
    Poller.await(
        "both answer",
        SwarmDriver.LIMIT,
        () ->
            ca.get(node, "https://shop.example.com:8443", "-k").out().equals("hello")
                && ca.get(node, "https://shop.example.com").out().equals("hello"));
    // wrk takes the server name from the URL.
    Path hosts =
        Files.writeString(lab.directory().resolve("hosts"), node.address() + " shop.example.com\n");
    ca.host().run("mount", "--bind", hosts.toString(), "/etc/hosts").ok();

    Map<String, Double> medians = new TreeMap<>();
    medians.put("GET", medianRatio(ca.host(), "GET", ""));
    medians.put("POST", medianRatio(ca.host(), "POST", "wrk.body = 'x=1'"));
    medians.forEach((method, ratio) ->
        lab.journal().atLeast(method + " throughput against a static configuration", ratio, 0.9));
  }

  private double medianRatio(Host client, String method, String body) throws IOException {
    Path script =
        Files.writeString(
            lab.directory().resolve(method + ".lua"),
            "wrk.method = '%s'\n%s".formatted(method, body));
    double[] ratios = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      double ours = rate(client, script, 443);
      double theirs = rate(client, script, 8443);
      lab.journal().step("%.0f against %.0f %ss a second".formatted(ours, theirs, method));
      ratios[round] = ours / theirs;
    }
    Arrays.sort(ratios);
    return ratios[ROUNDS / 2];
  }

  private static double rate(Host client, Path script, int port) {
    String report =
        client
            .run("wrk", "-t1", "-c16", "-d4s", "-s" + script, "https://shop.example.com:" + port)
            .ok();
    assertFalse(report.contains("Non-2xx") || report.contains("Socket errors"), report);
    return Double.parseDouble(report.replaceAll("(?s).*Requests/sec: *(\\S+).*", "$1"));
  }
}
