package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsPlugins;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.TestPlugins;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.manager.StoredClusterState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what {@link DifferentialIT} cannot compare: failures, restarts and Compose projects. */
@NeedsPlugins
@FullSuiteOnly
final class SecretDriverIT {
  private static final String VALUE = "correct-horse";
  private static final String PROJECT =
      """
      services:
        app:
          image: busybox:latest
          command: sleep 600
          init: true
          secrets: [db]
      secrets:
        db:
          driver: vault
      """;

  @Test
  void tasksGetTheirValuesThroughFailuresAndRestarts() throws IOException {
    try (TestEnvironment lab = TestEnvironment.open("secret-driver")) {
      Host manager = lab.host("manager0");
      Host worker = lab.host("worker0");
      manager.engine().of(EngineKind.STOCK);
      SwarmDriver swarm = SwarmDriver.init(manager);
      swarm.join(worker);
      swarm.availability(manager, "pause");
      TestPlugins plugins = new TestPlugins(lab);
      Path project = Files.writeString(manager.disk().resolve("compose.yaml"), PROJECT);

      lab.journal().step("a missing plugin is rejected");
      manager
          .swarm("secret", "create", "--driver", "vault", "db")
          .assertRejected("vault", "not found");
      manager.swarm("stack", "deploy", "-c", "" + project, "shop").assertRejected("not found");
      plugins.installVault(manager);

      lab.journal().step("a task waits for a failing plugin");
      manager.swarm("secret", "create", "--driver", "vault", "db").ok();
      create(manager, "web", "db");
      awaitError(manager, "web", "the vault is sealed");
      assertEquals(List.of(), worker.engine().tasks());
      Poller.await(
          "health shows it",
          LIMIT,
          () -> manager.swarm("health").out().contains("the vault is sealed"));
      plugins.putSecret("db", VALUE);
      swarm.awaitReplicas("web", 1);
      assertEquals(VALUE, read(worker, "web", "db"));
      assertEquals("", error(manager, "web"));

      lab.journal().step("a slow value delays no other task");
      plugins.hold("slow");
      plugins.putSecret("slow", VALUE);
      manager.swarm("secret", "create", "--driver", "vault", "slow").ok();
      create(manager, "slow", "slow");
      swarm.scale("web", 2);
      assertEquals("0/1", swarm.replicas("slow"));

      lab.journal().step("both daemons restart while the plugin is disabled");
      List<String> running = worker.engine().tasks();
      manager.daemon().stop();
      manager.docker("plugin", "disable", "--force", "vault").ok();
      worker.daemon().stop();
      worker.daemon().start();
      manager.daemon().start();
      awaitError(manager, "slow", "is disabled");
      assertEquals(running, worker.engine().tasks());
      plugins.release("slow");
      manager.docker("plugin", "enable", "vault").ok();
      swarm.awaitReplicas("slow", 1);
      assertTrue(worker.engine().tasks().containsAll(running));

      lab.journal().step("a Compose project");
      swarm.availability(manager, "active");
      swarm.availability(worker, "pause");
      plugins.putSecret("shop_db", VALUE);
      String[] up = {"compose", "-p", "shop", "-f", project.toString(), "up", "-d", "--wait"};
      manager.swarm(up).ok();
      assertEquals(VALUE, read(manager, "shop_app", "db"));
      running = manager.engine().tasks();
      manager.swarm(up).ok();
      assertEquals(running, manager.engine().tasks());

      lab.journal().step("the value is neither stored nor logged");
      assertValueIsNowhere(manager, worker);
    }
  }

  @Test
  void leaderWithoutThePluginHandsOver() throws IOException {
    try (TestEnvironment lab = TestEnvironment.open("secret-driver-handover")) {
      Host first = lab.host("manager0");
      Host second = lab.host("manager1");
      SwarmDriver swarm = SwarmDriver.init(first);
      swarm.join(second);
      first.swarm("node", "promote", second.name()).ok();
      TestPlugins plugins = new TestPlugins(lab);
      plugins.installVault(first);
      plugins.installVault(second);
      plugins.putSecret("db", VALUE);
      first.swarm("secret", "create", "--driver", "vault", "db").ok();

      first.docker("plugin", "disable", "--force", "vault").ok();
      create(first, "web", "db");

      swarm.awaitReplicas("web", 1);
    }
  }

  private static void create(Host manager, String name, String secret) {
    String words =
        "service create -d --init --name %s --secret %s busybox sleep 600".formatted(name, secret);
    manager.swarm(words.split(" ")).ok();
  }

  private static String error(Host manager, String service) {
    return manager
        .daemon()
        .docker("service", "ps", "--no-trunc", "--format", "{{.Error}}", service)
        .ok()
        .strip();
  }

  private static void awaitError(Host manager, String service, String text) {
    Poller.await(service + " shows: " + text, LIMIT, () -> error(manager, service).contains(text));
  }

  private static String read(Host host, String service, String secret) {
    String container = host.docker("ps", "-q", "--filter", "name=" + service).line();
    return host.docker("exec", container, "cat", "/run/secrets/" + secret).ok();
  }

  /** A backup contains the same serialized state. */
  private static void assertValueIsNowhere(Host manager, Host worker) throws IOException {
    String cluster = manager.daemon().docker("info", "--format", "{{.Swarm.Cluster.ID}}").line();
    manager.daemon().stop();
    Snapshot state =
        StoredClusterState.read(
            manager.daemon().data().resolve("swarm/manager"),
            cluster,
            Optional.empty(),
            new SecureRandom());
    assertEquals(3, state.secrets().size());
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    ImageWriter.write(state, image);
    assertFalse(image.toString(StandardCharsets.ISO_8859_1).contains(VALUE));
    for (Host host : List.of(manager, worker)) {
      assertFalse(Files.readString(host.log("swarm")).contains(VALUE), host.name());
    }
    String records = worker.daemon().data().resolve("swarm/worker").toString();
    assertEquals(1, worker.run("grep", "-rl", VALUE, records).code());
  }
}
