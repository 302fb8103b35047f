package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs pushed images on an old engine, and on a new engine with each image store. */
@NeedsHosts
@FullSuiteOnly
final class PushedImagesIT {
  private static final String STACK =
      """
      services:
        web:
          image: web:1
          command: sleep 1000
          stop_signal: KILL
          deploy:
            mode: global
            update_config: {parallelism: 0, monitor: 1s}
            rollback_config: {parallelism: 0, monitor: 1s}
      """;

  @Test
  void anImageOutlivesItsClientAndAManager() throws IOException {
    try (TestEnvironment lab = TestEnvironment.open("pushed-images")) {
      Host leader = lab.host("classic");
      Host old = lab.host("old");
      Host containerd = lab.host("containerd");
      Host laptop = lab.host("laptop");
      Host late = lab.host("late");
      old.engine().of(EngineKind.STOCK);
      containerd.engine().with(ImageBuilder.CONTAINERD_STORE);
      laptop.engine().with(ImageBuilder.CONTAINERD_STORE).start();
      SwarmDriver swarm = SwarmSetup.start(leader, old, containerd);
      leader.swarm("node", "promote", "old", "containerd").ok();
      ImageBuilder client = new ImageBuilder(laptop, ImageBuilder.deployer(leader, "shop"));
      String deploy =
          "stack deploy --detach=false -c "
              + Files.writeString(laptop.disk().resolve("shop.yml"), STACK)
              + " shop";

      lab.journal().step("a deployer pushes and deploys two versions, and only new layers travel");
      for (String version : List.of("one", "two")) {
        client.build("web:1", "busybox", "echo " + version + " > /version");
        assertEquals(
            version.equals("one") ? 2 : 1,
            pushedLayers(client.swarm("image push --stack shop web:1")));
        client.swarm(deploy).ok();
        awaitVersion(version, leader, old, containerd);
      }

      lab.journal().step("another stack's deployer sees no digest that an engine knows");
      ImageBuilder other = new ImageBuilder(laptop, ImageBuilder.deployer(leader, "bank"));
      String seen =
          other.swarm("service inspect shop_web").ok()
              + other.swarm("image ls --pushed --format json").ok();
      for (Host host : List.of(old, containerd)) {
        host.docker("images", "-q", "--no-trunc")
            .ok()
            .lines()
            .forEach(id -> assertFalse(seen.contains(id), id));
      }
      assertTrue(other.swarm("image ls").ok().contains("previous spec of service shop_web"));

      lab.journal().step("the same push and deploy restart nothing");
      List<String> tasks = old.engine().tasks();
      assertEquals(0, pushedLayers(client.swarm("image push --stack shop web:1")));
      client.swarm(deploy).ok();
      assertEquals(tasks, old.engine().tasks());

      lab.journal().step("each engine exports a large image, with or without a shared loopback");
      for (Host host : List.of(leader, old, containerd)) {
        exportLargeImage(new ImageBuilder(host, client.credential()), laptop);
      }
      assertEquals(9, client.swarm("image rm --stack shop tool").ok().lines().count());
      client.swarm("image rm --stack shop web:1").assertRejected("kept for service shop_web");

      lab.journal().step("a shared image works with Docker's client, but not on its nodes");
      String archive = laptop.disk().resolve("web.tar").toString();
      laptop.docker("save", "-o", archive, "web:1").ok();
      leader.swarm("image", "push", "--input", archive, "shared").ok();
      laptop.docker("swarm", "join", "--token", swarm.workerToken(), swarm.endpoint()).ok();
      for (String name : List.of("shared", "pushed.swarm/shared")) {
        leader
            .daemon()
            .docker(
                "service",
                "create",
                "-d",
                "--name=plain",
                "--constraint=node.hostname==laptop",
                name)
            .ok();
        Poller.await(
            "the task says why it waits",
            SwarmDriver.LIMIT,
            () ->
                leader
                    .swarm("service", "ps", "--no-trunc", "plain")
                    .ok()
                    .contains("pushed images are not supported on 1 node"));
        leader.swarm("service", "rm", "plain").ok();
      }
      leader.swarm("node", "rm", "--force", "laptop").ok();
      leader.swarm("image", "ls", "--pushed").ok();

      lab.journal().step("a new node gets the image after the client and the leader are gone");
      laptop.powerOff();
      leader.powerOff();

      SwarmDriver.of(old).awaitStatus(leader, "Down");
      SwarmDriver.of(old).join(late);
      awaitVersion("two", late);

      lab.journal().step("a rollback brings the new node the first version");
      old.swarm("service", "rollback", "--detach", "shop_web").ok();
      awaitVersion("one", late, old, containerd);

      lab.journal().step("the nodes' copies can be pruned");
      old.swarm("stack", "rm", "shop").ok();
      Poller.await(
          "the images are gone",
          SwarmDriver.LIMIT,
          () ->
              old.swarm("image", "prune").succeeded()
                  && !old.swarm("image", "ls").ok().contains("pushed.swarm"));
    }
  }

  private static void exportLargeImage(ImageBuilder builder, Host elsewhere) {
    Host host = builder.host();
    builder.build("tool", "busybox", "dd if=/dev/urandom of=/large bs=1000000 count=31");
    String[] names = {"images", "--digests", "--format={{.Repository}} {{.Digest}}"};
    String before = host.docker(names).ok();
    assertTrue(pushedLayers(builder.swarm("image push --stack shop tool")) > 0);
    assertEquals(before, host.docker(names).ok());
    // A save may have raced the large layer's compression, but a small change needs none.
    long saved = saves(host);
    builder.build("tool", "tool", "echo " + host.name() + " > /small");
    assertEquals(1, pushedLayers(builder.swarm("image push --stack shop tool")));
    assertEquals(saved, saves(host));
    builder.build("tool", "tool", "echo " + host.name() + " > /version");
    assertEquals(1, pushedLayers(builder.swarmOn(elsewhere, "image push --stack shop tool")));
    assertEquals(saved + 1, saves(host));
  }

  private static long saves(Host host) {
    return host.docker("events", "--since=10m", "--until=-1s", "--filter=event=save")
        .ok()
        .lines()
        .count();
  }

  private static long pushedLayers(CommandResult push) {
    return push.ok().lines().filter(line -> line.contains(": Pushed")).count();
  }

  private static void awaitVersion(String version, Host... hosts) {
    for (Host host : hosts) {
      Poller.await(
          host + " runs version " + version,
          SwarmDriver.LIMIT,
          () ->
              host.docker("exec", host.docker("ps", "-q").ok().strip(), "cat", "/version")
                  .out()
                  .strip()
                  .equals(version));
    }
  }
}
