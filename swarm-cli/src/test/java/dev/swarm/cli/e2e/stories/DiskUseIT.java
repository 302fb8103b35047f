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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the limits on a node's disk use. */
@NeedsHosts
@FullSuiteOnly
final class DiskUseIT {
  @Test
  void newSwarmKeeps100MbOfLogsUnlessTheServiceOrEngineHasSettings() throws IOException {
    try (TestEnvironment lab = TestEnvironment.open("log-limit")) {
      Host manager = lab.host("manager");
      Host old = lab.host("old");
      old.engine().of(EngineKind.STOCK);
      SwarmDriver swarm = SwarmSetup.start(manager, old);
      String script = "yes $(printf %01000d 0) | head -c 130000000; touch /done; exec sleep 1000";
      manager
          .swarm(
              "service",
              "create",
              "-d",
              "--name=loud",
              "--mode=global",
              "--init",
              "busybox",
              "sh",
              "-c",
              script)
          .ok();
      for (Host host : List.of(manager, old)) {
        Poller.await(
            "the task has logged",
            SwarmDriver.LIMIT,
            () ->
                !container(host, "loud").isEmpty()
                    && host.docker("exec", container(host, "loud"), "ls", "/done").succeeded());
        String sizes =
            host.run(
                    "sh",
                    "-c",
                    "cat $0/engine/containers/*/*-json.log* | wc -c",
                    host.disk().toString())
                .line();
        assertTrue(
            Long.parseLong(sizes) > 75_000_000 && Long.parseLong(sizes) <= 100_000_000, sizes);
      }
      manager.swarm("service", "rm", "loud").ok();

      lab.journal().step("the engine restarts with its own settings");
      old.engine().stop();
      old.engine().with("--log-opt=max-size=1g").startAgain();
      manager
          .swarm(
              "service",
              "create",
              "-d",
              "--name=plain",
              "--mode=global",
              "busybox",
              "sleep",
              "1000")
          .ok();
      manager
          .swarm(
              "service",
              "create",
              "-d",
              "--name=own",
              "--mode=global",
              "--log-driver=json-file",
              "busybox",
              "sleep",
              "1000")
          .ok();
      Path stack =
          Files.writeString(
              manager.disk().resolve("stack.yml"),
              """
              services:
                options: {image: busybox, command: sleep 1000, logging: {options: {max-size: 3m}}, deploy: {mode: global}}
              """);
      manager.swarm("stack", "deploy", "-c", stack.toString(), "only").ok();
      swarm.awaitReplicas("only_options", 2);
      assertEquals("map[max-size:3m]", logOptions(manager, "only_options"));
      swarm.awaitReplicas("plain", 2);
      swarm.awaitReplicas("own", 2);
      assertEquals("map[max-size:1g]", logOptions(old, "plain"));
      assertEquals("map[max-file:5 max-size:19922944]", logOptions(manager, "plain"));
      assertEquals("map[]", logOptions(manager, "own"));
    }
  }

  private static String container(Host host, String service) {
    return host.docker("ps", "-q", "--filter=name=" + service).ok().strip();
  }

  private static String logOptions(Host host, String service) {
    return host.docker(
            "inspect", "--format={{.HostConfig.LogConfig.Config}}", container(host, service))
        .line();
  }

  @Test
  void managerWithoutRoomIsNamedAndBlocksOnlyNewImages() throws IOException {
    try (TestEnvironment lab = TestEnvironment.open("short-manager")) {
      Host first = lab.host("first");
      Host small = lab.host("small");
      Host third = lab.host("third");
      small
          .run(
              "sh",
              "-c",
              "mkdir -p $0 && mount -t tmpfs -o mode=711,size=900m tmpfs $0",
              small.daemon().data().toString())
          .ok();
      SwarmSetup.start(first, small, third);
      first.swarm("node", "promote", "small", "third").ok();
      awaitHealth(first, "3 of 3 managers");
      Path project =
          ComposeFixture.write(
              first.disk().resolve("shop"),
              """
              == compose.yaml
              services:
                web:
                  image: web
                  pull_policy: never
                  command: sleep 1000
                  init: true
                  deploy: {update_config: {monitor: 1s}}
              """);
      ImageBuilder builder = new ImageBuilder(first, ImageBuilder.deployer(first, "shop"));
      String up = "compose --project-directory=" + project + " up";
      builder.build("web", "busybox", "echo 1 > /version");
      builder.swarm(up).ok();
      awaitHealth(first, "manager small has no room for pushed images");

      lab.journal().step("a demotion does not wait for the full manager");
      first.swarm("node", "demote", "third").ok();
      awaitHealth(first, "2 of 2 managers");
      assertEquals("web: unchanged", builder.swarm(up).line());

      lab.journal().step("the full manager leads");
      first.daemon().stop();
      first.daemon().start();
      awaitHealth(first, "2 of 2 managers");
      Poller.await(
          "it leads",
          SwarmDriver.LIMIT,
          () ->
              small
                  .swarm("node", "inspect", "--format={{.ManagerStatus.Leader}}", "small")
                  .out()
                  .contains("true"));
      CommandResult unchanged = builder.swarm(up);
      assertEquals("web: unchanged", unchanged.line());
      builder.build("web", "busybox", "echo 2 > /version");
      builder.swarm(up).assertRejected("manager small has no room");

      lab.journal().step("the disk grows");
      small.run("mount", "-o", "remount,size=4g", small.daemon().data().toString()).ok();
      builder.swarm(up).ok();
      awaitHealth(first, "Healthy");
    }
  }

  private static void awaitHealth(Host manager, String text) {
    Poller.await(
        "health says " + text,
        SwarmDriver.LIMIT,
        () -> manager.swarm("health").out().contains(text));
  }
}
