package dev.swarm.cli.client.command.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuietDomainWaitTest {
  private static final String PROJECT =
      """
      services:
        web:
          image: a
          labels: {dev.swarm.domain: "shop.example.com:80"}
          deploy: {update_config: {monitor: 10ms}}
      """;

  @Test
  void quietCommandsAskTheProxyAboutTheirDomains(@TempDir Path folder) throws IOException {
    Path project = Files.createDirectory(folder.resolve("shop"));
    Files.writeString(project.resolve("compose.yaml"), PROJECT);
    Set<String> calls = ConcurrentHashMap.newKeySet();
    try (StackTestCluster cluster = new StackTestCluster(folder, (engine, _) -> engine)) {
      cluster.beforeCall = calls::add;
      for (String line :
          List.of(
              "compose --project-directory=" + project + " up -q --pull=never",
              "service update -q --no-resolve-image --label-add a=b shop_web")) {
        calls.clear();

        Outcome outcome = cluster.run("", line.split(" "));

        assertEquals(0, outcome.code(), outcome::toString);
        assertTrue(calls.stream().anyMatch(call -> call.endsWith("/GetProxy")), calls::toString);
      }
    }
  }
}
