package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares a domain's status with what visitors get. The leader is drained. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class ProxyStatusIT {
  private static final String SHOP = "https://shop.example.test";
  private static final String BLOG = "https://blog.example.test";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("proxy-status");
  private final Host leader = lab.host("leader");
  private final Host worker = lab.host("worker");

  @Test
  void statusFollowsALateCdnAWrongPortAndAWildcardCertificate() throws IOException {
    TestCa ca = TestCa.start(lab, worker);
    ca.point("shop.example.test", ca.host());
    Path hosts =
        Files.writeString(
            leader.disk().resolve("hosts"), ca.host().address() + " shop.example.test\n");
    leader
        .daemon()
        .with("SSL_CERT_FILE", ca.host().disk().resolve("server.pem").toString())
        .with("SWARM_DAEMON_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts);
    SwarmSetup.start(leader, worker);
    leader.swarm("node", "update", "--availability=drain", "leader").ok();
    RealImages.caddy(List.of(worker));
    leader
        .swarm(
            "proxy",
            "enable",
            "--email=rejected..address@example.test",
            "--acme-directory=https://" + ca.host().address() + ":14000/dir")
        .ok();
    leader.swarm("network", "create", "--driver=overlay", "shop").ok();

    deployBeforeTheCdnWorks(ca);
    useAWildcard(ca);
    changeThePort();
  }

  private void deployBeforeTheCdnWorks(TestCa ca) throws IOException {
    lab.journal().step("deploy before the CDN works");
    CommandResult created =
        leader.swarm(
            "service",
            "create",
            "--name=web",
            "--network=shop",
            "--no-resolve-image",
            "--update-monitor=1s",
            "--domain=shop.example.test:8000",
            "caddy:2.11.2",
            "caddy",
            "respond",
            "--listen=:8000",
            "--status=502",
            "own page");
    assertTrue(created.err().contains("the CA says"), created.err());
    Host cdn = ca.host();
    TestCa.selfSign(
        cdn, "DNS:shop.example.test", cdn.disk().resolve("cdn.pem"), cdn.disk().resolve("cdn.key"));
    Path config = Files.writeString(cdn.disk().resolve("Caddyfile"), cdnConfig(cdn));
    var _ = cdn.start(List.of("caddy", "run", "--config=" + config), Map.of(), cdn.log("cdn"));
    Poller.await(
        "the domain is served",
        Duration.ofMinutes(2),
        () -> leader.swarm("proxy", "ls").ok().contains("Serving"));
    assertEquals("own page", ca.get(cdn, SHOP, "--insecure", "--location").line());
    assertEquals("own page", ca.get(worker, SHOP, "-H", "Swarm-Check: wrong").line());
  }

  private void useAWildcard(TestCa ca) {
    lab.journal().step("supply, rotate and remove a wildcard certificate");
    String chain = storeWildcard("create");
    assertTrue(
        leader.swarm("proxy", "certificate", "*.example.test", "chain", "key").ok().contains(SHOP));
    assertTrue(
        leader
            .swarm("service", "update", "--domain-add=blog.example.test:8000", "web")
            .ok()
            .contains(BLOG));
    for (String site : List.of(SHOP, BLOG)) {
      assertEquals("own page", ca.get(worker, site, "--cacert", chain).line());
    }
    String rotated = storeWildcard("rotate");
    Poller.await(
        "the new certificate is served",
        SwarmDriver.LIMIT,
        () -> ca.get(worker, BLOG, "--cacert", rotated).code() == 0);
    leader.swarm("proxy", "renew", "*.example.test").ok();
    for (String site : List.of(SHOP, BLOG)) {
      assertEquals("own page", ca.get(worker, site).line());
    }
  }

  private String storeWildcard(String operation) {
    Path chain = leader.disk().resolve(operation + ".pem");
    Path key = leader.disk().resolve(operation + ".key");
    TestCa.selfSign(leader, "DNS:*.example.test", chain, key);
    leader.swarm("secret", operation, "chain", chain.toString()).ok();
    leader.swarm("secret", operation, "key", key.toString()).ok();
    return chain.toString();
  }

  private void changeThePort() {
    lab.journal().step("listen on another port, and correct that");
    CommandResult updated =
        leader.swarm("service", "update", "--args=caddy respond --listen=:9000", "web");
    assertFalse(updated.ok().contains(SHOP), updated.out());
    String reason = "no response from service web on port 8000";
    assertTrue(updated.err().contains(reason), updated.err());
    assertTrue(leader.swarm("health").out().contains(reason));
    assertTrue(
        leader
            .swarm("service", "update", "--args=caddy respond --listen=:8000", "web")
            .ok()
            .contains(SHOP));
  }

  /** Redirects to HTTPS, shows its own certificate, and does not verify the origin's. */
  private String cdnConfig(Host cdn) {
    return """
    {
      admin off
      auto_https off
      persist_config off
      storage file_system %1$s/caddy
    }
    :80 {
      redir https://{host}{uri}
    }
    :443 {
      tls %1$s/cdn.pem %1$s/cdn.key
      reverse_proxy %2$s:443 {
        header_up Host {host}
        transport http {
          tls_insecure_skip_verify
          tls_server_name shop.example.test
        }
      }
    }
    """
        .formatted(cdn.disk(), worker.address());
  }
}
