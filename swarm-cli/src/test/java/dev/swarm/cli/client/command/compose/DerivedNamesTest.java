package dev.swarm.cli.client.command.compose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.client.command.stack.StackTestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a project with names that Docker Compose accepts, and a swarm does not. */
final class DerivedNamesTest {
  private static final String LONG = "subscription-consumer-" + "x".repeat(40);

  private static final String PROJECT =
      """
      services:
        laravel.test:
          image: a
          networks: [meet.jitsi, Back, back, named]
          secrets: [key_, %1$s]
          configs: [Motd, motd]
          depends_on: [%1$s]
          deploy:
            update_config: {monitor: 10ms}
            labels: {dev.swarm.with: db_}
        %1$s: {image: a, depends_on: [db_], deploy: &quick {update_config: {monitor: 10ms}}}
        db_: {image: a, deploy: *quick}
      networks: {meet.jitsi: {}, Back: {}, back: {}, named: {name: my.net}}
      secrets: {key_: {file: ./key}, %1$s: {file: ./key}}
      configs: {Motd: {content: one}, motd: {content: two}}
      """
          .formatted(LONG);

  @TempDir Path folder;

  private String ok(StackTestCluster cluster, String words) {
    Outcome outcome =
        cluster.run("", ("compose -p app --project-directory=" + folder + " " + words).split(" "));
    assertEquals(0, outcome.code(), outcome.err());
    return outcome.out();
  }

  @Test
  void commandsTakeAndPrintTheNamesInTheFile() throws IOException {
    Files.writeString(folder.resolve("key"), "k");
    Path file = Files.writeString(folder.resolve("compose.yaml"), PROJECT);
    try (StackTestCluster cluster = new StackTestCluster(folder)) {
      assertTrue(ok(cluster, "up --pull=never").contains("laravel.test: created\n"));
      assertEquals(2, cluster.get("secrets").size());
      assertEquals(2, cluster.get("configs").size());
      assertTrue(ok(cluster, "up --pull=never laravel.test").contains("laravel.test: unchanged\n"));
      assertEquals("app_laravel.test.1\n", ok(cluster, "ps --format={{.Name}} laravel.test"));
      assertEquals("laravel.test: restarting\n", ok(cluster, "restart laravel.test"));
      assertEquals(
          List.of("laravel.test: stopped", LONG + ": stopped", "db_: stopped"),
          ok(cluster, "stop").lines().toList());
      assertEquals(
          List.of("db_: starting", LONG + ": starting", "laravel.test: starting"),
          ok(cluster, "start").lines().toList());

      Files.delete(file);
      ok(cluster, "down laravel.test");
      assertEquals(List.of("db_", LONG), ok(cluster, "ps --services").lines().toList());
      ok(cluster, "down");
      assertEquals(0, cluster.get("services").size());
      assertEquals(0, cluster.get("secrets").size());
    }
  }
}
