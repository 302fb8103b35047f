package dev.swarm.cli.e2e.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Docker Engine joins an embedded manager, and their containers share an overlay network. */
@NeedsHosts
@FullSuiteOnly
final class EmbeddedManagerIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @Test
  void dockerEngineJoinsAndReachesAContainerOnTheEmbeddedNode() throws IOException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("embedded-manager")) {
      Host embedded = testEnvironment.host("manager0");
      Host dockerEngine = testEnvironment.host("stock0");
      embedded.engine().start();
      Path log = embedded.log("embedded");
      Files.deleteIfExists(log);
      embedded.start(
          JavaCommand.command(
              System.getProperty("java.class.path"),
              EmbeddedDockerManager.class.getName(),
              embedded.disk().toString(),
              embedded.address(),
              dockerEngine.name()),
          Map.of(),
          log);
      dockerEngine.engine().start();
      Path token = embedded.disk().resolve("token");
      Poller.await("the swarm is initialized", LIMIT, () -> Files.exists(token));

      CommandResult joined =
          dockerEngine.docker(
              "swarm", "join", "--token", Files.readString(token), embedded.address() + ":2377");

      assertEquals("This node joined a swarm as a worker.", joined.line());
      Poller.await(
          "the services run",
          LIMIT,
          () -> Files.readString(log).contains(EmbeddedDockerManager.DEPLOYED));
      awaitPage(embedded, "http://web");
      awaitPage(dockerEngine, "http://tasks.web");
    }
  }

  private static void awaitPage(Host from, String url) {
    Poller.await(
        from + " gets " + url,
        LIMIT,
        () -> {
          String caller = from.docker("ps", "-q", "--filter", "name=caller").line();
          CommandResult page =
              from.docker("exec", caller, "busybox", "timeout", "5", "wget", "-q", "-O", "-", url);
          return page.line().equals("secret page");
        });
  }
}
