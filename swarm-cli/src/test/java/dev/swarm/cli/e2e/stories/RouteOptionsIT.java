package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A deployer protects a path with its project's secret, and reads the access log. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
final class RouteOptionsIT {
  private static final String SITE = "https://shop.example.com";

  /** The passwords are "secret" and "other". */
  private static final String SHOP =
      """
      == compose.yaml
      services:
        web: &web
          image: caddy:2.11.2
          command: [caddy, respond, --listen, ":8000", hello]
          secrets: [staff]
          deploy:
            update_config: {monitor: 1s}
            labels:
              dev.swarm.domain: shop.example.com:8000, shop.example.com/admin:8000
              dev.swarm.domain.basic-auth@shop.example.com/admin: staff
              dev.swarm.domain.access-log: true
        api:
          <<: *web
          secrets: []
          deploy:
            update_config: {monitor: 1s}
            labels:
              dev.swarm.domain: shop.example.com/api:8000
              dev.swarm.domain.access-log: true
      secrets:
        staff: {file: staff.htpasswd}
      == staff.htpasswd
      ann:$2a$04$5aAgsBpmAlAhr3SMKzetfeLfZKKWwkJhILyR1LqPx6Wh4FPD0pWu6
      == next.htpasswd
      ann:$2a$04$/66dUBl0sI4ixo/mMKcYMesNgUNy3MnZihBMnQVGb99oz8hSJ/ccS
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("route-options");
  private final Host node = lab.host("node");

  @Test
  void passwordFollowsTheProjectsFileAndOnlyItsDeployerReadsTheAccessLog() throws IOException {
    TestCa ca = TestCa.start(lab, node);
    SwarmSetup.start(node);
    RealImages.caddy(List.of(node));
    ca.enableProxy(node).ok();
    node.swarm("user", "enable").ok();
    for (String user : List.of("shop", "blog")) {
      node.swarm(
              "user",
              "create",
              user,
              "--role=deployer",
              "--stack=" + user,
              "--setting=domains=" + user + ".example.com",
              "--output=" + credential(user))
          .ok();
    }
    Path project = ComposeFixture.write(node.disk().resolve("shop"), SHOP);
    String[] up = {"compose", "--project-directory=" + project, "up", "--pull=never"};

    lab.journal().step("deploy");
    as("shop", up).ok();
    assertEquals("hello", ca.get(node, SITE + "/api").line());
    assertEquals("401", ca.get(node, SITE + "/admin", "-w%{http_code}").line());
    assertEquals("hello", ca.get(node, SITE + "/admin/before", "-uann:secret").line());

    lab.journal().step("change the password, which replaces the proxy's task");
    Path staff = Files.writeString(project.resolve("staff.htpasswd"), "ann:other");
    CommandResult malformed = as("shop", up);
    assertTrue(
        malformed.code() != 0 && malformed.err().contains("line 1 of secret shop_staff"),
        malformed::toString);
    Files.writeString(staff, Files.readString(project.resolve("next.htpasswd")));
    as("shop", up).ok();
    assertEquals("401", ca.get(node, SITE + "/admin", "-uann:secret", "-w%{http_code}").line());
    assertEquals("hello", ca.get(node, SITE + "/admin/after", "-uann:other").line());

    lab.journal().step("read the access log");
    String[] logs = {"service", "logs", "--access", "shop_web"};
    Poller.await(
        "the last request is logged",
        SwarmDriver.LIMIT,
        () -> as("shop", logs).ok().contains("/admin/after"));
    String log = as("shop", logs).ok();
    assertTrue(log.contains("/admin/before") && !log.contains("/api"), log);
    assertTrue(as("shop", "stack", "logs", "--access", "shop").ok().contains("/api"));
    as("blog", logs).assertRejected("shop_web");
    as("shop", "service", "logs", "swarm-proxy").assertRejected("swarm-proxy");
    node.swarm("service", "logs", "--access", "--tail=5", "shop_web").assertRejected("--since");
    node.swarm("service", "logs", "--access", "swarm-proxy").assertRejected("access-log=true");
  }

  private Path credential(String user) {
    return node.disk().resolve(user + ".pem");
  }

  private CommandResult as(String user, String... words) {
    Stream<String> program =
        Stream.of(
            "env",
            "DOCKER_HOST=" + node.engine().url(),
            DaemonProcess.program().toString(),
            "--credential=" + credential(user));
    CommandResult result =
        node.run(Stream.concat(program, Stream.of(words)).toArray(String[]::new));
    lab.journal().ran(result);
    return result;
  }
}
