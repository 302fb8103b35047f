package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Runs a project with names that a swarm rejects, and with a missing read-only host path. */
@NeedsHosts
@FullSuiteOnly
final class ComposeNamesIT {
  private static final String LONG = "subscription-consumer-" + "x".repeat(40);
  private static final String CERTIFICATES = "/run/containers/certificates";
  private static final String PROJECT =
      """
      == compose.yaml
      services:
        laravel.test:
          image: busybox
          init: true
          command: sh -c 'echo serving; exec httpd -f -h /run/secrets'
          networks: [meet.jitsi]
          secrets: [page_]
          volumes: [/data]
        %s:
          image: busybox
          init: true
          command: sleep 9999
          depends_on: [laravel.test]
          networks: [meet.jitsi]
          volumes: ["%s:/certificates:ro"]
      networks: {meet.jitsi: {}}
      secrets: {page_: {file: ./page}}
      == page
      hello
      """
          .formatted(LONG, CERTIFICATES);

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("compose-names");
  private final Host manager = lab.host("manager0");
  private final Path project = manager.disk().resolve("shop");

  @Test
  void projectRunsUnchanged() throws IOException {
    manager.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
    SwarmSetup.start(manager);
    ComposeFixture.write(project, PROJECT);
    CommandResult up = compose("up", "--wait", "--pull=never");
    up.ok();

    lab.journal().step("DNS has the original names");
    for (String host : List.of("laravel.test", "laravel.test.shop_meet.jitsi")) {
      assertEquals("hello", compose("exec", LONG, "wget", "-qO-", host + "/page_").line());
    }

    lab.journal().step("the missing path is created, and shows later files");
    assertTrue(up.err().contains("as an empty directory"), up::toString);
    manager.run("sh", "-c", "echo ca >" + CERTIFICATES + "/ca.crt").ok();
    assertEquals("ca", compose("exec", LONG, "cat", "/certificates/ca.crt").line());
    assertEquals(
        List.of("laravel.test: unchanged", LONG + ": unchanged"),
        compose("up", "--wait", "--pull=never").out().lines().sorted().toList());

    lab.journal().step("commands take the original names");
    CommandResult logs = compose("logs", "laravel.test");
    assertTrue(logs.line().matches("shop_laravel\\.test\\.1\\..*\\| serving"), logs::toString);
    Path copy = project.resolve("copy");
    compose("cp", "laravel.test:/run/secrets/page_", copy.toString()).ok();
    assertEquals("hello\n", Files.readString(copy));
    assertEquals(
        "job",
        compose("run", "--rm", "--pull=never", "--name=my.job", "laravel.test", "echo", "job")
            .line());
    compose("down", "--volumes").ok();
    assertEquals("", manager.swarm("service", "ls", "-q").out());
  }

  private CommandResult compose(String... words) {
    return manager.swarm(
        Stream.concat(Stream.of("compose", "--file=" + project + "/compose.yaml"), Stream.of(words))
            .toArray(String[]::new));
  }
}
