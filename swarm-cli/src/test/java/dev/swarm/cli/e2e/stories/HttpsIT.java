package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestCa;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The shortest path to a site with a certificate. {@link ProxyIT} adds changes and faults. */
@NeedsHosts
@NeedsRealPrograms
final class HttpsIT {
  private static final String SITE = "https://shop.example.com";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("https");

  @Test
  void domainIsServedWithAnIssuedCertificateWhenTheCommandReturns() throws IOException {
    Host node = lab.host("node");
    TestCa ca = TestCa.start(lab, node);
    SwarmSetup.start(node);
    RealImages.caddy(List.of(node));
    ca.enableProxy(node).ok();
    node.swarm("network", "create", "--driver=overlay", "shop").ok();

    String created =
        node.swarm(
                "service",
                "create",
                "--name=web",
                "--network=shop",
                "--no-resolve-image",
                "--update-monitor=1s",
                "--domain=shop.example.com:8000",
                "busybox",
                "sh",
                "-c",
                "echo hello >/tmp/index.html && exec httpd -f -p 8000 -h /tmp")
            .ok();

    assertTrue(created.contains(SITE), created);
    assertEquals("hello", ca.get(node, SITE).line());
    assertEquals(
        SITE + "/a?b", ca.get(node, "http://shop.example.com/a?b", "-w", "%{redirect_url}").line());
  }
}
