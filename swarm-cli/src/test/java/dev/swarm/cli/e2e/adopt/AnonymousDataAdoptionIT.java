package dev.swarm.cli.e2e.adopt;

import static dev.swarm.cli.e2e.adopt.AdoptCommandDriver.assertContains;
import static dev.swarm.cli.e2e.adopt.DockerHosts.containers;
import static dev.swarm.cli.e2e.adopt.DockerHosts.createService;
import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.client.command.adopt.AdoptCommand;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the check's advice for a service that has data in an anonymous volume. */
@NeedsHosts
@FullSuiteOnly
final class AnonymousDataAdoptionIT {
  private static final Pattern ADVICE = Pattern.compile("'(docker [^']+)'");
  private static final String MOUNT = "--mount=type=volume,dst=/data";

  @ParameterizedTest
  @CsvSource({"STOCK", "NEWER"})
  @Execution(ExecutionMode.CONCURRENT)
  void checkRefusesUntilTheVolumeIsMountedByItsName(EngineKind kind) throws IOException {
    try (TestEnvironment lab = TestEnvironment.open("adopt-anonymous-" + kind.ordinal())) {
      Host node = DockerHosts.add(lab, "solo", kind);
      AdoptCommandDriver adopt = new AdoptCommandDriver(node);
      node.engine().start();
      node.docker("swarm", "init", "--advertise-addr", node.address()).ok();
      createService(node, "db", MOUNT, "exec sleep 100000");
      createService(node, "idle", MOUNT, "exec sleep 100000");
      node.daemon().start();
      SwarmInspector.ofDockerManager(node).awaitServices("db 1/1", "idle 1/1");
      String first = containers(node, "db").getFirst();
      node.docker("exec", first, "sh", "-c", "echo row >/data/table").ok();

      lab.journal().step("the check and the script of --cluster find the data");
      CommandResult refused = adopt.run("--check");
      assertEquals(2, refused.code(), refused::toString);
      assertContains(refused.out(), "service db", "anonymous volume at /data");
      assertFalse(refused.out().contains("service idle"), refused::out);
      String found = surveyOfTheScript(node);
      assertContains(found, "\"Target\":\"/data\",\"Service\":\"db\"", "\"Running\":true}");
      assertFalse(found.contains("idle"), found);

      lab.journal().step("follow the advice");
      List<String> advice = ADVICE.matcher(refused.out()).results().map(m -> m.group(1)).toList();
      node.docker(arguments(advice.get(0))).ok();
      node.docker(arguments(advice.get(1) + " --detach")).ok();
      Poller.await(
          "the task is replaced",
          LIMIT,
          () -> containers(node, "db").stream().anyMatch(id -> !id.equals(first)));
      assertContains(adopt.run("--check").out(), "'docker rm " + first + "'");
      assertContains(surveyOfTheScript(node), first, "\"Running\":false}");
      node.docker(arguments(advice.get(2))).ok();
      adopt.run("--check").ok();
      assertEquals("", surveyOfTheScript(node));

      lab.journal().step("adopt");
      node.engine().stop();
      adopt.run("--yes").ok();
      adopt.startEngineAndAwaitAdoption();
      SwarmInspector.ofSwarmDaemon(node).awaitServices("db 1/1", "idle 1/1");
      String adopted = containers(node, "db").getFirst();
      assertEquals("row", node.docker("exec", adopted, "cat", "/data/table").line());
    }
  }

  private static String[] arguments(String command) {
    return command.substring("docker ".length()).split(" ", -1);
  }

  /** The rest of the script needs systemd. */
  private static String surveyOfTheScript(Host node) throws IOException {
    try (InputStream in = AdoptCommand.class.getResourceAsStream("machine.sh")) {
      String script = new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
      String function =
          script.substring(script.indexOf("anonymous_data() {"), script.indexOf("state() {"));
      return node.run("sh", "-c", "unset DOCKER_HOST\n" + function + "anonymous_data").ok().strip();
    }
  }
}
