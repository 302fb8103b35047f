package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Runs a project with a host path on two nodes. Each host has its own {@code /run/containers}. */
@NeedsHosts
@FullSuiteOnly
final class ComposeHostPathIT {
  private static final String MEDIA = "/run/containers/media";
  private static final String PROJECT =
      """
      == compose.yaml
      services:
        web: &service
          image: busybox
          init: true
          restart: always
          command: sleep 9999
          volumes: [/run/containers/media:/media]
          deploy: {placement: {constraints: [%s]}}
        worker: *service
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("compose-host-path");
  private final Host manager = lab.host("manager0");
  private final Host worker = lab.host("worker0");
  private final Path project = manager.disk().resolve("shop");

  @Test
  void servicesStayWithTheirPathUntilTheOperatorCopiesIt() throws IOException {
    Stream.of(manager, worker)
        .forEach(node -> node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    manager.engine().of(EngineKind.STOCK);
    SwarmSetup.start(manager, worker);
    ComposeFixture.write(project, PROJECT.formatted(""));

    lab.journal().step("data on both nodes needs a decision");
    write(manager, "stale");
    write(worker, "original");
    expectFailure("manager0 or worker0, which each have data", up());

    lab.journal().step("an empty directory is no data");
    manager.run("rm", MEDIA + "/file").ok();
    up().ok();
    assertServicesRead("original");

    lab.journal().step("a service outside a deploy finds the data too");
    manager
        .swarm(
            "service",
            "create",
            "--name=other",
            "--no-resolve-image",
            "--init",
            "--label=swarm.compose.project=other",
            "--mount=type=bind,source=" + MEDIA + ",target=/media",
            "busybox",
            "sleep",
            "9999")
        .ok();
    assertEquals("original", read("other"));
    manager.swarm("service", "rm", "other").ok();

    lab.journal().step("the node is remembered across down");
    compose("down").ok();
    write(manager, "copy");
    up().ok();
    assertServicesRead("original");

    lab.journal().step("a drain does not move the tasks");
    expectFailure("which has host path " + MEDIA, manager.swarm("node", "drain", worker.name()));
    manager.swarm("node", "drain", "--stop-pinned", worker.name()).ok();
    awaitHealth("which has host path " + MEDIA + ", to become active");
    manager.swarm("node", "update", "--availability=active", worker.name()).ok();
    up().ok();

    lab.journal().step("after the node's failure, a constraint chooses the copy");
    worker.powerOff();
    awaitHealth("restore the path on another node");
    ComposeFixture.write(project, PROJECT.formatted("node.hostname==manager0"));
    CommandResult moved = up();
    moved.ok();
    assertTrue(moved.err().contains("unless you have copied it"), moved::toString);
    assertServicesRead("copy");
  }

  private static void write(Host host, String text) {
    host.run("sh", "-ec", "mkdir -p $0; echo $1 >$0/file", MEDIA, text).ok();
  }

  private String read(String service) {
    return manager.swarm("exec", service, "cat", "/media/file").line();
  }

  private void assertServicesRead(String text) {
    assertEquals(List.of(text, text), List.of(read("shop_web"), read("shop_worker")));
  }

  private void awaitHealth(String text) {
    Poller.await(
        "health says " + text,
        SwarmDriver.LIMIT,
        () -> manager.swarm("health").out().contains(text));
  }

  private CommandResult up() {
    return compose("up", "--wait", "--pull=never");
  }

  private CommandResult compose(String... words) {
    return manager.swarm(
        Stream.concat(Stream.of("compose", "--file=" + project + "/compose.yaml"), Stream.of(words))
            .toArray(String[]::new));
  }

  private static void expectFailure(String text, CommandResult result) {
    assertTrue(result.code() != 0 && result.err().contains(text), result::toString);
  }
}
